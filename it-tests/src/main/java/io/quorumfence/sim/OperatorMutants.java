package io.quorumfence.sim;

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
                                "OperatorWord.drop(s, work.suspect, \"host-seen\"",
                                "if (s.works.isEmpty()) OperatorWord.drop(s, work.suspect, \"host-seen\"")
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
                        .core("Declaration.java", ".filter(OperatorWord::overridesStorm).isPresent()", ".isPresent()")
                        .shownBy("WORDSTORM"),
                Mutant.of("fence-forgotten-at-the-join", "0050")
                        .core("Quarantine.java", "boolean endedAtJoin = ", "boolean endedAtJoin = false && ")
                        .shownBy("UNRELEASED"),
                Mutant.of("only-one-agent-ends-at-a-join", "0050")
                        .core("Quarantine.java", "? s.facts.latchedCounter() :", "? newest - 1 :")
                        .core("Quarantine.java", "s.formerCounter > 0", "s.facts.latchedCounter() > 0")
                        .shownBy("UNRELEASED3"),
                Mutant.of("waits-for-an-old-reason", "0050")
                        .core("Quarantine.java", "endedAtJoin = s.phase != HostPhase.LATCHED", "endedAtJoin = true")
                        .shownBy("RELEASEWHY"),
                Mutant.of("own-word-bars-before-the-join", "0202")
                        .core("Quarantine.java", ".filter(claim -> !claim.isOwnWord())", "")
                        .shownBy("DOWNBACK"),
                Mutant.of("own-word-bars-after-the-join", "0202")
                        .core("Quarantine.java", "&& !claim.isOwnWord()", "")
                        .shownBy("DOWNBACK"),
                Mutant.of("joined-before-it-is-barred", "0050")
                        .core(
                                "Joining.java",
                                "        Quarantine.joined(s, record, out); // first:",
                                "        out.command(new LocalCommand.StoreIncarnation(life, true));\n"
                                        + "        Quarantine.joined(s, record, out); // first:")
                        .shownBy("UNRELEASED2"),
                Mutant.of("barrier-comes-back-after-its-release", "0050")
                        .core("PermitDesk.java", "if (!stored.vm().equals(Quarantine.ANY)) {", "if (stored.ok()) {")
                        .shownBy("RELEASEDSOON"));
    }
}
