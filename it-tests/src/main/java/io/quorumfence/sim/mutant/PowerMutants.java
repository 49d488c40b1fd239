package io.quorumfence.sim.mutant;

import java.util.List;

/** What the power method refuses. */
final class PowerMutants {
    private PowerMutants() {}

    static List<Mutant> all() {
        return List.of(
                offWithoutAnIntent(),
                holdersUnbound(),
                holdersDisarm(),
                firstStatusProves(),
                flightOfAnOffIgnored(),
                processOfAnOffIgnored(),
                intentOutlivesItsHolder(),
                callOfAnEndedHolderIgnored(),
                joinsAtOnce(),
                holderWithdraws(),
                unwitnessed(),
                acceptedIsOff(),
                offOfWhoIsPaused(),
                wrongDevice(),
                intentOfWhoSawNothing(),
                lostLockBelieved(),
                silentNotLookedAt(),
                disarmedClaimerStays(),
                disarmedHolderStays(),
                deferredProofWaits());
    }

    private static Mutant deferredProofWaits() {
        return Mutant.of("deferred-proof-waits-for-a-judge", "0110")
                .core(
                        "Ladder.java",
                        "if (accept(deferred,",
                        "if (known.witnesses.unfit(work.suspect, nowNs).isEmpty() && accept(deferred,")
                .shownBy("POWERSHELL");
    }

    private static Mutant disarmedClaimerStays() {
        return Mutant.of("who-is-disarmed-keeps-the-claim", "I7")
                .core("PowerMethod.java", "!rivals.sshMayReach() && isAnotherBound()", "false")
                .shownBy("POWERUNFIT");
    }

    private static Mutant disarmedHolderStays() {
        return Mutant.of("who-is-disarmed-keeps-the-intent", "I7")
                .core("PowerMethod.java", "if (!rivals.proven() && !s.policy.canArm()) {", "if (nowNs < 0) {")
                .shownBy("POWERUNFIT-HELD");
    }

    private static Mutant offWithoutAnIntent() {
        return Mutant.of("off-without-an-intent", "9")
                .core("PowerMethod.java", "!held && inTime && !isFoundOff() ?", "nowNs < 0 ?")
                .core("PowerMethod.java", "if (!held) {", "if (nowNs < 0) {")
                .shownBy("POWERALIVE");
    }

    private static Mutant holdersUnbound() {
        return Mutant.of("power-holders-unbound", "9")
                .core("Lease.java", "return s.arming.published() && s.watchdog.isFed();", "return s.watchdog.isFed();")
                .core("ArmingRules.java", "|| demand.powerFences();", ";")
                .shownBy("POWERALIVE");
    }

    private static Mutant holdersDisarm() {
        return Mutant.of("power-holders-disarm", "9")
                .core("ArmingRules.java", " && !demand.powerFences()) {", ") {")
                .shownBy("POWERDISARM");
    }

    private static Mutant firstStatusProves() {
        return Mutant.of("first-status-proves", "9")
                .core(
                        "OffStatuses.java",
                        "            beginRow(nowNs);",
                        "beginRow(nowNs); second = Optional.of(evidence);")
                .core(
                        "Ladder.java",
                        "power.mayProve(nowNs)",
                        "power.mayProve(nowNs) || proven.proof().rung() == FencingMethod.POWER")
                .shownBy("POWERCUT");
    }

    private static Mutant flightOfAnOffIgnored() {
        return Mutant.of("flight-of-an-off-ignored", "9")
                .core(
                        "PowerIntents.java",
                        "nowNs >= Math.max(ended, lastCallOverNs()) + s.timing.powerFlightNs()",
                        "nowNs >= ended")
                .shownBy("POWERBACK");
    }

    private static Mutant processOfAnOffIgnored() {
        return Mutant.of("process-of-an-off-ignored", "9")
                .core(
                        "PowerIntents.java",
                        "endedNs.put(claim.token(), UNDER_WAY);",
                        "endedNs.put(claim.token(), nowNs);")
                .core("PowerIntents.java", "Math.max(ended, lastCallOverNs())", "ended")
                .shownBy("POWERRESTART");
    }

    private static Mutant intentOutlivesItsHolder() {
        return Mutant.of("intent-outlives-its-holder", "9")
                .shared("record/PowerRules.java", " || EndedIncarnations.isEnded(record, holder)", "")
                .shownBy("orphan-intent");
    }

    private static Mutant callOfAnEndedHolderIgnored() {
        return Mutant.of("call-of-an-ended-holder-ignored", "9")
                .core("PowerIntents.java", "hasOnlyEnded ? longestCallNs() : 0", "0")
                .shownBy("intent-holder-ended");
    }

    private static Mutant joinsAtOnce() {
        return Mutant.of("holder-joins-at-once", "9")
                .core("PowerIntents.java", "return bootAgeNs >= s.timing.powerFlightNs()", "return bootAgeNs >= 0")
                .shownBy("POWERALL");
    }

    private static Mutant holderWithdraws() {
        return Mutant.of("power-intent-is-withdrawn", "8")
                .shared(
                        "record/ClaimRules.java",
                        "if (claim.stage() != ClaimStage.CLAIMED || !mayWithdraw) {",
                        "if (!claim.isOpen() || !mayWithdraw) {")
                .shownBy("POWERBACK");
    }

    private static Mutant unwitnessed() {
        return Mutant.of("off-of-who-boots", "I5")
                .core("FenceDevices.java", "return heard || moved;", "return true;")
                .shownBy("POWERBOOT");
    }

    private static Mutant offOfWhoIsPaused() {
        return Mutant.of("off-while-a-lease-may-live", "I5")
                .core("Ladder.java", "boolean mayCut = hasHadItsTime(nowNs) && ", "boolean mayCut = ")
                .shownBy("POWERPAUSE");
    }

    private static Mutant wrongDevice() {
        return Mutant.of("wrong-device-believed", "I1")
                .core("DeviceTrust.java", "if (isContradicted(host, off) &&", "if (false &&")
                .shownBy("POWERWIRED");
    }

    private static Mutant intentOfWhoSawNothing() {
        return Mutant.of("intent-of-who-saw-nothing", "I7")
                .core(
                        "PowerMethod.java",
                        "return off ? trust.isBelieved(work.suspect) : devices.hasWitnessed(work);",
                        "return true;")
                .shownBy("POWERUNSEEN")
                .coveredBecause("whoever begins anew hands its claims to a sibling")
                .core(
                        "OrphanClaims.java",
                        "s.facts.record().filter(left -> !shadow)",
                        "s.facts.record().filter(left -> false)");
    }

    private static Mutant lostLockBelieved() {
        return Mutant.of("lost-lock-believed", "9")
                .core("PowerIntents.java", "Math.max(ended, lastCallOverNs())", "ended")
                .shownBy("POWERLOCK");
    }

    private static Mutant silentNotLookedAt() {
        return Mutant.of("silent-host-is-not-looked-at", "I7")
                .core(
                        "FenceDevices.java",
                        "return silentNs >= s.detector.suspectNs(host) / 2 && !asked;",
                        "return false;")
                .shownBy("POWER");
    }

    private static Mutant acceptedIsOff() {
        return Mutant.of("accepted-is-off", "9")
                .core(
                        "PowerMethod.java",
                        "statusDue = true;",
                        "statuses.beginRow(-1L << 50); statuses.answered(PowerAnswer.OFF, \"accepted\", nowNs);"
                                + " statusDue = true;")
                .core("Ladder.java", "power.mayProve(nowNs)", "true")
                .shownBy("POWERIDLE");
    }
}
