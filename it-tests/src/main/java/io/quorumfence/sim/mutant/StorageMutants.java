package io.quorumfence.sim.mutant;

import java.util.List;

/** What follows a VM that was stopped for its disk, until its last writes have ended (decision 0130). */
final class StorageMutants {
    private static final String RULES = "DiskStops.java";

    private StorageMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("starts-again-on-a-lost-storage", "0130")
                        .core(RULES, ".map(stop -> new Refusal(", ".filter(stop -> false).map(stop -> new Refusal(")
                        .shownBy("LOSTAGAIN"),
                Mutant.of("says-gone-with-writes-under-way", "0130")
                        .core(RULES, ".filter(stop -> !stop.drained())", ".filter(stop -> !stop.isGone())")
                        .shownBy("LOSTHELD"),
                Mutant.of("an-heir-knows-of-no-writes", "0130")
                        .core(
                                RULES,
                                "if (known != null || !s.facts.barriers().contains(vm) ||",
                                "if (known != null || s.barriers.contains(vm) ||")
                        .shownBy("LOSTHEIR"),
                Mutant.of("stop-barrier-waits-for-the-journal", "0130")
                        .core(RULES, "LocalCommand.StoreBarrier.atOnce(", "new LocalCommand.StoreBarrier(")
                        .shownBy("LOSTHEIR-JOURNAL"),
                Mutant.of("stops-without-a-barrier", "0130")
                        .core(RULES, " && s.barriers.contains(entry.getKey())", "")
                        .shownBy("LOSTHEIR-FULL"),
                Mutant.of("an-answer-before-the-kill-settles-it", "0130")
                        .core(RULES, ": hasSurvived(s, vm, stop, nowNs)", ": true")
                        .coveredBecause("a VM that is followed no more ends like one that others end")
                        .core("LastWrites.java", "if (!dues.isEmpty()) {", "if (dues.size() > 9) {")
                        .shownBy("LOSTFLAPS"));
    }

    /** What VMs still write after their end. */
    static List<Mutant> ofLastWrites() {
        return List.of(
                Mutant.of("an-end-by-others-is-gone-at-once", "0193")
                        .core("LastWrites.java", "if (!dues.isEmpty()) {", "if (dues.size() > 9) {")
                        .shownBy("LOSTKILLED"),
                Mutant.of("an-answer-brings-all-writes", "0193")
                        .core("LastWrites.java", "nowNs + s.timing.flightNs(), ok)", "nowNs, ok)")
                        .shownBy("LOSTKILLED"),
                Mutant.of("a-lane-that-ended-shows-all-writes", "0193")
                        .core("StorageDesk.java", "s.disks.workerShutForGood(worker, nowNs);", "")
                        .shownBy("LOSTRESTORED"),
                Mutant.of("a-lane-that-ended-is-waited-for", "0193")
                        .core("LastWrites.java", ".filter(due -> !hasLanded(s, due, nowNs))", "")
                        .shownBy("LOSTRESTORED"),
                Mutant.of("a-fence-forgets-last-writes", "0193")
                        .core("LeaseExpiry.java", "|| disks.holdsWrites();", ";")
                        .shownBy("LOSTFENCED"),
                Mutant.of("a-latch-forgets-what-others-killed", "0193")
                        .core("VmDisks.java", "LastWrites.stopped(s, nowNs);", "")
                        .shownBy("LOSTLATCHED"),
                Mutant.of("an-idle-host-owes-no-last-writes", "0193")
                        .core("ArmingRules.java", "ofOwn |= s.arming.bounded() && demand.holdsWrites();", "")
                        .shownBy("LOSTIDLE"),
                Mutant.of("an-answer-waits-for-no-storage", "0193")
                        .core("Absences.java", "WAIT_NS = 1_100 *", "WAIT_NS = 0 *")
                        .shownBy("ENDEDWELL"));
    }
}
