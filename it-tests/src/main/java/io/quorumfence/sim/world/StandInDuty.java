package io.quorumfence.sim.world;
import org.jspecify.annotations.Nullable;
import java.util.Objects;
import java.util.List;
import io.quorumfence.model.Promise;
import io.quorumfence.record.CellRecord;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.HostId;

/**
 * What the manual demands of a host's stand-in. It follows from the record and the promises that the host had when its
 * agent last finished a tick, whatever that agent wrote into the brief.
 */
final class StandInDuty {
    private final SimHost host;

    private @Nullable Incarnation life;
    private @Nullable CellRecord record;
    private List<Promise> promises = List.of();
    /** A new agent knows this record only if it has reached tmpfs. */
    private @Nullable CellRecord appliedBeforeStart;

    StandInDuty(SimHost host) {
        this.host = host;
    }

    void end() {
        record = null;
    }

    void agentStarts() {
        appliedBeforeStart = host.tmpfs.applied;
        if (!Objects.equals(host.tmpfs.record, record)) {
            end();
        }
    }

    @SuppressWarnings("ReferenceEquality") // whether this process has applied any
    void agentTicked() {
        SimTmpfs files = host.tmpfs;
        life = files.joined && !host.freezer.isMarked() ? files.life : null;
        record = files.applied == appliedBeforeStart ? files.record : files.applied;
        promises = files.promises;
    }

    boolean exists() {
        return life != null
                && life.equals(host.tmpfs.life)
                && life.counter() > host.tmpfs.latched
                && host.config.reaction().standIn()
                && counts(host.id);
    }

    boolean counts(HostId peer) {
        return record != null && record.members().contains(peer) && !record.gone().contains(peer);
    }

    /** It reads no record, so it keeps its agent's promises, those since the last tick too. */
    boolean acknowledges(SimHost peer) {
        Incarnation its = peer.tmpfs.life;
        return its != null
                && life != null
                && record != null
                && record.isJoined(host.id, life)
                && !isBarred(peer.id, its, record, promises)
                && !isBarred(peer.id, its, Objects.requireNonNullElse(host.tmpfs.applied, record), host.tmpfs.promises);
    }

    /** Rule 3: claims that were open at the join bind too. A promise about the host itself names the first later one. */
    private boolean isBarred(HostId peer, Incarnation its, CellRecord known, List<Promise> made) {
        long firstLater = made.stream()
                .filter(promise -> promise.suspect().equals(host.id))
                .mapToLong(promise -> promise.token().value())
                .max()
                .orElse(Long.MAX_VALUE);
        return made.stream().anyMatch(promise -> promise.binds(peer, its.counter()))
                || known.claims().stream()
                        .filter(claim -> claim.binds(peer, its))
                        .anyMatch(claim -> claim.isProven() || (claim.isOpen() && claim.token().value() < firstLater));
    }
}
