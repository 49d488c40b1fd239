package io.quorumfence.sim.mutant;

import java.util.List;

/** The guards of a power proof without an off, and of the rule that it takes no intent. */
final class PowerLossMutants {
    private PowerLossMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("no-ballot-is-prepared", "I7")
                        .core("Declaration.java", "s.replica.prepare();", "")
                        .shownBy("loss-few-rounds"),
                Mutant.of("beats-delay-the-failover", "I7")
                        .core("FailoverHaste.java", "!worker.mayMakeWay(nowNs) ||", "nowNs > 0 ||")
                        .shownBy("loss-few-rounds"),
                Mutant.of("a-beat-is-overdue-at-once", "16")
                        .core(
                                "FailureDetector.java",
                                "overdue && storageAge(host, incarnation, worker.beatsReadNs()) >= limitNs / 2",
                                "worker.slowRoundNs() > 0")
                        .shownBy("off-but-beats"),
                Mutant.of("a-batch-takes-many-changes", "I7")
                        .core("DirectGrants.java", "if (gathering(nowNs).isEmpty()) {", "if (nowNs > 0) {")
                        .shownBy("loss-batch"),
                Mutant.of("second-status-at-once", "9")
                        .core("OffStatuses.java", "return firstNs + flightNs;", "return firstNs;")
                        .shownBy("loss-last-writes"),
                Mutant.of("status-of-another-life", "9")
                        .core("FenceDevices.java", "look.number() == looked.look()", "true")
                        .shownBy("loss-stale-status"),
                Mutant.of("unknown-device-believed", "I1")
                        .core("DeviceTrust.java", "trusted.contains(host) && !isWrong(host)", "true")
                        .shownBy("loss-unknown-device"),
                Mutant.of("on-does-not-break-the-row", "9")
                        .core(
                                "OffStatuses.java",
                                "if (answer != PowerAnswer.OFF) {",
                                "if (!isOff() && answer != PowerAnswer.OFF) {")
                        .shownBy("loss-on-between"),
                Mutant.of("proof-under-an-off", "9")
                        .core("Ladder.java", "power.mayProve(nowNs)", "true")
                        .shownBy("POWERSHELL-LATE"),
                Mutant.of("intent-for-a-host-that-is-off", "I7")
                        .core("PowerMethod.java", " && !isFoundOff() ?", " ?")
                        .shownBy("loss-late-claim"),
                Mutant.of("intent-before-the-first-status", "I7")
                        .core("PowerMethod.java", "nowNs >= nextNs && !calls.isRunning()", "nowNs >= nextNs")
                        .shownBy("loss-bmc-hangs"),
                Mutant.of("intent-too-late-for-an-off", "I7")
                        .core(
                                "PowerMethod.java",
                                "offDeadlineNs(rivals.time(), nowNs + s.workers.beatGapNs()).isEmpty()",
                                "false")
                        .shownBy("loss-bmc-times-out"));
    }
}
