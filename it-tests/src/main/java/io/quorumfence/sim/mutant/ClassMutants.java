package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps a VM that its host leaves alone from starting anywhere else (decision 0042). */
final class ClassMutants {
    private ClassMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("permit-for-an-ignored-vm", "0042")
                        .shared(
                                "record/PermitRules.java",
                                "ExemptionRules.unprotected(wish.vm(), record)",
                                "Optional.<Rejected>empty()")
                        .shownBy("CLASS"),
                Mutant.of("protected-before-all-have-heard", "0042")
                        .shared(
                                "record/ExemptionRules.java",
                                ".filter(host -> !isDone(entry, host, record))",
                                ".filter(host -> host.gone() && !isDone(entry, host, record))")
                        .shownBy("CLASSLATE"),
                Mutant.of("heard-before-it-is-kept", "0042")
                        .core(
                                "VmClasses.java",
                                "boolean kept = replica.storedVersion() >= record.version();",
                                "boolean kept = true;")
                        .shownBy("CLASSUNKEPT"),
                Mutant.of("heard-by-a-latched-life", "0042")
                        .core(
                                "VmClasses.java",
                                "if (!kept || !replica.isRead() || !lease.lives(nowNs)) {",
                                "if (!kept || !replica.isRead() || local.incarnation() == null) {")
                        .coveredBecause("by then a claim stands on that life")
                        .shared("record/ExemptionRules.java", "(!fenced && entry", "(entry")
                        .shownBy("CLASSLATCHED"),
                Mutant.of("ignored-again-as-if-anew", "0042")
                        .shared(
                                "record/ExemptionRules.java",
                                "entry.map(old -> old.again(number, wish.by(), wish.why()))",
                                "entry.map(old -> Exemption.of(wish.vm(), number, wish.by(), wish.why()))")
                        .shownBy("CLASSAGAIN"),
                Mutant.of("a-definition-overrules-an-operator", "0131")
                        .core("DeclaredClasses.java", "before.due() || changed ? change(", "nowNs > 0 ? change(")
                        .core("DeclaredClasses.java", "now.equals(settled) || ", "")
                        .shownBy("CLASSDEFINED"),
                Mutant.of("a-definition-takes-an-operators-entry", "0131")
                        .core(
                                "DeclaredClasses.java",
                                "entry.filter(it -> it.by().equals(BY) && it.why().equals(WHY)).isPresent()",
                                "entry.isPresent()")
                        .shownBy("CLASSKEPT"),
                Mutant.of("ignored-under-an-open-claim", "0042")
                        .shared("record/ExemptionRules.java", "if (claim.isOpen() || isDoubtful", "if (isDoubtful")
                        .shownBy("CLASSOPEN"));
    }
}
