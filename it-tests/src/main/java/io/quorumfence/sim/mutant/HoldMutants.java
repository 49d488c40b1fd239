package io.quorumfence.sim.mutant;

import java.util.List;

/** The guards of a hold. */
final class HoldMutants {
    private HoldMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("hold-before-it-is-stored", "24")
                        .core("lease/Hold.java", "s.workers.carryTerms(termsVersion)", "true")
                        .shownBy("hold-unpublished"),
                Mutant.of("hold-not-published", "24")
                        .core("PublishedTerms.java", "s.hold.leftNs(nowNs)", "0")
                        .shownBy("hold-missed-release"),
                Mutant.of("release-only-published", "24")
                        .core("lease/Hold.java", "endNs = Math.min(endNs, wantedNs);", "")
                        .shownBy("hold-released"),
                Mutant.of("old-hold-counts", "24")
                        .shared("model/Terms.java", "other.isOnHold() ?", "false ?")
                        .shownBy("hold-released"),
                Mutant.of("stand-in-hides-the-hold", "24")
                        .inC("stand_in_core.c", ".left_ns = left_ns", ".left_ns = 0")
                        .shownBy("hold-stand-in"),
                Mutant.of("successor-hides-the-hold", "24")
                        .core("lease/Hold.java", "publishedEndNs = s.facts.leaseEndNs();", "")
                        .shownBy("hold-restart"),
                Mutant.of("successor-drops-the-hold", "24")
                        .core("Resume.java", "s.hold.inherit(s);", "")
                        .shownBy("hold-restart"),
                Mutant.of("joins-without-the-hold", "24")
                        .core("lease/Hold.java", "followsUntilNs = nowNs + s.selfNs();", "")
                        .shownBy("hold-reboot"),
                Mutant.of("old-hold-of-a-promise-counts", "24")
                        .core("SuspectLeases.java", "ShownTerms.of(shown, promise.terms())", "promise.terms()")
                        .shownBy("hold-old-promise"),
                Mutant.of("release-stops-vms", "24")
                        .core("lease/Hold.java", "&& !s.renews(nowNs)", "&& false")
                        .shownBy("hold-early-release"),
                Mutant.of("fences-a-host-on-hold", "24")
                        .core("SuspectLeases.java", "(onHold &&", "(false &&")
                        .shownBy("hold-missed-release"));
    }
}
