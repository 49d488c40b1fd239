package io.quorumfence.sim.mutant;

import java.util.List;

/** What dates a beat that is read after a stall. */
final class LateBeatMutants {
    private LateBeatMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("beat-dated-by-last-request", "2")
                        .core("network/Peers.java", "TakeoverTime.withDrift(apartNs, rhoPpm)", "0")
                        .shownBy("late-beat-lives"),
                Mutant.of("sequence-only-counts", "2")
                        .core("lease/LeaseState.java", "Math.max(sequence + 1, nowNs)", "sequence + 1")
                        .shownBy("late-beat-lives"),
                Mutant.of("beat-dated-by-read", "I7")
                        .core("network/Peers.java", "!BeatNotes.of(beat).timed()", "true")
                        .shownBy("late-beat"),
                Mutant.of("ssh-not-probed", "I7")
                        .core("fencing/TimeMethod.java", "&& !isFutile", "")
                        .shownBy("late-beat"));
    }
}
