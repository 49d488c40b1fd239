package io.quorumfence.agent.admin.setup;

import io.netty.util.NetUtil;
import io.quorumfence.agent.admin.setup.AgentView.MachineState;
import io.quorumfence.agent.admin.setup.AgentView.Standing;
import io.quorumfence.model.message.Phrases;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Plans the addition and removal of hosts. A host leaves the cell record before any agent.yaml marks it as removed, and
 * enters it only after every running agent lists it. Pure.
 */
record MemberSteps(SurveyedCell state, AgentSteps agents, ApplyOptions options) {
    private static final String CHANGE = "a change of members";

    /** Checks the new hosts, and lets each prove that it sees the cell's storages. */
    void prepareNewcomers(Plan plan) {
        checkAddresses(plan);
        SurveyedHost sibling = state.reference();
        for (SurveyedHost host : state.newcomers()) {
            plan.differs(host.name(), "not in the cell yet");
            requireRecord(plan);
            if (host.isReachable()) {
                checkNewcomer(state, host, new CoordinatorSteps(state).wanted(), plan);
            }
            String config = GeneratedFiles.dump("agent", agents.wanted(host).tree());
            plan.step("copy keys and configuration to " + host.name() + ", and check its storages", tools -> {
                if (host.survey().isConfigured()) {
                    tools.agent(host).retire();
                }
                tools.agent(host).install(tools.keys(), config, sibling.host());
            });
        }
    }

    /** What a new or reinstalled host needs. */
    static void checkNewcomer(SurveyedCell state, SurveyedHost host, List<CellFile.Host> coordinators, Plan plan) {
        CellFile file = state.file().withCoordinators(coordinators);
        host.survey()
                .lacks(file, new GeneratedFiles(file).agentConfig(host.host()))
                .forEach(plan::refuse);
        if (!state.keys().signsFor(state.reference())) {
            plan.refuse("to add " + host.name() + ": " + state.keys().advice());
        } else if (!host.survey().isConfigured()
                && !host.survey().values("mac.key").isEmpty()
                && !state.keys().fits(host)) {
            plan.refuse(host.name() + ": " + GeneratedFiles.ETC + " holds the keys of another cell; empty it");
        }
        if (host.survey().isConfigured() && host.report().isEmpty()) {
            plan.refuse(host.name() + ": its agent.yaml is invalid; qf-agent --check there names the cause");
        }
        if (state.isNewcomer(host)
                && host.survey().has("has", "vms")
                && host.survey().has("has", "incarnation")) {
            plan.refuse(host.name() + " has been in a cell since it booted, so its agent would stop the VMs that run"
                    + " there. Move them away first");
        }
    }

    private void checkAddresses(Plan plan) {
        for (Settings entry : state.reference().agent().list("members")) {
            Map<String, Object> known =
                    Settings.of(entry.get("addresses").orElse(null)).tree();
            state.hosts().stream()
                    .filter(host -> host.name().equals(SurveyedCell.nameOf(entry)) && !state.isNewcomer(host))
                    .filter(host ->
                            !known.isEmpty() && !areSame(known, host.host().addresses()))
                    .forEach(host -> plan.refuse("the cell knows " + host.name() + " at " + known
                            + ". To change that, remove the host and add it again"));
        }
    }

    private static boolean areSame(Map<String, Object> known, Map<String, String> given) {
        return known.keySet().equals(given.keySet())
                && given.entrySet().stream()
                        .allMatch(entry -> Arrays.equals(
                                NetUtil.createByteArrayFromIpAddressString(entry.getValue()),
                                NetUtil.createByteArrayFromIpAddressString(String.valueOf(known.get(entry.getKey())))));
    }

    void remove(Plan plan) {
        LostProtection.ofMembers(state, plan);
        options.off().stream()
                .filter(name -> !state.recorded().contains(name)
                        || state.hosts().stream().anyMatch(host -> host.name().equals(name)))
                .forEach(name -> plan.refuse("--off " + name + ": that is no host which the cell file removes"));
        for (SurveyedHost host : state.leaving()) {
            plan.differs(host.name(), "not in the cell file");
            requireRecord(plan);
            Optional<AgentView.Member> member = state.member(host.name());
            if (member.filter(known -> known.standing() != Standing.REMOVED).isPresent()) {
                whyKept(host, member.orElseThrow()).ifPresent(why -> plan.refuse("to remove " + host.name() + why));
                boolean off = options.off().contains(host.name());
                plan.step(
                        "take " + host.name() + " out of the cell",
                        tools -> tools.agent(state.reference()).changeMember(host.name(), off ? "--off" : "--remove"));
            }
            if (state.isOurs(host)) {
                plan.step(
                        "stop the agent on " + host.name() + ", and delete its keys",
                        tools -> tools.agent(host).retire());
            } else if (!host.isReachable()) {
                plan.note(host.name() + " keeps the cell's keys, and its agent would stop VMs there. If it boots again,"
                        + " purge the packages. If it leaves your control, replace the cell's keys.");
            }
        }
    }

    private Optional<String> whyKept(SurveyedHost host, AgentView.Member member) {
        if (member.life() == MachineState.SILENT) {
            return Optional.of(", " + Reachability.silent(host));
        }
        if (member.life() == MachineState.FENCED && !options.off().contains(host.name())) {
            return Optional.of(", whose VMs are proven stopped: make sure that it stays off, and repeat with --off "
                    + host.name());
        }
        if (member.life() != MachineState.LIVING) {
            return Optional.empty();
        }
        if (member.vms() != 0) {
            return Optional.of(": it "
                    + (member.vms() < 0 ? "cannot list its VMs" : "runs " + Phrases.count(member.vms(), "VM"))
                    + ". Migrate or stop them first, as with qf host drain " + host.name());
        }
        return state.isOurs(host)
                ? Optional.empty()
                : Optional.of(": " + host.host().login() + " does not reach it. Keep its entry in the cell file, with"
                        + " its login and removed: true");
    }

    /** The record comes first: an agent that finds its host removed stops the VMs there. */
    void add(Plan plan) {
        List<SurveyedHost> returning = state.staying().stream()
                .filter(host -> state.standing(host.name()).orElseThrow() == Standing.LEAVING)
                .toList();
        for (SurveyedHost host : returning) {
            plan.differs(host.name(), "about to leave the cell");
            plan.step("keep " + host.name() + " in the cell", tools -> admit(host, tools));
        }
        for (SurveyedHost host :
                state.staying().stream().filter(state::isJoining).toList()) {
            plan.differs(host.name(), "has not joined yet");
            plan.step(
                    "wait until " + host.name() + " has joined",
                    tools -> tools.steps().say(tools.agent(host).await()));
        }
        for (SurveyedHost host : state.newcomers()) {
            plan.note("From a new host's join until the coordinators have restarted, failover may wait.");
            plan.step("add " + host.name() + " to the cell, and start its agent", tools -> {
                admit(host, tools);
                tools.steps().say(tools.agent(host).restart());
            });
        }
    }

    private void admit(SurveyedHost host, Plan.Tools tools) {
        tools.agent(state.reference()).changeMember(host.name(), "");
    }

    private void requireRecord(Plan plan) {
        Reachability.requireCurrentAgents(state, CHANGE, plan);
        if (state.view().filter(AgentView::joined).isEmpty()) {
            plan.refuse(CHANGE + " needs a joined agent that answers, and none does; see qf doctor");
        }
    }
}
