package io.quorumfence.agent.fencing.core.storage;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import java.util.Optional;

/**
 * The newest beats of one host on one storage, and their dates, from which its silence and the proof by time count.
 *
 * <p>{@code joinedSinceNs} is the end of the first read that showed the current joined beat, the latest time at which
 * it can have been written (rule 2). The very first read counts as a change, and a lower beat never does. A
 * <i>latched</i> beat, whose host's lease has expired for good, is no sign of life (rule 18). Where the host's requests
 * show that a beat is older than its read, both times may be earlier.
 *
 * @param latest newest beat of any phase
 * @param joined newest beat of a joined incarnation
 * @param moved whether this process saw it move: the first read is a change by rule, but no sign of life
 * @param renewedBeforeNs the END of the first read after which the incarnation shown cannot have renewed unseen: that
 *     of the newest joined beat, or of the first latched one. A reader that was blind meanwhile knows from a latched
 *     beat only that the lease ended before it, not how long before (decision 0012)
 */
public record Sighting(Beat latest, Optional<Beat> joined, long joinedSinceNs, boolean moved, long renewedBeforeNs) {
    static Sighting first(Beat beat, long readEndNs) {
        boolean counts = beat.phase() == HostPhase.JOINED;
        boolean lived = counts || beat.phase() == HostPhase.LATCHED;
        return new Sighting(
                beat,
                counts ? Optional.of(beat) : Optional.empty(),
                counts ? readEndNs : Timing.NEVER,
                false,
                lived ? readEndNs : Timing.NEVER);
    }

    /**
     * A beat that began more than its lease before the read, as after a stall, shows no incarnation at the time of the
     * read.
     *
     * @param begunNs the latest moment at which the beat can have begun
     */
    Sighting read(Beat beat, long begunNs, long readEndNs) {
        if (!beat.isNewerThan(latest)) {
            return this;
        }
        boolean counts = beat.phase() == HostPhase.JOINED;
        long signNs = readEndNs - begunNs > beat.terms().selfNs() ? Math.max(begunNs, joinedSinceNs) : readEndNs;
        boolean latchedAlready =
                latest.phase() == HostPhase.LATCHED && latest.incarnation().equals(beat.incarnation());
        boolean lived = counts || (beat.phase() == HostPhase.LATCHED && !latchedAlready);
        return new Sighting(
                beat,
                counts ? Optional.of(beat) : joined,
                counts ? signNs : joinedSinceNs,
                counts || moved,
                lived ? Math.max(begunNs, renewedBeforeNs) : renewedBeforeNs);
    }

    /** When this incarnation was last seen alive here, {@link Timing#NEVER} if not. */
    public long seenNs(Incarnation incarnation) {
        return joined.isPresent() && joined.get().incarnation().equals(incarnation) ? joinedSinceNs : Timing.NEVER;
    }

    /**
     * From when on this incarnation cannot have renewed on this storage, as far as the worker shows; NEVER if it never
     * did.
     */
    public long renewedBeforeNs(Incarnation incarnation) {
        boolean shown = latest.incarnation().equals(incarnation)
                || joined.filter(beat -> beat.incarnation().equals(incarnation)).isPresent();
        return shown ? renewedBeforeNs : Timing.NEVER;
    }
}
