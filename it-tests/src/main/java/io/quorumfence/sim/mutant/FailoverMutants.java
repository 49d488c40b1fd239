package io.quorumfence.sim.mutant;

import java.util.List;

/** What lets a failover complete on slow storage and after another failure, and what spares a short outage. */
final class FailoverMutants {
    private FailoverMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("beats-starve-the-record", "I7")
                        .core("WorkerState.java", "return slowRoundNs != 0 &&", "return slowRoundNs < 0 &&")
                        .shownBy("failover-at-1s"),
                Mutant.of("waits-for-a-stuck-lock", "I7")
                        .core("Declaration.java", " && !isLockStuck(nowNs)", "")
                        .shownBy("lock-is-stuck"),
                Mutant.of("record-starves-the-lease", "I5")
                        .core("Beats.java", "return isRenewedByPeers(s, nowNs) ||", "return nowNs > 0 ||")
                        .shownBy("slow-lease-comes-first"),
                Mutant.of("beat-has-no-request-to-spare", "I5")
                        .core("Beats.java", "worker.slowRoundNs() / 3", "0")
                        .shownBy("slow-beat-takes-longer"),
                Mutant.of("fences-within-the-lease", "I5")
                        .core("SuspectLeases.java", "return silentNs >= selfNs +", "return silentNs >=")
                        .shownBy("short-outages"),
                Mutant.of("fences-within-the-shutdown", "I5")
                        .core("SuspectLeases.java", "Terms::shutdownNs", "terms -> 0")
                        .shownBy("graceful-minute"),
                Mutant.of("holds-within-the-lease", "I5")
                        .core("Declaration.java", "case MAILING -> ladder.mayFence(nowNs)", "case MAILING -> true")
                        .shownBy("short-outage-network-returns"),
                Mutant.of("peer-sighting-forgotten", "I5")
                        .core("SuspectLeases.java", "silentNs = Math.min(silentNs, nowNs - peerSignNs);", "")
                        .shownBy("short-outage-after-partition"),
                Mutant.of("storm-blocks-self-fenced", "I7")
                        .core("StormLimit.java", "passes ? Integer.MAX_VALUE :", "")
                        .shownBy("second-after-reboot"),
                Mutant.of("storm-passes-log-only", "15")
                        .core("StormLimit.java", "shown.terms().withArmed(true).isEndEnforced()", "true")
                        .shownBy("storm-spares-log-only"),
                Mutant.of("storm-powers-off-all", "15")
                        .core("StormLimit.java", "return earlier <", "return 0 <")
                        .shownBy("storm-limits-power"),
                Mutant.of("storm-alert-flaps", "15")
                        .core("Declarations.java", "return refused &&", "return nowNs < 0 &&")
                        .shownBy("storm-spares-log-only"),
                Mutant.of("lock-waited-for-ever", "I7")
                        .core("Declaration.java", "return nowNs - sinceNs >", "return 0 >")
                        .shownBy("lock-holder-stuck"),
                Mutant.of("time-needs-living-promisers", "I7")
                        .core("TimeMethod.java", "deadline.opensNs() >= work.climbedNs", "false")
                        .shownBy("second-during-proof"),
                Mutant.of("confirmation-needs-the-silent", "I7")
                        .core("Fitness.java", "!other.equals(suspect)", "false")
                        .shownBy("blackout-one-returns"));
    }

    static List<Mutant> ofIdleHosts() {
        return List.of(
                Mutant.of("idle-gets-a-fresh-lease", "4")
                        .core("Resume.java", " || s.idle.binds()", "")
                        .shownBy("idle-agent-returns"),
                Mutant.of("idle-without-a-hook", "4")
                        .core("IdlePromise.java", "s.context.asksForEachStart()", "true")
                        .shownBy("spare-confirmed-late"),
                Mutant.of("idle-restart-latches", "I5")
                        .core("Expiry.java", "&& !inherited", "")
                        .shownBy("idle-agents-all-stopped"),
                Mutant.of("idle-stays-claimed", "I7")
                        .core("IdlePromise.java", "Beats.isHeld(s)", "false")
                        .coveredBecause("a host without a lease withdraws a claim that has no power intent")
                        .core("SelfDefence.java", "!s.local.isJoined()", "!s.lease.lives(nowNs)")
                        .shownBy("idle-claimer-dies"),
                Mutant.of("pill-forgets-older-start", "10")
                        .core("Pill.java", "&& !permits.mayOlderStart()", "")
                        .shownBy("DOWNHUNG"));
    }
}
