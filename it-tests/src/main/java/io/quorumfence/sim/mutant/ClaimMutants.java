package io.quorumfence.sim.mutant;

import java.util.List;

/** What stands between a suspicion and an act. */
final class ClaimMutants {
    private ClaimMutants() {}

    static List<Mutant> all() {
        return List.of(
                keepsItsClaims(),
                claimsAsItGoesDown(),
                networkNotAsked(),
                storageNotAsked(),
                noSecondOpinion(),
                promiseBeforeClaim(),
                promiseWithoutAClaim(),
                promiseOfWhoSlept(),
                claimerStaysBound(),
                movedBeatIgnored(),
                seenAgainGoesOn(),
                unreadableIsStale(),
                mailToOneStorage(),
                readsAnotherStorage(),
                readsBeforeItWrites(),
                beatsAfterItReads(),
                cachedRead(),
                withdrawsUnderTheShell(),
                noSelfWithdrawal(),
                withdrawnStillStands(),
                killsAnyIncarnation(),
                shellWithoutABarrier(),
                unseenStartIsAbsence());
    }

    private static Mutant keepsItsClaims() {
        return Mutant.of("keeps-its-claims-as-it-goes-down", "0202")
                .core("Declaration.java", "if (s.local.goesDown() && ", "if (s.local.incarnation() == null && ")
                .shownBy("DOWNCLAIMER");
    }

    private static Mutant claimsAsItGoesDown() {
        return Mutant.of("claims-as-it-goes-down", "0202")
                .core("Declarations.java", "s.local.goesDown() || ", "")
                .shownBy("DOWNCLAIMER");
    }

    private static Mutant networkNotAsked() {
        return Mutant.of("network-not-asked", "I5")
                .core(
                        "FailureDetector.java",
                        "long seen = peer == null ? Timing.NEVER : peer.lastSignNs();",
                        "long seen = Timing.NEVER;")
                .core(
                        "FailureDetector.java",
                        "if (isHeard(peer, nowNs) && !suspectedNs.containsKey(host)) {",
                        "if (nowNs == 0) {")
                .shownBy("OPINION");
    }

    private static Mutant storageNotAsked() {
        return Mutant.of("storage-not-asked", "I5")
                .core(
                        "FailureDetector.java",
                        "&& (storageAge(host, incarnation, nowNs) >= limit || isBeatOverdue(host, incarnation))",
                        "")
                .shownBy("ONEMAIL");
    }

    private static Mutant noSecondOpinion() {
        return Mutant.of("no-second-opinion", "step 2")
                .core("Declaration.java", "if (opinions.containsValue(Opinion.SEEN)) {", "if (work.token != null) {")
                .core("Declaration.java", "if (silent < needed) {", "if (silent < 0) {")
                .coveredBecause("a peer that sees the suspect says so when it is asked for its promise")
                .core("Witness.java", "if (!promised && isSeen(", "if (!promised && nowNs < 0 && isSeen(")
                .core(
                        "Witness.java",
                        "if (!promised && !hasWatched(",
                        "if (local.incarnation() == null && !hasWatched(")
                .shownBy("OPINION");
    }

    /** Peers are asked for their promises when their opinions are in, under the token that the claim should get. */
    private static Mutant promiseBeforeClaim() {
        return promiseWithoutAClaim("promise-before-claim", "step 3")
                .core(
                        "Declaration.java",
                        "        claim(nowNs, out);",
                        "        promises.ask(nowNs, out);\n        claim(nowNs, out);")
                .core(
                        "Promises.java",
                        "record.claim(work.requireToken()).ifPresent(claim -> {",
                        "(work.token != null ? record.claim(work.token) : java.util.Optional.of(new"
                                + " io.quorumfence.model.Claim(new"
                                + " io.quorumfence.model.FenceToken(record.nextNumber()), work"
                                + ".suspect, work.incarnation,"
                                + " s.self(), s.local.requireIncarnation(), io.quorumfence.model.ClaimStage.CLAIMED,"
                                + " java.util.Optional.empty()))).ifPresent(claim -> {")
                .core("Declaration.java", "if (work.token == null) {", "if (work.incarnation == null) {")
                .core(
                        "Promises.java",
                        "out.event(new JournalEvent.PromiseReceived(work.requireToken(), given.peer(), age));",
                        "")
                .shownBy("PROMISEFIRST");
    }

    private static Mutant promiseWithoutAClaim() {
        return promiseWithoutAClaim("promise-without-a-claim", "8").shownBy("PROMISELATE");
    }

    private static Mutant promiseWithoutAClaim(String name, String rule) {
        return Mutant.of(name, rule).core("Witness.java", "if (!genuine || !counts) {", "if (!counts) {");
    }

    private static Mutant promiseOfWhoSlept() {
        return Mutant.of("promise-of-who-slept", "16")
                .core(
                        "Witness.java",
                        "if (!promised && !hasWatched(",
                        "if (local.incarnation() == null && !hasWatched(")
                .shownBy("PROMISEASLEEP");
    }

    private static Mutant claimerStaysBound() {
        return Mutant.of("claimer-stays-bound", "I5")
                .core("Ladder.java", "s.witness.releaseSelf(token, out);", "")
                .shownBy("OUTAGE");
    }

    private static Mutant movedBeatIgnored() {
        return Mutant.of("moved-beat-ignored", "step 4")
                .core("Declaration.java", "mailbox.showsNewBeat(before, slot)", "work.token == null")
                .coveredBecause("the same read ends the suspicion, and a host that is no suspect is withdrawn")
                .core("Declaration.java", "if (work.wasSeen) {", "if (nowNs < 0) {")
                .shownBy("AGAIN");
    }

    private static Mutant seenAgainGoesOn() {
        return Mutant.of("seen-again-goes-on", "I5")
                .core("Declaration.java", "if (work.wasSeen) {", "if (nowNs < 0) {")
                .shownBy("BACK");
    }

    private static Mutant unreadableIsStale() {
        return Mutant.of("unreadable-is-stale", "I8")
                .core("Declarations.java", " || slot.unknown()", "")
                .shownBy("DAMAGED");
    }

    private static Mutant mailToOneStorage() {
        return Mutant.of("mail-to-one-storage", "6")
                .core("Mailbox.java", "Quorum.majority(s.workers.size())", "1")
                .shownBy("ONEMAIL");
    }

    /** The claimer's worker reads the suspect's slot on storage 1 when it has written the mail to 2. */
    private static Mutant readsAnotherStorage() {
        return Mutant.of("reads-another-storage", "6")
                .model(
                        "SimStorage.java",
                        "Slot<Beat> slot = beatOf(c.suspect());",
                        "int read = 2 * index % cell.storages().size();"
                                + " Slot<Beat> slot = cell.storages().get(read).beatOf(c.suspect());")
                .shownBy("H6");
    }

    /** The suspect's worker asks for its mail before its beat is there. */
    private static Mutant beatsAfterItReads() {
        String begins = "        op = mine;\n";
        return Mutant.of("beats-after-it-reads", "6")
                .model("SimWorker.java", "boolean showsLoss;", "boolean showsLoss; List<Slot<MailEntry>> early;")
                .model("SimWorker.java", begins, begins + "        mine.early = storage.row(host.id);\n")
                .model("SimWorker.java", "mine.row = storage.row(host.id);", "mine.row = mine.early;")
                .shownBy("ROWFIRST");
    }

    /** The claimer goes by what it had read before its mail was there. */
    private static Mutant cachedRead() {
        return Mutant.of("cached-read", "step 4")
                .core(
                        "StorageDesk.java",
                        ".ifPresent(beat -> see(s, worker, beat, done.io().endNs()));",
                        ".isPresent();")
                .core(
                        "StorageDesk.java",
                        "worker, before, done.suspectBeat(), nowNs",
                        "worker, before, before.map(old -> Slot.of(old.latest())).orElse(done.suspectBeat()), nowNs")
                .shownBy("H6");
    }

    private static Mutant readsBeforeItWrites() {
        return Mutant.of("reads-before-it-writes", "6")
                .model("SimWorker.java", "boolean showsLoss;", "boolean showsLoss; SimStorage.Reading early;")
                .model(
                        "SimWorker.java",
                        "        op = mine;\n",
                        "        op = mine;\n        mine.early = storage.read(host, command, List.of());\n")
                .model(
                        "SimWorker.java",
                        "finish(mine, storage.read(host, mine.command, mine.row), true);",
                        "finish(mine, mine.command instanceof StorageCommand.MailRound ? mine.early"
                                + " : storage.read(host, mine.command, mine.row), true);")
                .shownBy("H6");
    }

    private static Mutant withdrawsUnderTheShell() {
        return Mutant.of("withdraws-under-the-shell", "8")
                .core(
                        "Declaration.java",
                        "!ladder.mayBeKilling(nowNs)",
                        "(work.wasSeen || !ladder.mayBeKilling(nowNs))")
                .shownBy("SHELL");
    }

    private static Mutant noSelfWithdrawal() {
        return Mutant.of("no-self-withdrawal", "8")
                .core(
                        "SelfDefence.java",
                        "if (claim.get().stage() == ClaimStage.CLAIMED) {",
                        "if (s.local.incarnation() == null) {")
                .shownBy("H15a")
                .within(3_000);
    }

    private static Mutant withdrawnStillStands() {
        return Mutant.of("withdrawn-still-stands", "8")
                .shared(
                        "record/CellRecord.java",
                        "if ((claim.isOpen() || claim.isProven()) && claim.binds(host, incarnation)) {",
                        "if (claim.binds(host, incarnation)) {")
                .shownBy("H14");
    }

    private static Mutant killsAnyIncarnation() {
        return Mutant.of("kills-any-life", "17")
                .model(
                        "SimSsh.java",
                        "if (!incarnation.equals(target.tmpfs.incarnation)) {",
                        "if (incarnation.counter() < 0) {")
                .shownBy("H18c");
    }

    private static Mutant shellWithoutABarrier() {
        return Mutant.of("shell-without-a-barrier", "10")
                .model("SimSsh.java", "target.tmpfs.fence(incarnation.counter(), token);", "")
                .shownBy("H9");
    }

    private static Mutant unseenStartIsAbsence() {
        return Mutant.of("unseen-start-is-absence", "10")
                .core("SshMethod.java", "unseen.isPresent() ? SshVerdict.AMBIGUOUS : said;", "said;")
                .shownBy("H9");
    }
}
