package io.quorumfence.sim.mutant;

import java.util.List;

/** What an agent that ends in order tells its siblings, and what its successor may make of it. */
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
                leavesUnannounced(),
                usesMoreUnheard(),
                usesMoreUntold(),
                heirKeepsMore(),
                keepsItsClaims(),
                beginsItsClaimsAnew(),
                unlistedIsEmpty(),
                heirBeginsUnarmed());
    }

    private static Mutant leavesUnannounced() {
        return Mutant.of("leaves-unannounced", "16")
                .core("ArmingRules.java", "s.arming.leaving = true;", "")
                .core("ArmingRules.java", "s.arming.longerTold = s.local.isJoined() && isNeeded(s, demand);", "")
                .shownBy("UPGRADE");
    }

    private static Mutant usesMoreUnheard() {
        return Mutant.of("longer-lease-unheard", "4")
                .core("ArmingRules.java", "s.local.isJoined() && onStorages(s) && onNetwork(s);", "s.local.isJoined();")
                .shownBy("UPGRADECUT");
    }

    private static Mutant usesMoreUntold() {
        return Mutant.of("longer-lease-untold", "4")
                .core(
                        "PublishedTerms.java",
                        "return s.arming.longerTold ? s.timing.restartNs() : s.timing.selfNs();",
                        "return s.timing.selfNs();")
                .shownBy("UPGRADEDIES");
    }

    private static Mutant heirKeepsMore() {
        return Mutant.of("heir-keeps-the-longer-lease", "4")
                .core(
                        "Resume.java",
                        "Math.min(s.renewals.floorNs, s.facts.leaseEndNs() - s.selfNs());",
                        "s.facts.leaseEndNs() - s.selfNs();")
                .shownBy("UPGRADEHEIR");
    }

    private static Mutant keepsItsClaims() {
        return Mutant.of("patience-with-a-claimer", "16")
                .core(
                        "Declaration.java",
                        "Math.min(s.detector.suspectNs(claim.claimer()), s.timing.selfNs());",
                        "s.detector.suspectNs(claim.claimer());")
                .shownBy("UPGRADECLAIMER");
    }

    private static Mutant beginsItsClaimsAnew() {
        return Mutant.of("begins-its-claims-anew", "0110")
                .core(
                        "Withdrawal.java",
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
