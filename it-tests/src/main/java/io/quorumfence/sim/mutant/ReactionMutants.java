package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** What keeps a host from acting again and again, and from promising what it would not do. */
final class ReactionMutants {
    private ReactionMutants() {}

    static List<Mutant> all() {
        return Stream.concat(cooldown().stream(), disabling().stream()).toList();
    }

    private static List<Mutant> disabling() {
        String planner = "coordinator/src/main/java/io/quorumfence/coordinator/recovery/core/";
        return List.of(
                Mutant.of("disabled-keeps-its-claim", "32")
                        .core("Declaration.java", "known.witnesses.abstains(work.suspect) &&", "nowNs == 0 &&")
                        .shownBy("disable-amid-failover"),
                Mutant.of("disabled-ignores-the-operator", "32")
                        .core("Witnesses.java", "isShadow() && !confirmations.has(suspect)", "isShadow()")
                        .shownBy("disable-and-confirm"),
                Mutant.of("disabled-promises-unasked", "32")
                        .core("Witness.java", "abstains.test(wanted.suspect())", "false")
                        .shownBy("disable-missed-by-claimer"),
                Mutant.of("watchdog-never-idles", "32")
                        .core("CoreView.java", "return own.isShadow() &&", "return false &&")
                        .shownBy("disable-stall"),
                Mutant.of("disabled-needs-peers", "32")
                        .core("ArmingRules.java", "s.context.isDisabled() ||", "")
                        .shownBy("disable-last-of-two"),
                Mutant.of("disabled-until-reboot", "32")
                        .core("SelfFencePolicy.java", "context.disable(memory.switchOrNone().disabled());", "")
                        .shownBy("disable-outlasts-reboot"),
                Mutant.of("older-switch-counts", "32")
                        .core("SelfFencePolicy.java", "order.replaces(storing.switchOrNone())", "true")
                        .shownBy("disable-outlasts-reboot"),
                Mutant.of("disabled-plans-restarts", "32")
                        .and(new Mutant.Edit(planner, "Precedence.java", "pass.facts.disabled()", "false"))
                        .shownBy("disable-amid-failover"),
                Mutant.of("disabled-starts-nothing", "32")
                        .and(new Mutant.Edit(
                                "host-agent/src/main/java/io/quorumfence/agent/vm/core/",
                                "VmStarter.java",
                                "!intents.starts(order.vm(), agenda.nowNs)",
                                "true"))
                        .shownBy("disable-and-confirm"),
                Mutant.of("disabled-migrates-on", "32")
                        .and(new Mutant.Edit(
                                "host-agent/src/main/java/io/quorumfence/agent/vm/core/",
                                "Agenda.java",
                                "cell().disabled()",
                                "false"))
                        .shownBy("disable-amid-drain"));
    }

    private static List<Mutant> cooldown() {
        return List.of(
                Mutant.of("acts-in-its-cooldown", "0006")
                        .core("SelfFencePolicy.java", "cooling = nowNs < cooldownUntilNs;", "")
                        .core("SelfFencePolicy.java", "cooling = facts.processStartNs() < cooldownUntilNs;", "")
                        .shownBy("LOOP"),
                Mutant.of("promises-before-it-is-kept", "0006")
                        .core(
                                "ArmingRules.java",
                                "if (needed && s.leaseLives(nowNs) && s.policy.mayPromise(nowNs, out)) {",
                                "if (needed) {")
                        .shownBy("UNKEPT"),
                Mutant.of("another-boots-arming-forgotten", "0006")
                        .core(
                                "SelfFencePolicy.java",
                                "(!sameBoot && found.mayHaveActed())",
                                "(!sameBoot && cooldown < 0)")
                        .shownBy("FORGOTTEN"),
                Mutant.of("switched-off-is-free", "4")
                        .core(
                                "Expiry.java",
                                "return s.arming.bounded() || (s.policy.inForce()",
                                "return s.policy.canArm() && (s.policy.inForce()")
                        .core("Rounds.java", "s.arming.bounded() ? endNs", "s.policy.canArm() ? endNs")
                        .shownBy("TOOLATE"),
                Mutant.of("restarts-again-and-again", "0006")
                        .core(
                                "SelfFencePolicy.java",
                                "sameBoot && found.actedNs() != 0",
                                "sameBoot && found.actedNs() < 0")
                        .shownBy("RESTART"),
                Mutant.of("shadow-acts", "0006")
                        .core("Witnesses.java", "s.context.isShadow() && !confirmations.has(suspect)", "false")
                        .shownBy("SHADOW"));
    }
}
