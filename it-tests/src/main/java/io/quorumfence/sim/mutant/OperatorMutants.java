package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps an operator's word from reaching further than he meant it. */
final class OperatorMutants {
    private OperatorMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("word-of-another-life", "0050")
                        .core(
                                "Confirmations.java",
                                "if (!entry.incarnation().equals(asked.life())) {",
                                "if (asked.life().counter() < 0) {")
                        .coveredBecause("a word is only used for its own life")
                        .core("Confirmations.java", ".filter(given -> given.incarnation().equals(incarnation))", "")
                        .core(
                                "Confirmations.java",
                                "if (entry == null || !entry.incarnation().equals(given.incarnation())) {",
                                "if (entry == null) {")
                        .shownBy("WORDLIFE"),
                Mutant.of("a-peers-sight-leaves-the-word", "0050")
                        .core(
                                "Declaration.java",
                                "known.confirmations.drop(work.suspect, CellRefusal.HOST_SEEN.code(), why, out);",
                                "")
                        .shownBy("WORDPEER"),
                Mutant.of("a-word-needs-forgotten-counts", "0050")
                        .core("OperatorMethod.java", "promises.mayBeBlocked(true)", "promises.isBlocked()")
                        .shownBy("WORDFORGOTTEN"),
                Mutant.of("an-act-needs-forgotten-counts", "15")
                        .core(
                                "Declaration.java",
                                "promises.mayBeBlocked(ladder.isConfirmedDead())",
                                "promises.isBlocked()")
                        .shownBy("WORDFORGOTTEN"),
                Mutant.of("word-before-the-last-write-lands", "0050")
                        .core(
                                "OperatorMethod.java",
                                "boolean landed = nowNs - confirmation.sinceNs() > s.timing.flightNs();",
                                "boolean landed = true;")
                        .shownBy("WORDSOON"),
                Mutant.of("word-against-the-shell", "0050")
                        .core("OperatorMethod.java", "if (ssh.foundAlive()) {", "if (nowNs < 0) {")
                        .shownBy("WORDSHELL"),
                Mutant.of("word-passes-the-storm-unasked", "I6")
                        .core("StormLimit.java", ".filter(Confirmation::overridesStorm)", "")
                        .shownBy("WORDSTORM"));
    }
}
