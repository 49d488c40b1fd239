package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps the counts of a cell right while hosts come and go (decision 0120). */
final class MemberMutants {
    private MemberMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("joins-before-all-know-it", "14")
                        .core("Membership.java", "if (!record.isNewcomer(context.self())) {", "if (replica.isRead()) {")
                        .shownBy("H13"),
                Mutant.of("counts-before-it-joins", "14")
                        .shared(
                                "record/CellRecord.java",
                                "history = history.stream().map(set -> set.with(host)).toList();",
                                "")
                        .shownBy("NEWDEAD"),
                Mutant.of("waits-for-who-never-came", "14")
                        .core("TimeMethod.java", "if (record.host(dead).isEmpty()) {", "if (record.version() < 0) {")
                        .shownBy("LISTEDONLY"),
                Mutant.of("renews-where-it-reads-no-mail", "14")
                        .core("Beats.java", " || s.isMisled) {", ") {")
                        .shownBy("SHORTLIST"),
                renewsElsewhere(),
                nextRenewsElsewhere(),
                Mutant.of("leaves-with-a-vm", "0120")
                        .core("Membership.java", "&& hasNoVm()", "")
                        .coveredBecause("a host with a VM is armed, and who is armed does not leave")
                        .core("Membership.java", "&& !lease.isEndPromised()", "")
                        .shownBy("LEAVEVM"),
                Mutant.of("leaves-while-it-may-have-power", "1")
                        .shared(
                                "record/MemberRules.java",
                                "return proven && !over && !wish.off()",
                                "return proven && over")
                        .shownBy("LEAVEDEAD"),
                Mutant.of("removed-hosts-join", "0120")
                        .core("Joining.java", "if (membership.isToLeave(record)) {", "if (record.version() < 0) {")
                        .coveredBecause("the record refuses the join, too")
                        .shared(
                                "record/JoinRules.java",
                                "if (record.retired().contains(host)) {",
                                "if (incarnation == null) {")
                        .shownBy("LEAVEDEAD"),
                Mutant.of("leaves-beside-an-ignored-vm", "0120")
                        .core("Membership.java", "|| waits || !hasNoVm()) {", "|| waits) {")
                        .shownBy("LEAVEIGNORED"),
                Mutant.of("keeps-its-claims-as-it-leaves", "0120")
                        .core("UnseenStarts.java", "if (!mayStart(held))", "if (held.id() < 0)")
                        .shownBy("LEAVECLAIM"),
                Mutant.of("leaves-as-a-life-that-never-was", "0120")
                        .core("Membership.java", "reborn ? next : entry.incarnation();", "next;")
                        .shownBy("LEAVETWICE"),
                leavesWithoutAProof(),
                goesDownUnasked(),
                suspectedWhileDown(),
                startsAsItGoesDown(),
                awaitedWhileDown(),
                endsAStartThatHangs(),
                redeemsAsItGoesDown(),
                showsAnUnstoredRecord());
    }

    private static Mutant showsAnUnstoredRecord() {
        return Mutant.of("shows-a-record-it-may-forget", "14")
                .core(
                        "Beats.java",
                        "long version = s.replica.storedVersion();",
                        "long version = s.replica.knownVersion();")
                .shownBy("SHORTUNKEPT");
    }

    private static Mutant leavesWithoutAProof() {
        return Mutant.of("leaves-as-the-claimed-incarnation", "0120")
                .shared(
                        "record/MemberRules.java",
                        "underIntent ? incarnation : entry.incarnation()",
                        "entry.incarnation()")
                .shownBy("leaves-under-a-power-intent");
    }

    private static Mutant suspectedWhileDown() {
        return Mutant.of("who-is-shut-down-is-suspected", "0202")
                .core("FailureDetector.java", " || hasSaidSo(record, entry)) {", ") {")
                .shownBy("DOWN");
    }

    private static Mutant startsAsItGoesDown() {
        return Mutant.of("starts-as-it-goes-down", "0202")
                .core(
                        "HookStarts.java",
                        "if (agent.local.phase() == HostPhase.LATCHED || agent.local.goesDown()) {",
                        "if (agent.local.phase() == HostPhase.LATCHED) {")
                .shownBy("DOWNVM");
    }

    private static Mutant goesDownUnasked() {
        return Mutant.of("goes-down-and-nobody-asks", "0202")
                .core("LocalHost.java", "goesDown = context.asksForEachStart();", "goesDown = true;")
                .shownBy("DOWNRAW");
    }

    private static Mutant endsAStartThatHangs() {
        return Mutant.of("ends-a-start-that-hangs", "0202")
                .core("UnseenStarts.java", "!mayStart(held)", "true")
                .shownBy("DOWNHUNG");
    }

    private static Mutant redeemsAsItGoesDown() {
        return Mutant.of("redeems-as-it-goes-down", "0202")
                .core(
                        "Redemptions.java",
                        "agent.local.goesDown() && !wait.deciding()",
                        "agent.local.incarnation() == null")
                .shownBy("DOWNPERMIT");
    }

    private static Mutant awaitedWhileDown() {
        return Mutant.of("who-is-shut-down-is-awaited", "0202")
                .shared(
                        "record/EndedIncarnations.java",
                        "(claim.isOwnWord() || isPromisedEnd(claim))",
                        "isPromisedEnd(claim)")
                .shownBy("DOWN");
    }

    private static Mutant renewsElsewhere() {
        return Mutant.of("renews-where-it-never-joined", "14")
                .core("Resume.java", "&& isKnown(s, s.local.requireIncarnation())", "")
                .shownBy("OTHERSTORAGE");
    }

    private static Mutant nextRenewsElsewhere() {
        return Mutant.of("next-process-renews-there", "14")
                .core("Resume.java", "s.record().isEmpty() || strange", "s.record().isEmpty()")
                .shownBy("OTHERSTORAGE");
    }
}
