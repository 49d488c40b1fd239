package io.quorumfence.sim.mutant;

import java.util.List;

/** The guards of a cell in which half of the hosts or more have ended. */
final class FewHostsMutants {

    private FewHostsMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("long-lease-not-published", "26")
                        .core("PublishedTerms.java", "s.longLease.lengthNs(s)", "0")
                        .shownBy("alone-cut-off"),
                Mutant.of("long-lease-from-an-old-beat", "26")
                        .core("LongLease.java", "s.renewals.storageNs > sinceNs", "isPublished()")
                        .shownBy("alone-unpublished"),
                Mutant.of("long-lease-outlasts-its-terms", "26")
                        .core("LongLease.java", "cutTo(Timing.NEVER);", "cutTo(endNs(s));")
                        .shownBy("alone-no-more"),
                Mutant.of("successor-drops-the-long-lease", "26")
                        .core("Resume.java", "s.longLease.inherit(s);", "")
                        .shownBy("alone-restart"),
                Mutant.of("long-lease-is-a-hold", "26")
                        .core("lease/Hold.java", "!heard.terms().isAlone()", "true")
                        .coveredBecause("the host ends a hold that it took over when the peer's terms show none")
                        .core("lease/Hold.java", "overstated != null && s.renews(nowNs)", "false")
                        .shownBy("alone-no-more"),
                Mutant.of("long-lease-hides-the-hold", "26")
                        .core("LongLease.java", "&& !besideHold", "")
                        .shownBy("alone-on-hold"),
                Mutant.of("last-host-stays-armed", "26")
                        .core("ArmingRules.java", "s.local.goesDown()", "false")
                        .shownBy("alone-shuts-down"),
                Mutant.of("ended-hosts-stay-counted", "26")
                        .shared("record/EndedIncarnations.java", "gone.addAll(ended);", "")
                        .shownBy("half-dies"),
                Mutant.of("survivor-counts-alone", "26")
                        .shared("record/EndedIncarnations.java", "without >= 2", "without >= 1")
                        .shownBy("half-then-power"),
                Mutant.of("no-withdrawal-without-a-lease", "26")
                        .core("SelfDefence.java", "!s.local.isJoined()", "!s.lease.lives(nowNs)")
                        .shownBy("STRANDED"));
    }
}
