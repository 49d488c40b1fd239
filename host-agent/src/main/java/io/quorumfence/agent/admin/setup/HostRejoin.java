package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.Member;
import io.quorumfence.config.SshTarget;
import io.quorumfence.model.HostId;
import io.quorumfence.yaml.YamlEdit;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The plan that gives a reinstalled host its keys and a sibling's configuration, and pins its new ssh host key. */
public record HostRejoin(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {

    /** @param replaceAuthority first give the other hosts a new authority, unless the key directory has theirs */
    public void run(CellFile.Host host, boolean replaceAuthority) throws IOException {
        PlanRunner runner = new PlanRunner(cell, keys, shell, steps);
        SurveyedCell state = runner.survey();
        boolean lost = !state.keys().signsFor(state.reference()) || !Files.exists(keys.shared("ca.key"));
        if ((replaceAuthority && lost) || new AuthoritySteps(state).isUnfinished()) {
            Plan first = checked(state, host);
            new AuthoritySteps(state).plan(first);
            Optional<SurveyedCell> next = runner.runFirst(first, state);
            if (next.isEmpty()) {
                return;
            }
            state = next.get();
        } else if (replaceAuthority) {
            steps.say("The authority stays, because its key is in " + keys.directory() + ".");
        }
        runner.runLast(plan(state, host), state);
        state.hosts().forEach(SurveyedHost::requireReachable);
        steps.finish("Host " + host.id() + " is back in the cell. Check it with qf doctor.");
    }

    private SurveyedHost stateOf(CellFile.Host host, SurveyedCell state) {
        return state.hosts().get(cell.hosts().indexOf(host));
    }

    /** Further blank members are left out, so that several can rejoin in turn. */
    private Plan checked(SurveyedCell state, CellFile.Host host) {
        SurveyedHost own = stateOf(host, state);
        own.requireReachable();
        state.unreachable().stream()
                .filter(other -> Reachability.incarnation(state, other) == AgentView.MachineState.LIVING)
                .forEach(SurveyedHost::requireReachable);
        Plan plan = new Plan();
        Reachability.check(
                state,
                Stream.concat(state.staying().stream(), state.unreachable().stream())
                        .toList(),
                plan);
        new CellFileSteps(state)
                .whyOutdated()
                .ifPresent(why -> plan.refuse(why + ". Repeat this on a host, without a file"));
        if (state.isNewcomer(own)) {
            plan.refuse(own.name() + " is not a member; add it with qf cell apply");
        }
        if (!own.survey().isConfigured()) {
            // A new boot under this name is proof that the old one has ended, so the old one must not be beating.
            plan.check(tools ->
                    tools.run(state.reference(), "qf-agent cell require-silent " + Scripts.quoted(own.name())));
        }
        return plan;
    }

    private Plan plan(SurveyedCell state, CellFile.Host host) {
        Plan plan = checked(state, host);
        SurveyedHost own = stateOf(host, state);
        CoordinatorSteps coordinators = new CoordinatorSteps(state);
        MemberSteps.checkNewcomer(state, own, coordinators.present(), plan);
        if (!plan.refusals().isEmpty()) {
            return plan;
        }
        List<SurveyedHost> members =
                state.hosts().stream().filter(one -> !state.isNewcomer(one)).toList();
        new MigrationSteps(cell, members, coordinators.presentRecovery(), false).plan(plan);
        // The host first: the cell is whole again before any sibling's agent restarts.
        List<SurveyedHost> hosts = Stream.concat(Stream.of(own), state.staying().stream())
                .distinct()
                .toList();
        EtcdSteps etcd = new EtcdSteps(state);
        etcd.certify(List.of(own), plan);
        etcd.grow(hosts, List.of(), plan);
        for (SurveyedHost one : hosts) {
            if (one.survey().isConfigured()) {
                AgentSteps.amend(
                        state,
                        one,
                        "pin the ssh host key of " + own.name(),
                        config -> withHostKey(config, own.survey()),
                        plan);
            } else {
                install(state, own, plan);
            }
        }
        new ReceiverSteps(state, Map.of(), coordinators.present()).complete(plan);
        coordinators.complete(hosts, coordinators.present(), false, plan);
        new KnownHostsSteps(state.hosts()).plan(plan);
        return plan;
    }

    private void install(SurveyedCell state, SurveyedHost own, Plan plan) {
        SurveyedHost sibling = state.reference();
        String copy = YamlEdit.set(
                withHostKey(sibling.text("agent.yaml"), own.survey()), List.of("host"), "'" + own.name() + "'");
        String config = withOwnSettings(state.file(), copy, sibling.host(), own.host());
        plan.step(
                "copy its keys, the cell file and the agent.yaml of " + sibling.name() + " to " + own.name(), tools -> {
                    tools.agent(own).keep(new CellFileSteps(state).newest());
                    tools.agent(own).install(keys, config, sibling.host());
                });
        plan.step(
                "start the agent on " + own.name(),
                tools -> steps.say(tools.agent(own).restart()));
    }

    /** Exchanges what the cell file sets for the sibling alone, such as its watchdog, for the host's own values. */
    private static String withOwnSettings(CellFile file, String config, CellFile.Host sibling, CellFile.Host host) {
        List<Settings.Difference> differences = file.agentOf(sibling).differences(file.agentOf(host));
        if (differences.isEmpty()) {
            return config;
        }
        Settings next = Settings.parse(config).orElseThrow();
        Settings own = new GeneratedFiles(file)
                .agentSettings(host, List.of(), true)
                .with("hook.mode", AgentSteps.usualHookMode(next))
                .under(file.agentOf(host).tree());
        for (Settings.Difference difference : differences) {
            next = next.taking(difference.key().replaceFirst("\\[.*", ""), own);
        }
        // Whether VMs may move off lost disks depends on the other settings.
        if (own.get("selfFence.scope").isEmpty()) {
            next = next.with("selfFence.scope", null);
        }
        return GeneratedFiles.dump("agent", next.tree());
    }

    static String withHostKey(String config, HostSurvey survey) {
        HostId id = survey.host().id();
        List<Member> members =
                GeneratedFiles.parse("a peer's agent.yaml", config).cell().members();
        Member member = members.stream()
                .filter(one -> one.host().equals(id) && !one.removed())
                .findFirst()
                .orElseThrow(() -> new StartException(id + " is not a member; add it with qf cell apply"));
        if (!Set.copyOf(member.addresses().values())
                .equals(Set.copyOf(survey.host().addresses().values()))) {
            throw new StartException(
                    "the cell knows " + id + " at " + member.addresses() + "; give it these addresses");
        }
        String old = member.ssh().map(SshTarget::hostKey).orElse(survey.hostKey());
        if (old.startsWith(survey.hostKey())) {
            return config;
        }
        long sharing = members.stream()
                .flatMap(one -> one.ssh().stream())
                .filter(ssh -> ssh.hostKey().contains(old))
                .count();
        if (sharing > 1 || !config.contains(old)) {
            throw new StartException("the old host key of " + id
                    + " is shared with another host, or spans lines. Set its ssh.hostKey to '" + survey.hostKey()
                    + "' in every agent.yaml, and repeat this command");
        }
        return config.replace(old, survey.hostKey());
    }
}
