package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.message.Phrases;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.receiver.ReceiverSection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Names the changes that would protect VMs less, so that {@code qf cell apply} asks the operator first. Pure. */
final class LostProtection {
    /** Something that a file gives, and what follows once it does not. */
    private record Rule(Predicate<Settings> given, String loss) {}

    private static final List<Rule> AGENT = List.of(
            new Rule(is("mode", "shadow").negate(), "in shadow mode no host is fenced, so failover is off"),
            new Rule(is("hook.mode", "enforce"), "libvirt no longer refuses to start a VM that runs elsewhere"),
            new Rule(
                    is("watchdog.kind", "none")
                            .or(is("selfFence.reaction", "off", "no"))
                            .or(is("selfFence.action", "none", "log-only", "restart-agent"))
                            .negate(),
                    "a failed host no longer fences itself, so its VMs may stay down until you confirm it dead"),
            new Rule(has("watchdog.accept").negate(), "softdog may fail to reset a host, and a VM may then run twice"),
            new Rule(is("selfFence.standIn", "off", "no").negate(), "a host loses its VMs when its agent stops"),
            new Rule(is("selfFence.scope", "lost-storage"), "a VM whose disk fails no longer moves to another host"),
            new Rule(has("cephBlocklist"), "Ceph no longer blocks the writes of a fenced host"),
            new Rule(has("health.command"), "your health check no longer runs"),
            new Rule(has("alerts.webhook"), "alerts no longer go to the webhook"),
            new Rule(has("alerts.command"), "alerts no longer go to your command"));

    private static final List<Rule> COORDINATOR = List.of(
            new Rule(is("recovery.mode", "restart"), "the VMs of a failed host no longer restart by themselves"),
            new Rule(has(ReceiverSection.KEY), "no receiver is told when a host fails or a VM stays down"),
            new Rule(
                    has("cloudstack").and(is("cloudstack.dryRun", "on", "yes").negate()),
                    "CloudStack is no longer told of a dead host, so its VMs may stay down"));

    private static final List<Rule> MIGRATION = List.of(
            new Rule(
                    is("recovery.migrationTransport", "tcp").negate(),
                    "live migration no longer encrypts guest memory"),
            new Rule(is("recovery.migrateAtShutdown", "on", "yes"), "a reboot shuts the VMs of its host down"));

    private LostProtection() {}

    static void ofAgent(SurveyedHost host, Settings after, Plan plan) {
        compare(AGENT.stream(), host, host.agent(), after, plan);
        Stream<Rule> power = after.list("members").stream()
                .filter(member -> !SurveyedCell.isRemoved(member))
                .map(SurveyedCell::nameOf)
                .map(name -> new Rule(
                        agent -> agent.list("power.hosts").stream()
                                .map(SurveyedCell::nameOf)
                                .anyMatch(name::equals),
                        name + " is no longer powered off when it fails"));
        compare(power, host, host.agent(), after, plan);
    }

    /** Both have the keys of the cell's entry at the top. */
    static void ofCoordinator(SurveyedHost host, Settings before, Settings after, Plan plan) {
        compare(COORDINATOR.stream(), host, before, after, plan);
        if (is("recovery.mode", "restart", "manual").test(after)) {
            compare(MIGRATION.stream(), host, before, after, plan);
        }
    }

    static void ofStorages(SurveyedCell state, Plan plan) {
        int before = spare(state.reference().agent().list("storages").size());
        int after = spare(state.file().storages().size());
        if (after < before) {
            plan.loses(
                    state.file().cell().value(),
                    "failover stops after the loss of " + Phrases.count(after + 1, "storage") + " instead of "
                            + (before + 1));
        }
    }

    static void ofMembers(SurveyedCell state, Plan plan) {
        state.leaving().stream()
                .filter(host -> Reachability.incarnation(state, host) == AgentView.MachineState.LIVING)
                .forEach(host -> plan.loses(host.name(), "a removed host takes over no VMs, and does not vote"));
    }

    private static int spare(int storages) {
        return storages - Quorum.majority(storages);
    }

    private static void compare(Stream<Rule> rules, SurveyedHost host, Settings before, Settings after, Plan plan) {
        rules.filter(rule -> rule.given.test(before) && !rule.given.test(after))
                .forEach(rule -> plan.loses(host.name(), rule.loss));
    }

    private static Predicate<Settings> has(String key) {
        return file -> file.get(key).isPresent();
    }

    private static Predicate<Settings> is(String key, String... words) {
        return file -> Stream.of(words).anyMatch(file.text(key).replace('_', '-')::equalsIgnoreCase);
    }
}
