package io.quorumfence.sim.mutant;

import java.util.List;

/** What stands between a silence and a proof. */
final class ProofMutants {
    private ProofMutants() {}

    static List<Mutant> all() {
        return List.of(
                noMargin(),
                driftIgnored(),
                oneWatchdogPeriod(),
                closeFeedIgnored(),
                loweringAssumed(),
                loweredWithoutMargin(),
                spareAssumed(),
                loweredTooLate(),
                offCutShort(),
                deadDeviceAwaited(),
                deviceAskedTooLate(),
                outlivedOvertakesOff(),
                leadAssumed(),
                lateResetIgnored(),
                ageNotCapped(),
                goneWithoutAnAge(),
                silentBeforeItWasBorn(),
                termsOfAnotherIncarnation(),
                weakestTermsIgnored(),
                latchedTermsIgnored(),
                latchedHeirPromisesNothing(),
                unarmedIsProven(),
                unfitStaysBlind(),
                epochsIgnored(),
                epochOnlyHeard(),
                promiseWithoutAnAge(),
                onePromiseIsEnough(),
                stillAliveIgnored(),
                stillAliveForgotten(),
                heirAsksNoShellFirst(),
                acknowledgesUnverified());
    }

    private static Mutant noMargin() {
        return Mutant.of("no-margin", "T_takeover")
                .shared(
                        "config/TakeoverTime.java",
                        "Math.addExact(Math.addExact(span, drift), terms.marginNs())",
                        "Math.addExact(span, drift)")
                .shownBy("FEED");
    }

    private static Mutant driftIgnored() {
        return Mutant.of("drift-ignored", "T_takeover")
                .shared(
                        "config/TakeoverTime.java",
                        "Math.addExact(Math.addExact(span, drift), terms.marginNs())",
                        "Math.addExact(span, terms.marginNs())")
                .shownBy("DRIFT");
    }

    private static Mutant oneWatchdogPeriod() {
        return Mutant.of("one-watchdog-period", "T_takeover")
                .shared("config/TakeoverTime.java", "Math.multiplyExact(2L, terms.watchdogNs())", "terms.watchdogNs()")
                .shownBy("FEED");
    }

    private static Mutant closeFeedIgnored() {
        return Mutant.of("close-feed-ignored", "T_takeover")
                .shared("config/TakeoverTime.java", "long thirdNs = resetNs - leadNs;", "long thirdNs = 0;")
                .shownBy("CLOSE");
    }

    private static Mutant loweringAssumed() {
        return Mutant.of("lowering-assumed", "T_takeover")
                .core("WatchdogStatus.java", "leastNs = seen.leastNs();", "leastNs = Optional.of(1_000_000_000L);")
                .shownBy("CLOSE");
    }

    private static Mutant loweredWithoutMargin() {
        return Mutant.of("lowered-without-margin", "T_takeover")
                .shared("config/TakeoverTime.java", "withDrift(onceNs, rho) + marginNs", "onceNs")
                .shownBy("lowered-slow-reset");
    }

    private static Mutant spareAssumed() {
        return Mutant.of("spare-assumed", "T_takeover")
                .shared("config/TakeoverTime.java", "withDrift(everNs, rho)", "onceNs")
                .shownBy("lowered-both-killed");
    }

    private static Mutant loweredTooLate() {
        return Mutant.of("lowered-too-late", "T_takeover")
                .model("SimKeeper.java", " && latestNs + 2 * ns <= everNs()", "")
                .shownBy("lowered-both-killed");
    }

    private static Mutant offCutShort() {
        return Mutant.of("off-cut-short", "ladder")
                .core("Ladder.java", "deadlineForOff(power.reachesDevice())", "deadlineForOff(false)")
                .shownBy("lowered-slow-off");
    }

    private static Mutant deadDeviceAwaited() {
        return Mutant.of("dead-device-awaited", "I7")
                .core("Ladder.java", "deadlineForOff(power.reachesDevice())", "deadlineForOff(true)")
                .shownBy("lowered-dead-bmc");
    }

    private static Mutant deviceAskedTooLate() {
        return Mutant.of("device-asked-too-late", "ladder")
                .core("PowerMethod.java", "work.isClimbing() && !statuses.hasBegun()", "nowNs < 0")
                .shownBy("lowered-late-off");
    }

    private static Mutant outlivedOvertakesOff() {
        return Mutant.of("outlived-overtakes-off", "I7")
                .core("TimeMethod.java", "WatchdogDeadline.none(OUTLIVED, deadline.terms())", "deadline")
                .shownBy("outlived-off");
    }

    private static Mutant leadAssumed() {
        return Mutant.of("lead-assumed", "T_takeover")
                .core("PublishedTerms.java", "s.watchdog.leads()", "true")
                .shownBy("CLOSE-OLD");
    }

    private static Mutant lateResetIgnored() {
        return Mutant.of("late-reset-ignored", "T_takeover")
                .core("WatchdogStatus.java", "timeoutNs + lateNs", "timeoutNs")
                .shownBy("CLOSE-TWICE");
    }

    private static Mutant ageNotCapped() {
        return Mutant.of("age-not-capped", "2")
                .core(
                        "Witness.java",
                        "long last = Math.max(facts.processStartNs(), peer == null ? Timing.NEVER :"
                                + " peer.acknowledgedNs());",
                        "long last = peer == null ? Timing.NEVER / 2 : peer.ackSentNs();")
                .shownBy("H2a");
    }

    private static Mutant goneWithoutAnAge() {
        return Mutant.of("gone-without-an-age", "2")
                .core(
                        "TimeMethod.java",
                        "if (record.host(dead).isEmpty()) {",
                        "if (record.host(dead).isEmpty() || record.gone().contains(dead)) {")
                .shownBy("H2b");
    }

    private static Mutant silentBeforeItWasBorn() {
        return Mutant.of("silent-before-it-was-born", "2")
                .core(
                        "RecordReplica.java",
                        "return born == null ? facts.processStartNs() : Math.max(facts.processStartNs(),"
                                + " born.sinceNs());",
                        "return facts.processStartNs();")
                .shownBy("BORN");
    }

    private static Mutant termsOfAnotherIncarnation() {
        return Mutant.of("terms-of-another-life", "4")
                .core(
                        "Witness.java",
                        "Optional<ShownTerms> terms = acked.map(",
                        "Optional<ShownTerms> terms = Optional.ofNullable(peer).flatMap(p ->"
                                + " Optional.ofNullable(p.lastAcked())).map(")
                .coveredBecause(
                        "who has heard nothing of a life knows no epoch of it, and without one nothing is blocked")
                .core("Promises.java", "isEpochKept() && ", "")
                .shownBy("TERMS");
    }

    private static Mutant weakestTermsIgnored() {
        return Mutant.of("weakest-terms-ignored", "4")
                .core(
                        "TimeMethod.java",
                        "shown = ShownTerms.of(shown, promise.terms());",
                        "shown = promise.terms().isPresent() ? promise.terms() : shown;")
                .shownBy("WEAKER");
    }

    private static Mutant latchedTermsIgnored() {
        return Mutant.of("latched-terms-ignored", "0197")
                .core("FailureDetector.java", "beat.phase() == HostPhase.LATCHED", "false")
                .shownBy("LATCHSEEN");
    }

    private static Mutant latchedHeirPromisesNothing() {
        return Mutant.of("latched-heir-promises-nothing", "0197")
                .core("PublishedTerms.java", " || (s.local.phase() == HostPhase.LATCHED && s.policy.isEndOwed())", "")
                .shownBy("LATCHHEIR");
    }

    private static Mutant unfitStaysBlind() {
        return Mutant.of("unfit-stays-blind", "15")
                .core("Declarations.java", "s.replica.readAgain(nowNs);", "")
                .shownBy("H16");
    }

    private static Mutant unarmedIsProven() {
        return Mutant.of("unarmed-is-proven", "12")
                .core(
                        "WatchdogDeadlines.java",
                        "return t.armed() ? Optional.empty() : Optional.of(",
                        "return true ? Optional.empty() : Optional.of(")
                .shownBy("H11");
    }

    private static Mutant epochsIgnored() {
        return Mutant.of("epochs-ignored", "15")
                .core(
                        "Promises.java",
                        ".filter(set -> set.epoch() >= epoch)",
                        ".filter(set -> set.epoch() == record.epoch())")
                .shownBy("EPOCH");
    }

    private static Mutant epochOnlyHeard() {
        return Mutant.of("epoch-only-heard", "15")
                .core(
                        "Promises.java",
                        "newest = Math.max(newest, peer.lastAcked().epoch());",
                        "newest = Math.max(newest, peer.request() == null ? 0 : peer.request().epoch());")
                .shownBy("HEARD");
    }

    private static Mutant promiseWithoutAnAge() {
        return Mutant.of("promise-without-an-age", "step 5")
                .core("TimeMethod.java", "until.put(host, promise.lastSeenNs())", "until.put(host, Timing.NEVER)")
                .shownBy("H2a");
    }

    private static Mutant onePromiseIsEnough() {
        return Mutant.of("one-promise-is-enough", "step 5")
                .core(
                        "Promises.java",
                        ".allMatch(counted -> Quorum.blocks(counted, promised, work.suspect));",
                        ".allMatch(counted -> !counted.isEmpty());")
                .coveredBecause("half of those that live have to agree before anybody acts")
                .core("Declaration.java", "&& promises.isAgreed()", "")
                .shownBy("REFUSED");
    }

    private static Mutant stillAliveIgnored() {
        return Mutant.of("still-alive-ignored", "ladder")
                .core("TimeMethod.java", "if (doubt.isPresent()) {", "if (nowNs < 0) {")
                .shownBy("DEVICE");
    }

    private static Mutant heirAsksNoShellFirst() {
        return Mutant.of("heir-asks-no-shell-first", "ladder")
                .core("TimeMethod.java", "if (opensNs < work.climbedNs && ", "if (opensNs > work.climbedNs && ")
                .shownBy("DEVICE-HEIR");
    }

    private static Mutant stillAliveForgotten() {
        return Mutant.of("still-alive-forgotten", "ladder")
                .core(
                        "SshMethod.java",
                        "if (judged == SshVerdict.STILL_ALIVE) {\n            time.foundAlive(startedNs);",
                        "{\n            time.foundAlive(judged == SshVerdict.STILL_ALIVE ? startedNs :"
                                + " Timing.NEVER);")
                .core("TimeMethod.java", "outlived |=", "outlived =")
                .shownBy("DEVICE");
    }

    private static Mutant acknowledgesUnverified() {
        return Mutant.of("acknowledges-unverified", "10")
                .core(
                        "Pill.java",
                        "return gone ? leaseExpiry.told().filter(token -> knows(token)) : Optional.empty();",
                        "return local.phase() == HostPhase.LATCHED ? leaseExpiry.told() : Optional.empty();")
                .shownBy("PILL-D");
    }
}
