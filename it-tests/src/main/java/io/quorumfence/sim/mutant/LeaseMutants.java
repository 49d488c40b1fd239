package io.quorumfence.sim.mutant;

import java.util.List;

/** What ends a lease, arms a host, and lets it acknowledge. */
final class LeaseMutants {
    private LeaseMutants() {}

    static List<Mutant> all() {
        return List.of(
                noLeaseExpiry(),
                latchesLate(),
                leaseExpiryNotKept(),
                clearedNotKept(),
                leaseFromCompletion(),
                mailboxNotRead(),
                unreadableMailboxRenews(),
                promisesForgottenOnRestart(),
                everyOpenClaimBindsAfterARestart(),
                promisesForgottenByTheNextIncarnation(),
                acknowledgesAlthoughBound(),
                bindsWhoeverReadsIt(),
                acknowledgesBeforeItsJoin(),
                listFromBeforeTheLeaseExpiry(),
                startsUnarmed(),
                armsAfterItIsKnown(),
                disarmsBeforeItIsKnown(),
                latchedCountsAsSeen(),
                expiredIncarnationGoesOn(),
                keeperFeedsAgain(),
                slownessNotPublished(),
                freedHostWaitsForItsBeat(),
                restartWaitsForTheRecord());
    }

    private static Mutant freedHostWaitsForItsBeat() {
        return Mutant.of("freed-host-waits-for-its-beat", "I5")
                .core("Lease.java", "return worker.wasHeld() &&", "return false &&")
                .shownBy("LOSTPAUSE");
    }

    private static Mutant noLeaseExpiry() {
        return Mutant.of("no-latch", "latch")
                .core("Expiry.java", "if (over && endsIncarnation(s)) {", "if (over && nowNs == 0) {")
                .shownBy("SELF");
    }

    private static Mutant latchesLate() {
        return Mutant.of("latches-late", "latch")
                .core(
                        "Expiry.java",
                        "s.local.isJoined() && nowNs >= s.leaseEndNs();",
                        "s.local.isJoined() && nowNs >= s.leaseEndNs() + 600 * Timing.MILLI;")
                .shownBy("SELF");
    }

    private static Mutant leaseExpiryNotKept() {
        return Mutant.of("latch-not-kept", "latch")
                .core(
                        "LeaseExpiry.java",
                        "out.command(new LocalCommand.StoreLatch(local.requireIncarnation().counter()));",
                        "")
                .shownBy("BARRED");
    }

    private static Mutant clearedNotKept() {
        return Mutant.of("cleared-not-kept", "expireLease")
                .core(
                        "UnseenStarts.java",
                        "if (permits.clearedCounter == incarnation.counter()) {",
                        "if (agent.local.isJoined()) {")
                .coveredBecause("a host whose watchdog owes it no reset waits for no start that it has not seen")
                .core(
                        "LeaseExpiry.java",
                        "return (lease.isEndPromised() ||",
                        "return (policy.canArm() || lease.isEndPromised() ||")
                .shownBy("CLEARED");
    }

    private static Mutant leaseFromCompletion() {
        return Mutant.of("lease-from-completion", "lease")
                .core(
                        "WorkerStates.java",
                        "worker.cleanStartNs = Math.max(worker.cleanStartNs, worker.opStartedNs);",
                        "worker.cleanStartNs = worker.opStartedNs + worker.latencyNs;")
                .shownBy("LATE");
    }

    private static Mutant mailboxNotRead() {
        return Mutant.of("mailbox-not-read", "6")
                .core("Beats.java", "if (binds(s, entry)) {", "if (s.local.incarnation() == null && binds(s, entry)) {")
                .shownBy("BACK");
    }

    private static Mutant unreadableMailboxRenews() {
        return Mutant.of("unreadable-mailbox-renews", "6")
                .core("WorkerStates.java", "if (!worker.mailUnreadable && !worker.wasHeld) {", "if (!worker.wasHeld) {")
                .shownBy("TORN");
    }

    private static Mutant promisesForgottenOnRestart() {
        return Mutant.of("promises-forgotten-on-restart", "16")
                .core("Witness.java", "bound.put(promise.token(), promise);", "")
                .shownBy("FORGET");
    }

    private static Mutant everyOpenClaimBindsAfterARestart() {
        return Mutant.of("every-open-claim-binds-after-a-restart", "0011")
                .core("Witness.java", "if (strangeBelow == Long.MAX_VALUE) {", "if (replica.known().isPresent()) {")
                .shownBy("ORPHANHEARD");
    }

    private static Mutant promisesForgottenByTheNextIncarnation() {
        return Mutant.of("promises-forgotten-by-the-next-life", "0011")
                .core(
                        "Witness.java",
                        "boolean mayBePromised = claim.isOpen() && token < strangeBelow;",
                        "boolean mayBePromised = false;")
                .shownBy("REBIRTH");
    }

    private static Mutant acknowledgesAlthoughBound() {
        return Mutant.of("acknowledges-although-bound", "step 5")
                .core(
                        "Acknowledging.java",
                        "if (witness.bindingToken(request) != 0) {",
                        "if (local.incarnation() == null && witness.bindingToken(request) != 0) {")
                .shownBy("BOUND");
    }

    private static Mutant bindsWhoeverReadsIt() {
        return Mutant.of("binds-whoever-reads-it", "0011")
                .core(
                        "Witness.java",
                        "boolean mayBePromised = claim.isOpen() && token < strangeBelow;",
                        "boolean mayBePromised = claim.isOpen();")
                .shownBy("ALONE");
    }

    private static Mutant acknowledgesBeforeItsJoin() {
        return Mutant.of("acknowledges-before-its-join", "3")
                .core(
                        "Acknowledging.java",
                        "boolean fit = goesOn && mayAcknowledge() && request.phase()",
                        "boolean fit = request.phase()")
                .shownBy("UNJOINED");
    }

    private static Mutant listFromBeforeTheLeaseExpiry() {
        return Mutant.of("list-from-before-the-latch", "10")
                .core(
                        "LeaseExpiry.java",
                        "listed.question() == leaseExpiryQuestion && listed.question() != 0",
                        "listed.question() >= 0")
                .shownBy("OLDLIST");
    }

    private static Mutant startsUnarmed() {
        return Mutant.of("starts-unarmed", "12")
                .core(
                        "Redemptions.java",
                        "!wait.deciding() && (agent.lease.isArmed() || !agent.policy.canArm())",
                        "!wait.deciding()")
                .core(
                        "ArmingRules.java",
                        "return ofOwn || hasRedeemed(s) ||",
                        "return !s.inventory.vms().isEmpty() || s.inventory.isStartInFlight() || unknown ||")
                .within(300);
    }

    private static Mutant armsAfterItIsKnown() {
        return Mutant.of("arms-after-it-is-known", "4")
                .core(
                        "Rounds.java",
                        "s.arming.bounded() ? endNs",
                        "s.arming.bounded() && s.arming.state != Arming.State.ARMING ? endNs")
                .shownBy("H4");
    }

    private static Mutant disarmsBeforeItIsKnown() {
        return Mutant.of("disarms-before-it-is-known", "4")
                .core("ArmingRules.java", "onStorages(s) && (onNetwork(s) || needsNoPeers(s, demand)) && !", "!")
                .shownBy("H4");
    }

    private static Mutant latchedCountsAsSeen() {
        return Mutant.of("latched-counts-as-seen", "18")
                .core(
                        "Peers.java",
                        "if (request.phase() == HostPhase.JOINED && echoes) {",
                        "if (request.sequence() > 0) {")
                .shownBy("H19b");
    }

    private static Mutant expiredIncarnationGoesOn() {
        return Mutant.of("expired-life-goes-on", "18")
                .core("LocalHost.java", "phase = latched || expired ?", "phase = incarnation == null ?")
                .core(
                        "Resume.java",
                        "s.renewals.floorNs = Math.min(s.renewals.floorNs, s.facts.leaseEndNs() - s.selfNs());",
                        "")
                .shownBy("H19c");
    }

    private static Mutant keeperFeedsAgain() {
        return Mutant.of("keeper-feeds-again", "18")
                .model("SimKeeper.java", "boolean never = latched > 0 && counter <= latched;", "boolean never = false;")
                .coveredBecause(
                        "a new process looks at the expiry and at what the keeper says, and never renews an ended life")
                .core("LocalHost.java", "phase = latched || expired ?", "phase = incarnation == null ?")
                .core(
                        "Resume.java",
                        "s.renewals.floorNs = Math.min(s.renewals.floorNs, s.facts.leaseEndNs() - s.selfNs());",
                        "")
                .core(
                        "LeaseExpiry.java",
                        "local.isJoined() && seen.latchedCounter() >= local.requireIncarnation().counter();",
                        "seen.latchedCounter() < 0;")
                .shownBy("REVIVE");
    }

    private static Mutant slownessNotPublished() {
        return Mutant.of("slowness-not-published", "16")
                .core(
                        "PublishedTerms.java",
                        "Math.max(s.timing.suspectNs(), 2 * (slowest + s.timing.beatNs()))",
                        "s.timing.suspectNs()")
                .shownBy("H18a");
    }

    private static Mutant restartWaitsForTheRecord() {
        return Mutant.of("restart-waits-for-the-record", "16")
                .core(
                        "RecordReplica.java",
                        "return recordRead || (facts.promisesIntact() && facts.stored().isPresent());",
                        "return recordRead;")
                .shownBy("H18b");
    }
}
