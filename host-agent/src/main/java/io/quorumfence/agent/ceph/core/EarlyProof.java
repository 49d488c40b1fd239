package io.quorumfence.agent.ceph.core;

import io.quorumfence.agent.ceph.core.BlocklistRules.Refusal;
import io.quorumfence.model.BeatNotes;
import io.quorumfence.model.BlocklistProof;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.BlocklistChecked;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lets a blocklist entry prove a host's VMs stopped before its watchdog deadline (rule 28). It tells the agent's core
 * what the guard knows of Ceph and which entries are confirmed. After such a proof, it holds back each start that an
 * old VM could still disturb.
 */
final class EarlyProof {
    private static final Duration AT_REST = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final long SECOND_NS = 1_000_000_000;

    private final boolean isOn;
    private final String addresses;
    private final long timeoutNs;
    private final BlocklistWatch watch;
    private final Map<VmId, Long> cephOnlySinceNs = new HashMap<>();
    private final Map<FenceToken, Long> provenSeenNs = new HashMap<>();
    private final Set<FenceToken> confirmed = new HashSet<>();
    private Optional<BlocklistInput.Cluster> cluster = Optional.empty();
    private BlocklistChecked told = BlocklistChecked.NOTHING;
    private long surveyNs = Long.MIN_VALUE;

    EarlyProof(boolean isOn, Map<HostId, List<String>> addresses, long timeoutNs, BlocklistWatch watch) {
        this.isOn = isOn;
        this.addresses = addresses.entrySet().stream()
                .flatMap(host -> host.getValue().stream().map(address -> host.getKey() + " " + address))
                .sorted()
                .collect(Collectors.joining(","));
        this.timeoutNs = timeoutNs;
        this.watch = watch;
    }

    /** While Ceph does not answer, the last answer stands. */
    void surveyed(BlocklistInput.Surveyed surveyed, Turn turn) {
        cluster = surveyed.cluster().or(() -> cluster);
        surveyNs = turn.nowNs() + (surveyed.cluster().isPresent() ? AT_REST : RETRY).toNanos();
    }

    void advance(Turn turn) {
        turn.agent().record().ifPresent(record -> noteProofs(record, turn));
        if (!isOn) {
            return;
        }
        if (turn.nowNs() >= surveyNs) {
            surveyNs = Long.MAX_VALUE;
            turn.issue(new BlocklistCommand.Survey(turn.nowNs() + timeoutNs));
        }
        BlocklistChecked now = cluster.map(found -> new BlocklistChecked(
                        digest(found), found.routes(), found.knowsListedAddress() && watch.isUnlisted(turn.agent())))
                .orElse(BlocklistChecked.NOTHING);
        if (!now.equals(told)) {
            told = now;
            turn.issue(new BlocklistCommand.AskCore(now));
        }
        confirmed.retainAll(turn.agent().suspects().toBlocklist());
        for (FenceToken token : turn.agent().suspects().toBlocklist()) {
            if (watch.findings().blocked().contains(token) && confirmed.add(token)) {
                turn.issue(new BlocklistCommand.AskCore(new LocalObservation.BlocklistConfirmed(token)));
            }
        }
    }

    /** Hosts of every release compare it, and Java fixes the hash of a text. */
    private int digest(BlocklistInput.Cluster found) {
        return 1 + Math.floorMod((found.fsid() + addresses).hashCode(), BeatNotes.GUARD_MAX);
    }

    private void noteProofs(CellRecord record, Turn turn) {
        provenSeenNs.keySet().removeIf(token -> record.claim(token).isEmpty());
        record.claims().stream()
                .filter(Claim::isProven)
                .forEach(claim -> provenSeenNs.putIfAbsent(claim.token(), turn.nowNs()));
    }

    void described(BlocklistInput.Described described, Turn turn) {
        cephOnlySinceNs.remove(described.vm());
        cephOnlySinceNs.values().removeIf(sinceNs -> turn.nowNs() - sinceNs > AT_REST.toNanos());
        if (described.ceph().filter(told.cluster()::includes).isPresent()) {
            cephOnlySinceNs.put(described.vm(), turn.nowNs());
        }
    }

    /** A migration adds no writer. A description counts only for the run of the hook that has sent it. */
    boolean isHarmless(RequestObservation.StartAsked start) {
        return start.incoming() || cephOnlySinceNs.getOrDefault(start.vm(), Long.MIN_VALUE) >= start.askedNs();
    }

    /** Why a VM that writes outside Ceph may not start yet: it may have got such a disk after its host's last beat. */
    Optional<Refusal> ofOtherDisks(Turn turn) {
        return turn.agent().record().stream()
                .flatMap(record -> record.claims().stream()
                        .filter(claim -> claim.isProven() && record.isJoined(claim.suspect(), claim.incarnation())))
                .filter(claim -> leftNs(claim, turn) > 0)
                .findFirst()
                .map(claim -> new Refusal(
                        BlocklistRules.UNCONFIRMED,
                        "only Ceph's blocklist has stopped the VMs of host " + claim.suspect()
                                + " so far, and this VM writes other storage too; try again in "
                                + (leftNs(claim, turn) / SECOND_NS + 1) + " s"));
    }

    private long leftNs(Claim claim, Turn turn) {
        long seenNs = provenSeenNs.getOrDefault(claim.token(), turn.nowNs());
        return BlocklistProof.writesElsewhereNs(claim.proof().orElseThrow()) - (turn.nowNs() - seenNs);
    }
}
