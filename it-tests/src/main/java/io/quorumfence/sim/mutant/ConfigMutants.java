package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps an agent that is restarted, reconfigured or cut off from standing in the way of others, or of itself. */
final class ConfigMutants {
    private ConfigMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("new-deadlines-at-once", "4")
                        .model(
                                "SimHost.java",
                                "configured.under(promised.deadlines(),",
                                "configured.under(configured.deadlines(),")
                        .shownBy("H4b"),
                Mutant.of("new-action-at-once", "4")
                        .model(
                                "SimHost.java",
                                "promised.action(), promised.watchdog())",
                                "configured.action(), promised.watchdog())")
                        .coveredBecause("the next process finds an expiry, and lifts it only when both majorities know")
                        .core(
                                "ArmingRules.java",
                                "onStorages(s) && (onNetwork(s) || needsNoPeers(s, demand)) && !",
                                "!")
                        .shownBy("H4b"),
                Mutant.of("cleared-needs-a-record", "latch")
                        .core(
                                "LeaseExpiry.java",
                                "if (!permits.mayStartUnseen() &&",
                                "if (replica.isRead() && !permits.mayStartUnseen() &&")
                        .coveredBecause(
                                "a host whose watchdog owes it no reset waits for no start that it has not seen")
                        .core(
                                "LeaseExpiry.java",
                                "return (lease.isEndPromised() ||",
                                "return (policy.canArm() || lease.isEndPromised() ||")
                        .shownBy("CLEAREDBLIND"),
                Mutant.of("cleared-is-doubted-again", "expireLease")
                        .core(
                                "Permits.java",
                                "permits.clearedCounter = agent.local.requireIncarnation().counter();\n"
                                        + "        out.command(new LocalCommand.StoreCleared(permits.clearedCounter));",
                                "out.command(new LocalCommand.StoreCleared(agent.local"
                                        + ".requireIncarnation().counter()));")
                        .shownBy("CLEAREDLATER"),
                Mutant.of("shadow-keeps-its-claims", "8")
                        .core("OrphanClaims.java", "seen || shadow || ", "seen || ")
                        .shownBy("SHADOWCLAIM"),
                Mutant.of("orphans-stay-claimed", "8")
                        .core("OrphanClaims.java", "seen && !s.config.reaction().shadow() &&", "false &&")
                        .shownBy("ORPHANED-NO-STORAGE"),
                Mutant.of("unfit-keeps-its-claim", "8")
                        .core("Declaration.java", "return isUnfitForLong(nowNs)", "return s.config.members().isEmpty()")
                        .shownBy("CLAIMERCUT"),
                Mutant.of("useless-heir-keeps-its-claim", "I7")
                        .core("OrphanClaims.java", "|| isUseless(claim, nowNs)", "")
                        .shownBy("CLAIMERHEIR"));
    }
}
