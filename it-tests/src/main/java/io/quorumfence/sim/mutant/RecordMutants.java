package io.quorumfence.sim.mutant;

import java.util.List;

/** What the record and its register refuse. */
final class RecordMutants {
    private RecordMutants() {}

    static List<Mutant> all() {
        return List.of(
                vmsGoneLeavesTheCounts(),
                powerIntentIsTakenOver(),
                powerIntentEndsWithABoot(),
                claimsOutliveTheBoot(),
                goneAfterItJoined(),
                goneStillCounts(),
                noStormGuard(),
                stormWindow("storm-window-ends-early", " / 2"),
                stormWindow("storm-window-ends-late", " * 2"),
                Mutant.of("storm-window-begins-anew", "15")
                        .core("FirstSeenTimes.java", "aged.has(claim) || ", "")
                        .shownBy("storm-after-reboot"),
                secondClaim(),
                claimedClaimers(),
                proofOfAnotherEpoch(),
                decidedNotAdopted(),
                acceptedBallotIgnored(),
                overtakenBallotGoesOn(),
                phaseOneSkipped(),
                lostWriteForgiven(),
                oldStorageSaysNothing(),
                looksOnceAfterBoot(),
                writesRightAfterBoot(),
                unjoinedIncarnationsShowThemselves(),
                Mutant.of("hosts-join-in-turn", "3")
                        .shared("record/Requests.java", "joins.isEmpty() ||", "true ||")
                        .shownBy("join-together"),
                Mutant.of("join-request-right-after-boot", "5")
                        .core(
                                "replica/BallotIo.java",
                                "mayWrite ? replica.register.want(worker.id()) : Optional.empty()",
                                "replica.register.want(worker.id())"
                                        + ".filter(w -> mayWrite || !(w instanceof RegisterWant.Round))")
                        .shownBy("join-request-early"),
                Mutant.of("late-join-request-counts", "3")
                        .shared("record/JoinRules.java", "entry != request.replaces() || ", "")
                        .shownBy("join-request-late"),
                mailSharesABlock(),
                anotherMembershipJoins(),
                anotherMembershipCounts(),
                tornCopyHidesItsSibling(),
                unreadableBallotIsSkipped());
    }

    private static Mutant vmsGoneLeavesTheCounts() {
        return Mutant.of("vms-gone-leaves-the-counts", "1")
                .shared(
                        "record/ClaimRules.java",
                        "&& proof.level() == ProofLevel.HOST_GONE) {",
                        "&& proof.level() != null) {")
                .shownBy("H1a");
    }

    private static Mutant powerIntentIsTakenOver() {
        return Mutant.of("power-intent-is-taken-over", "9")
                .shared(
                        "record/ClaimRules.java",
                        "found.isPresent() && found.get().stage() == ClaimStage.POWER_INTENT",
                        "false")
                .shownBy("intent-holder-away");
    }

    private static Mutant powerIntentEndsWithABoot() {
        return Mutant.of("power-intent-ends-with-a-boot", "9")
                .shared(
                        "record/JoinRules.java",
                        "claim.stage() == ClaimStage.CLAIMED && claim",
                        "claim.isOpen() && claim")
                .shownBy("H1b");
    }

    private static Mutant claimsOutliveTheBoot() {
        return Mutant.of("claims-outlive-the-boot", "9")
                .shared("record/JoinRules.java", "closeClaims(wish, before.incarnation(), record, draft);", "")
                .shownBy("H15b");
    }

    private static Mutant goneAfterItJoined() {
        return Mutant.of("gone-after-it-joined", "3")
                .shared(
                        "record/JoinRules.java",
                        "draft.put(new HostEntry(host, incarnation, false));",
                        "draft.put(new HostEntry(host, incarnation, before != null && before.gone()));")
                .shownBy("H3");
    }

    private static Mutant goneStillCounts() {
        return Mutant.of("gone-still-counts", "15")
                .shared(
                        "record/ClaimRules.java",
                        "draft.put(new HostEntry(entry.host(), entry.incarnation(), true));",
                        "draft.put(entry);")
                .coveredBecause("who was proven by time counts as promised, gone or not")
                .core("Promises.java", "promised.addAll(EndedIncarnations.of(record));", "")
                .shownBy("H16");
    }

    private static Mutant stormWindow(String name, String factor) {
        return Mutant.of(name, "15")
                .core("RecordReplica.java", "stormWindowNs()", "stormWindowNs()" + factor)
                .shownBy("STORMENDS");
    }

    private static Mutant noStormGuard() {
        return Mutant.of("no-storm-guard", "15")
                .shared("record/ClaimRules.java", "if (recent >= wish.stormLimit()) {", "if (recent < 0) {")
                .shownBy("H17");
    }

    private static Mutant secondClaim() {
        return Mutant.of("second-claim", "I4")
                .shared(
                        "record/ClaimRules.java",
                        "if (standing.isPresent()) {\n            boolean own",
                        "if (standing.isPresent() && standing.get().claimer().equals(wish.claimer())) {\n       "
                                + "     boolean own")
                .within(300);
    }

    private static Mutant claimedClaimers() {
        return Mutant.of("claimed-claimers", "step 3")
                .shared(
                        "record/ClaimRules.java",
                        "|| record.gone().contains(claimer)\n                || record.standingClaimOn(claimer,"
                                + " incarnation).isPresent();",
                        "|| record.gone().contains(claimer);")
                .shownBy("MUTUAL");
    }

    private static Mutant proofOfAnotherEpoch() {
        return Mutant.of("proof-of-another-epoch", "15")
                .shared(
                        "record/ClaimRules.java",
                        "if (proof.rung() == FencingMethod.TIME && wish.epoch() != record.epoch()) {",
                        "if (wish.epoch() < 0) {")
                .coveredBecause("who joins after the claim is bound by it, so no count can grow against the proof")
                .core(
                        "Witness.java",
                        "boolean mayBePromised = claim.isOpen() && token < strangeBelow;",
                        "boolean mayBePromised = false;")
                .shownBy("STALE");
    }

    private static Mutant decidedNotAdopted() {
        return Mutant.of("decided-not-adopted", "7")
                .shared("record/Proposer.java", "if (newest.version() <= knownVersion()) {", "if (known.isPresent()) {")
                .shownBy("H7");
    }

    private static Mutant acceptedBallotIgnored() {
        return Mutant.of("accepted-ballot-ignored", "7")
                .shared(
                        "record/Proposer.java",
                        "settle().flatMap(BallotBlock::candidate)",
                        "settle().flatMap(BallotBlock::candidate).filter(any -> nowNs < 0)")
                .shared(
                        "record/Proposer.java",
                        "} else if (open.isEmpty()) {",
                        "} else if (open.isEmpty() || nowNs >= 0) {")
                .shownBy("ONEMAIL");
    }

    private static Mutant overtakenBallotGoesOn() {
        return Mutant.of("overtaken-ballot-goes-on", "7")
                .shared(
                        "record/Proposer.java",
                        "if (isVoting() && own.isOvertaken()) {",
                        "if (isVoting() && own.isOvertaken() && nowNs < 0) {")
                .shownBy("DUEL");
    }

    private static Mutant phaseOneSkipped() {
        return Mutant.of("phase-one-skipped", "7")
                .shared(
                        "record/Proposer.java",
                        "} else if (own.isPrepared()) {",
                        "} else if (nowNs >= 0) { if (!own.isPrepared()) { own.enterAboveAnyPrepared(); }")
                .shownBy("UNREAD");
    }

    private static Mutant lostWriteForgiven() {
        return Mutant.of("lost-write-forgiven", "19")
                .shared("record/OwnWrites.java", "dropped.add(storage);", "")
                .shownBy("H19s");
    }

    private static Mutant oldStorageSaysNothing() {
        return Mutant.of("old-storage-says-nothing", "19")
                .model("SimStorage.java", "return !foundOldBy.isEmpty();", "return false;")
                .shownBy("RESTORED");
    }

    private static Mutant looksOnceAfterBoot() {
        return Mutant.of("looks-once-after-boot", "19")
                .model(
                        "SimWorker.java",
                        "host.after(WATCHED_BEATS * beatNs(), () -> openFirst(mine, true));",
                        "open();")
                .shownBy("RESTOREDNOW");
    }

    private static Mutant writesRightAfterBoot() {
        return Mutant.of("writes-right-after-boot", "5")
                .core("WorkerScheduler.java", ">= s.context.timing().flightNs();", ">= 0;")
                .shownBy("H8");
    }

    private static Mutant unjoinedIncarnationsShowThemselves() {
        return Mutant.of("unjoined-lives-show-themselves", "0010")
                .core(
                        "LocalHost.java",
                        "return incarnation != null && phase != HostPhase.JOINING;",
                        "return incarnation != null;")
                .shownBy("REUSE");
    }

    private static Mutant mailSharesABlock() {
        return Mutant.of("mail-shares-a-block", "5")
                .model(
                        "SimStorage.java",
                        "mail.put(new Mailbox(from.id, c.suspect()), Slot.of(c.entry()));",
                        "mail.put(new Mailbox(c.suspect(), c.suspect()), Slot.of(c.entry()));")
                .shownBy("H5");
    }

    private static Mutant anotherMembershipJoins() {
        return Mutant.of("another-membership-joins", "14")
                .shared("record/Seat.java", "return record.leads(hosts);", "return !hosts.isEmpty();")
                .coveredBecause("a storage does not count unless every member's block on it was read")
                .shared(
                        "record/Picture.java",
                        "return blocks.keySet().containsAll(newest.members())",
                        "return !blocks.isEmpty()")
                .shownBy("H13V");
    }

    private static Mutant anotherMembershipCounts() {
        return Mutant.of("another-membership-counts", "14")
                .core("Acknowledging.java", "return fit && sameCell ?", "return fit ?")
                .coveredBecause("who answers says his membership too, and the one who asked compares it")
                .core("Rounds.java", "if (mine && sameCell &&", "if (mine &&")
                .shownBy("H13V");
    }

    private static Mutant tornCopyHidesItsSibling() {
        return Mutant.of("torn-copy-hides-its-sibling", "5")
                .shared(
                        "wire/StorageBlocks.java",
                        "if (!(first instanceof BlockRead.Valid) && second instanceof BlockRead.Invalid invalid) {",
                        "if (second instanceof BlockRead.Invalid invalid) {")
                .shownBy("H19a");
    }

    private static Mutant unreadableBallotIsSkipped() {
        return Mutant.of("unreadable-ballot-is-skipped", "7")
                .shared(
                        "record/Picture.java",
                        "if (slot.value().isEmpty()) {\n                return Optional.empty();",
                        "if (slot.value().isEmpty()) {\n                continue;")
                .shownBy("H19a");
    }
}
