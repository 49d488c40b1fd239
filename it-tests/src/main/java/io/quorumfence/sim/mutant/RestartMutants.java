package io.quorumfence.sim.mutant;

import java.util.List;

/** What a restarted agent may make of what its predecessor left. */
final class RestartMutants {
    private RestartMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("owes-what-no-keeper-holds", "4")
                        .core("Expiry.java", "s.renewals.floorNs = nowNs;", "")
                        .shownBy("FIRSTSTEP"),
                Mutant.of("a-late-first-step-revives", "I3")
                        .core("Expiry.java", "hasNotBegun(s)", "s.renewals.toldExpiryNs == Timing.NEVER")
                        .shownBy("FIRSTSTEP-ARMED"),
                heirKeepsMore(),
                beginsItsClaimsAnew(),
                unlistedIsEmpty(),
                heirBeginsUnarmed());
    }

    private static Mutant heirKeepsMore() {
        return Mutant.of("heir-keeps-the-longer-lease", "4")
                .core(
                        "Resume.java",
                        "Math.min(s.renewals.floorNs, s.facts.leaseEndNs() - s.selfNs());",
                        "s.facts.leaseEndNs() - s.selfNs();")
                .shownBy("UPGRADEHEIR");
    }

    private static Mutant beginsItsClaimsAnew() {
        return Mutant.of("begins-its-claims-anew", "0110")
                .core(
                        "OrphanClaims.java",
                        "s.facts.record().filter(left -> !shadow)",
                        "s.facts.record().filter(left -> false)")
                .shownBy("CLAIMERLOOPS");
    }

    private static Mutant unlistedIsEmpty() {
        return Mutant.of("what-is-not-listed-is-not-there", "12")
                .core(
                        "ArmingRules.java",
                        "boolean unknown = !s.inventory.isComplete() && s.arming.bounded();",
                        "boolean unknown = false;")
                .shownBy("UNLISTED");
    }

    private static Mutant heirBeginsUnarmed() {
        return Mutant.of("heir-begins-unarmed", "12")
                .core("Resume.java", "armed ? Arming.State.ARMING : Arming.State.UNARMED;", "Arming.State.UNARMED;")
                .shownBy("UNLISTED");
    }
}
