package io.quorumfence.sim.mutant;

import java.util.List;

/** What stands between a permit and a start. */
final class PermitMutants {
    private static final String JUDGED_AGAIN = "if (!permit.isOpen()) {";
    private static final String JUDGED_ONCE = "if (permit.stage() != PermitStage.GRANTED) {";
    private static final String USED_UP = "if (permits.isSpent(asked.permit())) {";

    private PermitMutants() {}

    static List<Mutant> all() {
        return List.of(
                noBootBarrier(),
                wordCoversRedeemed(),
                permitElsewhereIgnored(),
                redeemedEndsOnAWord(),
                redeemedAfterItsBasis(),
                proofOfAnOlderIncarnation(),
                listCutShortIsAbsence(),
                cutListHidesNothing(),
                hookAsksForNoPermit(),
                startUnderWayIsAbsence(),
                answersBeforeItIsStored(),
                byHandIgnored(),
                endsWithoutABarrier(),
                endsUnderARestart(),
                endsWithACancel(),
                viewOfAnEarlierRun(),
                notKeptAgain(),
                clearedIncarnationKeepsItsPermits(),
                permitForASecondStart(),
                unlistedIsGone(),
                givenUpStays(),
                earlierAgentsSaidYes());
    }

    private static Mutant byHandIgnored() {
        return Mutant.of("started-by-hand-ignored", "11")
                .core("PermitExpiry.java", "if (unfounded && agent.lease.lives(nowNs)", "if (unfounded && nowNs < 0")
                .shownBy("BYHAND");
    }

    private static Mutant endsWithoutABarrier() {
        return Mutant.of("ends-without-a-barrier", "10")
                .core("VmEnds.java", "&& isBarred(permit.vm(), listed, out)", "")
                .shownBy("UNBARRED");
    }

    private static Mutant endsUnderARestart() {
        return Mutant.of("ends-under-a-restart", "11")
                .core("VmEnds.java", "|| redeemedAgain.test(permit)", "")
                .shownBy("RESTARTED")
                .coveredBecause("a permit is redeemed no more once its VM was seen running")
                .core("Redemptions.java", USED_UP, "if (nowNs < 0) {");
    }

    private static Mutant endsWithACancel() {
        return Mutant.of("ends-with-a-cancel", "11")
                .core("Redemptions.java", "boolean idle = asked.idle() ||", "boolean idle = !asked.idle() ||")
                .shownBy("CANCELLED");
    }

    private static Mutant viewOfAnEarlierRun() {
        return Mutant.of("sight-of-an-earlier-run", "11")
                .core("LocalPermit.java", "firstList = OptionalLong.of(question);", "")
                .shownBy("OLDSIGHT-OFF")
                .coveredBecause("a permit is redeemed no more once its VM was seen running")
                .core("Redemptions.java", USED_UP, "if (nowNs < 0) {")
                .core("GrantRules.java", JUDGED_AGAIN, JUDGED_ONCE);
    }

    private static Mutant permitForASecondStart() {
        return Mutant.of("permit-for-a-second-start", "10")
                .core("Redemptions.java", USED_UP, "if (nowNs < 0) {")
                .shownBy("OLDBEAT-OFF")
                .coveredBecause("one that is redeemed again is judged by what the others list")
                .core("GrantRules.java", JUDGED_AGAIN, JUDGED_ONCE);
    }

    private static Mutant unlistedIsGone() {
        return Mutant.of("unlisted-is-gone", "11")
                .core(
                        "GrantRules.java",
                        "told ? heldHere(permit.vm(), agent.inventory.isComplete()) : Optional.empty()",
                        "Optional.empty()")
                .shownBy("UNLISTED-OFF");
    }

    private static Mutant givenUpStays() {
        return Mutant.of("given-up-stays", "I7")
                .core("PermitExpiry.java", ": permits.isUntold(permit)", ": permit.id() < 0")
                .shownBy("GIVENUP");
    }

    private static Mutant earlierAgentsSaidYes() {
        return Mutant.of("earlier-agents-said-yes", "I7")
                .core("Permits.java", "if (!agent.replica.wasResumed()) {", "if (agent.replica.isRead()) {")
                .shownBy("HALFREDEEMED");
    }

    private static Mutant notKeptAgain() {
        return Mutant.of("not-kept-again", "I7")
                .core("RecordReplica.java", "if (nowNs >= storeAgainNs) {", "if (nowNs < 0) {")
                .shownBy("FULL");
    }

    private static Mutant clearedIncarnationKeepsItsPermits() {
        return Mutant.of("cleared-life-keeps-its-permits", "11")
                .core(
                        "VmEnds.java",
                        "return permit.destinationIncarnation().counter() <= permits.clearedCounter;",
                        "return false;")
                .shownBy("CLEARED");
    }

    private static Mutant noBootBarrier() {
        return Mutant.of("no-boot-barrier", "boot barrier")
                .shared(
                        "record/PermitRules.java",
                        "record.standingClaimOn(entry.host(), entry.incarnation()).isPresent() ||"
                                + " record.isBarred(entry.host());",
                        "entry.gone();")
                .shared(
                        "record/PermitRules.java",
                        "if (record.standingClaimOn(wish.destination(), wish.life()).isPresent()\n              "
                                + "  || record.isBarred(wish.destination())) {",
                        "if (wish.life().counter() < 0) {")
                .coveredBecause("a join closes every open claim on the lives before it")
                .shared("record/JoinRules.java", "closeClaims(wish, before.incarnation(), record, draft);", "")
                .shownBy("BARRIER");
    }

    private static Mutant wordCoversRedeemed() {
        return Mutant.of("word-covers-redeemed", "11")
                .shared(
                        "record/PermitRules.java",
                        "(ofThisIncarnation && permit.stage() == PermitStage.GRANTED);",
                        "ofThisIncarnation;")
                .within(300);
    }

    private static Mutant permitElsewhereIgnored() {
        return Mutant.of("permit-elsewhere-ignored", "11")
                .shared("record/PermitRules.java", "return elsewhere.isEmpty()", "return elsewhere.size() >= 0")
                .within(300);
    }

    private static Mutant redeemedEndsOnAWord() {
        return Mutant.of("redeemed-ends-on-a-word", "11")
                .shared(
                        "record/PermitRules.java",
                        "if (found.get().stage() == PermitStage.REDEEMED && !wish.verifiedAbsent()) {",
                        "if (wish.id() < 0) {")
                .within(3_000);
    }

    private static Mutant redeemedAfterItsBasis() {
        return Mutant.of("redeemed-after-its-basis", "11")
                .shared("record/PermitRules.java", "if (!basisStillHolds(permit, record)) {", "if (wish.id() < 0) {")
                .coveredBecause("one permit a VM, and a host ends those for VMs that it runs")
                .shared("record/PermitRules.java", "return elsewhere.isEmpty()", "return elsewhere.size() >= 0")
                .shared(
                        "record/PermitRules.java",
                        "record.openPermits(wish.vm()).forEach(old -> draft.replace(old.at(PermitStage.ENDED)));",
                        "")
                .core("PermitExpiry.java", "if (unfounded && agent.lease.lives(nowNs)", "if (unfounded && nowNs < 0")
                .shownBy("TWICE");
    }

    private static Mutant proofOfAnOlderIncarnation() {
        return Mutant.of("proof-of-an-older-life", "3")
                .shared(
                        "record/PermitRules.java",
                        "&& last != null\n                &&"
                                + " last.incarnation().equals(claim.get().incarnation());",
                        "&& last != null;")
                .shared(
                        "record/PermitRules.java",
                        "claim.isProven() && last != null && last.incarnation().equals(claim.incarnation()))",
                        "claim.isProven() && last != null)")
                .shownBy("OLDPROOF");
    }

    private static Mutant listCutShortIsAbsence() {
        return Mutant.of("list-cut-short-is-absence", "13")
                .core(
                        "Absences.java",
                        "!agent.inventory.showsEnds(agent.context.asksForEachStart())",
                        "listed.question() < 0")
                .shownBy("CUTLIST");
    }

    private static Mutant cutListHidesNothing() {
        return Mutant.of("cut-list-hides-nothing", "13")
                .core("GrantRules.java", "return beat.vms().complete()", "return beat.sequence() > 0")
                .shownBy("H12");
    }

    private static Mutant hookAsksForNoPermit() {
        return Mutant.of("hook-asks-for-no-permit", "13")
                .model("SimTmpfs.java", "return !ended && admitted.getOrDefault(vm, 0L) == counter;", "return !ended;")
                .shownBy("H12");
    }

    private static Mutant answersBeforeItIsStored() {
        return Mutant.of("answers-before-it-is-stored", "11")
                .core(
                        "Redemptions.java",
                        "if (wait.storing() > 0 && wait.storing() <= agent.replica.storedVersion()) {",
                        "if (wait.storing() > 0) {")
                .shownBy("UNSTORED");
    }

    private static Mutant startUnderWayIsAbsence() {
        return Mutant.of("start-under-way-is-absence", "10")
                .core("Absences.java", "} else if (listed.unnamed()) {", "} else if (listed.question() < 0) {")
                .core("Absences.java", "} else if (redeemed.isPresent()) {", "} else if (listed.question() < 0) {")
                .shownBy("H10");
    }
}
