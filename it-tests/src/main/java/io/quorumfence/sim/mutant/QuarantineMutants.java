package io.quorumfence.sim.mutant;

import java.util.List;

/** What makes a fenced host wait for its release, and no other one. */
final class QuarantineMutants {
    private QuarantineMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("fence-forgotten-at-the-join", "0050")
                        .core("Quarantine.java", "boolean endedAtJoin = ", "boolean endedAtJoin = false && ")
                        .shownBy("UNRELEASED"),
                Mutant.of("only-one-agent-ends-at-a-join", "0050")
                        .core("Quarantine.java", "? facts.latchedCounter() :", "? newest - 1 :")
                        .core("Quarantine.java", "formerCounter > 0", "facts.latchedCounter() > 0")
                        .shownBy("UNRELEASED3"),
                Mutant.of("waits-for-an-old-reason", "0050")
                        .core(
                                "Quarantine.java",
                                "endedAtJoin = local.phase() != HostPhase.LATCHED",
                                "endedAtJoin = true")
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
                                "        quarantine.joined(record, out); // first:",
                                "        out.command(new LocalCommand.StoreIncarnation(incarnation, true));\n"
                                        + "        quarantine.joined(record, out); // first:")
                        .shownBy("UNRELEASED2"),
                Mutant.of("quarantine-waits-for-the-journal", "0050")
                        .core("Quarantine.java", "LocalCommand.StoreBarrier.atOnce(", "new LocalCommand.StoreBarrier(")
                        .shownBy("UNRELEASED-JOURNAL"),
                Mutant.of("barrier-comes-back-after-its-release", "0050")
                        .core("Absences.java", "if (!stored.vm().equals(Quarantine.ANY)) {", "if (stored.ok()) {")
                        .shownBy("RELEASEDSOON"));
    }
}
