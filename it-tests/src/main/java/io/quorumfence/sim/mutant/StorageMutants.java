package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps a host from ending VMs for a storage that is not lost, or not lost to it alone (decision 0130). */
final class StorageMutants {
    private static final String RULES = "StorageLossRules.java";

    private StorageMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("starts-again-on-a-lost-storage", "0130")
                        .core(
                                RULES,
                                ".map(ended -> new Refusal(",
                                ".filter(ended -> ended.work() < 0).map(ended -> new Refusal(")
                        .shownBy("LOSTAGAIN"),
                Mutant.of("acts-though-nobody-can-use-it", "0130")
                        .core(RULES, "return able > 0 && able >= Quorum.blocking(counted.size());", "return able >= 0;")
                        .shownBy("LOSTALL"),
                Mutant.of("one-sibling-is-enough", "0130")
                        .core(RULES, "able >= Quorum.blocking(counted.size())", "able >= 1")
                        .shownBy("LOSTMOST"),
                Mutant.of("acts-on-a-storage-in-maintenance", "0130")
                        .core("LostStorages.java", ".filter(spec -> !spec.care().maintenance())", "")
                        .shownBy("LOSTMAINT"),
                Mutant.of("ends-what-only-waits", "0130")
                        .core(RULES, "there.stream().filter(vm -> isFresh(loss.dead.get(vm), nowNs)).toList()", "there")
                        .shownBy("LOSTHANGS"),
                Mutant.of("a-pause-counts-as-silence", "0130")
                        .core("Awake.java", "if (nowNs - stepNs > 2 * beatNs) {", "if (stepNs < 0) {")
                        .shownBy("LOSTPAUSE"),
                Mutant.of("acts-on-a-storage-never-seen", "0130")
                        .core(RULES, "&& lane.okEndNs() != Timing.NEVER", "")
                        .shownBy("LOSTNEW"),
                Mutant.of("says-gone-with-writes-under-way", "0130")
                        .core(RULES, ".filter(ended -> !ended.drained())", ".filter(ended -> !ended.isGone())")
                        .shownBy("LOSTHELD"),
                Mutant.of("an-heir-knows-of-no-writes", "0130")
                        .core(
                                RULES,
                                "if (known != null || !s.facts.barriers().contains(vm) ||",
                                "if (known != null || s.barriers.contains(vm) ||")
                        .shownBy("LOSTHEIR"),
                Mutant.of("an-answer-before-the-kill-settles-it", "0130")
                        .core(RULES, ": s.inventory.runs(vm) && nowNs >= s.lost.againNs;", ": true;")
                        .coveredBecause("a VM that is followed no more ends like one that others end")
                        .core("LastWrites.java", "if (!dues.isEmpty()) {", "if (dues.size() > 9) {")
                        .shownBy("LOSTFLAPS"),
                Mutant.of("ends-what-it-cannot-release", "0130")
                        .core(RULES, "dead.stream().filter(vm -> canRelease(s, vm, nowNs)).toList()", "dead")
                        .shownBy("LOSTCLAIM"));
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
                        .core("StorageDesk.java", "s.disks.laneShutForGood(lane, nowNs);", "")
                        .shownBy("LOSTRESTORED"),
                Mutant.of("a-lane-that-ended-is-waited-for", "0193")
                        .core("LastWrites.java", ".filter(due -> !hasLanded(s, due, nowNs))", "")
                        .shownBy("LOSTRESTORED"),
                Mutant.of("a-fence-forgets-last-writes", "0193")
                        .core("Latch.java", "|| disks.holdsWrites();", ";")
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
