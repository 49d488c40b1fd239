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
                        .core("Ladder.java", "long readNs = work.sshReadNs;", "long readNs = nowNs;")
                        .shownBy("SIBLING-BLIND"),
                Mutant.of("one-read-for-all-shells", "I5")
                        .core("Ladder.java", "work.sshReadNs = Timing.NEVER;", "")
                        .shownBy("SIBLING-BLIND"),
                Mutant.of("time-before-the-first-read", "I2")
                        .core("Ladder.java", "work.sshReading || ", "")
                        .shownBy("DEVICE-HEIR"),
                Mutant.of("a-sign-is-forgotten", "0081")
                        .core("Declaration.java", "work.wasSeen |=", "work.wasSeen =")
                        .shownBy("SIBLING-FLICKER"),
                Mutant.of("an-off-behind-a-sign", "0081")
                        .core("PowerRung.java", "work.wasSeen", "!s.detector.isSuspected(work.suspect)")
                        .shownBy("POWER-FLICKER"),
                Mutant.of("a-word-behind-a-sign", "0081")
                        .core("OperatorWord.java", "!work.wasSeen", "s.detector.isSuspected(work.suspect)")
                        .shownBy("WORD-FLICKER"));
    }

    private static List<Mutant> ofTheQuestion() {
        return List.of(
                Mutant.of("lent-without-a-read", "I5")
                        .core(
                                "LentShells.java",
                                "s.replica.read(new FenceRequest.ShellRead(asked.claim().suspect(), shell.id), nowNs);",
                                "fresh(s, new FenceRequest.ShellRead(asked.claim().suspect(), shell.id), nowNs, out);")
                        .shownBy("SIBLING-SPENT"),
                Mutant.of("lent-to-who-was-succeeded", "8")
                        .core(
                                "LentShells.java",
                                "refusal(s, asked, nowNs).or(() -> spent(s, asked));",
                                "refusal(s, asked, nowNs);")
                        .shownBy("SIBLING-TAKEN"),
                Mutant.of("lent-for-an-old-question", "I5")
                        .core("LentShells.java", "if (!isFresh(s, asked, nowNs)) {", "if (nowNs < 0) {")
                        .shownBy("SIBLING-LATE"),
                Mutant.of("lent-for-longer-than-waited-for", "I5")
                        .core(
                                "LentShells.java",
                                "asked.waitNs() - s.config.ladder().shellTimeout().toNanos()",
                                "asked.waitNs()")
                        .shownBy("SIBLING-SLOW"),
                Mutant.of("lent-by-who-sees", "I5")
                        .core("LentShells.java", "if (!s.detector.isSuspected(suspect)) {", "if (nowNs < 0) {")
                        .shownBy("SIBLING-SEES"),
                Mutant.of("a-shell-a-question", "4")
                        .core(
                                "LentShells.java",
                                "known != null && known.isUnderWay() || ownShell(s, suspect, nowNs)",
                                "nowNs < 0")
                        .shownBy("SIBLING-TWICE"),
                Mutant.of("withdraws-under-a-lent-shell", "8")
                        .core("FenceWork.java", "return sshRunning || round.mayRun(nowNs);", "return sshRunning;")
                        .shownBy("SIBLING-BACK"),
                Mutant.of("forgets-what-its-last-process-sent", "I5")
                        .core(
                                "LentShells.java",
                                "} else if (isOfAnEarlierProcess(s, asked, nowNs)) {",
                                "} else if (nowNs < 0) {")
                        .shownBy("SIBLING-RESTART"),
                Mutant.of("a-lent-shell-keeps-every-claim", "I5")
                        .core("Declaration.java", "LentShells.isOutFor(s, work);", "LentShells.isOut(s, work.suspect);")
                        .shownBy("SIBLING-OVER"),
                Mutant.of("vetted-come-last", "B1")
                        .core("NextSibling.java", "vetted.indexOf(peer.host()) : vetted.size()", "1 : 0")
                        .shownBy("SIBLING-VETTED"),
                Mutant.of("late-shells-are-not-told", "I5")
                        .core("Latch.java", "out.command(new LocalCommand.StoreSpent(below));", "")
                        .shownBy("SIBLING-HELPER"),
                Mutant.of("late-shells-strike", "I5")
                        .model("SimSsh.java", "if (token.value() < target.tmpfs.spentBelow) {", "if (token == null) {")
                        .shownBy("SIBLING-HELPER"));
    }
}
