package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps an operator's word from reaching further than he meant it. */
final class OperatorMutants {
    private OperatorMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("word-of-another-life", "0050")
                        .core(
                                "OperatorWord.java",
                                "if (!entry.incarnation().equals(asked.life())) {",
                                "if (asked.life().counter() < 0) {")
                        .coveredBecause("a word is only used for its own life")
                        .core("OperatorWord.java", ".filter(word -> word.life.equals(work.life))", "")
                        .core(
                                "OperatorWord.java",
                                "if (entry == null || !entry.incarnation().equals(word.life)) {",
                                "if (entry == null) {")
                        .shownBy("WORDLIFE"),
                Mutant.of("a-peers-sight-leaves-the-word", "0050")
                        .core(
                                "PromiseCollecting.java",
                                "OperatorWord.drop(",
                                "if (s.works.isEmpty()) OperatorWord.drop(")
                        .shownBy("WORDPEER"),
                Mutant.of("a-word-needs-forgotten-counts", "0050")
                        .core("OperatorWord.java", "TimeProof.mayBeBlocked(", "TimeProof.isBlocked(")
                        .shownBy("WORDFORGOTTEN"),
                Mutant.of("an-act-needs-forgotten-counts", "15")
                        .core("PromiseCollecting.java", "TimeProof.mayBeBlocked(", "TimeProof.isBlocked(")
                        .shownBy("WORDFORGOTTEN"),
                Mutant.of("word-before-the-last-write-lands", "0050")
                        .core(
                                "OperatorWord.java",
                                "boolean landed = nowNs - word.get().sinceNs > s.timing.flightNs();",
                                "boolean landed = true;")
                        .shownBy("WORDSOON"),
                Mutant.of("word-against-the-shell", "0050")
                        .core(
                                "OperatorWord.java",
                                "if (work.sshVerdict == SshVerdict.STILL_ALIVE) {",
                                "if (work.sshVerdict == null && nowNs == 0) {")
                        .shownBy("WORDSHELL"),
                Mutant.of("word-passes-the-storm-unasked", "I6")
                        .core("StormLimit.java", " && word.overridesStorm()", "")
                        .shownBy("WORDSTORM"));
    }
}
