package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** What stands before a shell: the claimer's own, and one that it asks a sibling for. */
final class SiblingMutants {
    private SiblingMutants() {}

    static List<Mutant> all() {
        return Stream.concat(ofTheClaimer().stream(), ofTheQuestion().stream()).toList();
    }

    private static List<Mutant> ofTheClaimer() {
        return List.of(
                Mutant.of("own-shell-without-a-read", "I5")
                        .core("Ladder.java", "long readNs = ssh.takeRead();", "long readNs = nowNs;")
                        .shownBy("SIBLING-BLIND"),
                Mutant.of("one-read-for-all-shells", "I5")
                        .core(
                                "SshMethod.java",
                                "readAskedNs = Timing.NEVER;\n        return askedNs;",
                                "return askedNs;")
                        .shownBy("SIBLING-BLIND"),
                Mutant.of("time-before-the-first-read", "I2")
                        .core("SshMethod.java", "reading || running", "running")
                        .shownBy("DEVICE-HEIR"),
                Mutant.of("a-sign-is-forgotten", "0081")
                        .core("Declaration.java", "work.wasSeen |=", "work.wasSeen =")
                        .shownBy("SIBLING-FLICKER"),
                Mutant.of("an-off-behind-a-sign", "0081")
                        .core(
                                "PowerMethod.java",
                                "isEndEnforced() && !work.wasSeen",
                                "isEndEnforced() && s.detector.isSuspected(work.suspect)")
                        .shownBy("POWER-FLICKER"),
                Mutant.of("a-word-behind-a-sign", "0081")
                        .core("OperatorMethod.java", "!work.wasSeen", "s.detector.isSuspected(work.suspect)")
                        .shownBy("WORD-FLICKER"));
    }

    private static List<Mutant> ofTheQuestion() {
        return List.of(
                Mutant.of("lent-without-a-read", "I5")
                        .core(
                                "SshForPeers.java",
                                "s.replica.read(new FenceRequest.ShellRead(asked.claim().suspect(), request.id),"
                                        + " nowNs);",
                                "recordRead(new FenceRequest.ShellRead(asked.claim().suspect(), request.id), nowNs,"
                                        + " out);")
                        .shownBy("SIBLING-SPENT"),
                Mutant.of("lent-to-who-was-succeeded", "8")
                        .core(
                                "SshForPeers.java",
                                "refusal(asked, nowNs).or(() -> spent(asked));",
                                "refusal(asked, nowNs);")
                        .shownBy("SIBLING-TAKEN"),
                Mutant.of("lent-for-an-old-question", "I5")
                        .core("SshForPeers.java", "if (!isFresh(asked, nowNs)) {", "if (nowNs < 0) {")
                        .shownBy("SIBLING-LATE"),
                Mutant.of("lent-for-longer-than-waited-for", "I5")
                        .core(
                                "SshForPeers.java",
                                "asked.waitNs() - s.config.ladder().shellTimeout().toNanos()",
                                "asked.waitNs()")
                        .shownBy("SIBLING-SLOW"),
                Mutant.of("lent-by-who-sees", "I5")
                        .core("SshForPeers.java", "if (!s.detector.isSuspected(suspect)) {", "if (nowNs < 0) {")
                        .shownBy("SIBLING-SEES"),
                Mutant.of("a-shell-a-question", "4")
                        .core("SshForPeers.java", "(known != null && known.isUnderWay()) || ownAttempt", "nowNs < 0")
                        .shownBy("SIBLING-TWICE"),
                Mutant.of("withdraws-under-a-lent-shell", "8")
                        .core("SshMethod.java", "return running || round.mayRun(nowNs);", "return running;")
                        .shownBy("SIBLING-BACK"),
                Mutant.of("forgets-what-its-last-process-sent", "I5")
                        .core(
                                "SshForPeers.java",
                                "} else if (isOfAnEarlierProcess(asked, nowNs)) {",
                                "} else if (nowNs < 0) {")
                        .shownBy("SIBLING-RESTART"),
                Mutant.of("a-lent-shell-keeps-every-claim", "I5")
                        .core("Ladder.java", "sshForPeers.isRunningFor(work);", "sshForPeers.isRunning(work.suspect);")
                        .shownBy("SIBLING-OVER"),
                Mutant.of("vetted-come-last", "B1")
                        .core("VettedSiblings.java", "vetted.indexOf(peer) : vetted.size()", "1 : 0")
                        .shownBy("SIBLING-VETTED"),
                Mutant.of("late-shells-are-not-told", "I5")
                        .core("LeaseExpiry.java", "out.command(new LocalCommand.StoreSpent(below));", "")
                        .shownBy("SIBLING-HELPER"),
                Mutant.of("late-shells-strike", "I5")
                        .model("SimSsh.java", "if (token.value() < target.tmpfs.spentBelow) {", "if (token == null) {")
                        .shownBy("SIBLING-HELPER"));
    }
}
