package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** The guards of the proof by Ceph's blocklist. */
final class BlocklistProofMutants {
    private BlocklistProofMutants() {}

    static List<Mutant> all() {
        return Stream.concat(inCore().stream(), inGuard().stream()).toList();
    }

    private static List<Mutant> inCore() {
        return List.of(
                Mutant.of("ceph-proof-before-the-lease-ends", "28")
                        .core("fencing/BlocklistMethod.java", "|| nowNs <= leaseEndNs(deadline))", ")")
                        .shownBy("ceph-early-claim"),
                Mutant.of("ceph-proof-without-an-entry", "28")
                        .core("fencing/BlocklistMethod.java", "if (!isConfirmed) {", "if (false) {")
                        .shownBy("ceph-denied"),
                Mutant.of("ceph-proof-before-the-reset", "28")
                        .core("fencing/BlocklistMethod.java", "nowNs > resetDueNs(deadline)", "true")
                        .shownBy("ceph-twice"),
                Mutant.of("ceph-proof-assumes-the-longest-lead", "28")
                        .shared("config/TakeoverTime.java", "Math.max(byMarginNs, byLongestLeadNs)", "byLongestLeadNs")
                        .shownBy("ceph-twice-old-keeper"),
                Mutant.of("ceph-proof-misses-a-late-start", "28")
                        .core("fencing/BlocklistMethod.java", "beat.vms().names(permit.vm())", "true")
                        .shownBy("ceph-started"),
                Mutant.of("ceph-proof-trusts-an-old-beat", "28")
                        .core("fencing/BlocklistMethod.java", "&& hasBeatenToTheEnd(deadline, nowNs)", "")
                        .shownBy("ceph-stand-in"),
                Mutant.of("ceph-proof-beside-an-unchecking-host", "28")
                        .core("fencing/BlocklistMethod.java", "&& allHostsCheckStarts()", "")
                        .shownBy("ceph-unchecking-peer"),
                Mutant.of("ceph-proof-of-any-disk", "28")
                        .core("fencing/BlocklistMethod.java", "&& BeatNotes.of(beat).cephOnly()", "")
                        .shownBy("ceph-other-disk"),
                Mutant.of("ceph-proof-of-a-frozen-host", "28")
                        .core("lease/CephOnly.java", "s.config.freezes() ||", "")
                        .shownBy("ceph-frozen"),
                Mutant.of("ceph-proof-of-any-address", "28")
                        .core("lease/CephOnly.java", "!s.context.blocklist().isReady()", "false")
                        .shownBy("ceph-address"),
                Mutant.of("ceph-proof-cuts-an-ignored-vm", "28")
                        .core("lease/CephOnly.java", "s.replica.spares(vm)", "false")
                        .shownBy("ceph-ignored"),
                Mutant.of("ceph-proof-behind-an-off", "28")
                        .core("fencing/Ladder.java", "mayCut && !yields", "mayCut")
                        .shownBy("ceph-dead-bmc"));
    }

    private static List<Mutant> inGuard() {
        return List.of(
                BlocklistMutants.inGuard("ceph-proof-starts-any-disk", "BlocklistGate.java", "exposed.add(id);", "")
                        .shownBy("ceph-attached"),
                BlocklistMutants.inGuard(
                                "ceph-proof-waits-too-little",
                                "EarlyProof.java",
                                "leftNs(claim, turn) > 0",
                                "leftNs(claim, turn) > 10 * SECOND_NS")
                        .shownBy("ceph-attached"));
    }
}
