package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.setup.AgentView.MachineState;
import java.util.List;
import java.util.stream.Stream;

/** Decides whether a set-up command may go on without the hosts that it cannot reach, or must refuse. Pure. */
final class Reachability {
    private Reachability() {}

    /** What every run needs: each machine is the host that the cell file names, or is down. */
    static void check(SurveyedCell state, Plan plan) {
        check(state, state.hosts(), plan);
    }

    static void check(SurveyedCell state, List<SurveyedHost> hosts, Plan plan) {
        for (SurveyedHost host : hosts) {
            if (!host.isReachable()) {
                if (state.isNewcomer(host) || incarnation(state, host) == MachineState.LIVING) {
                    plan.refuse(host.failure());
                } else {
                    plan.leave(host.name() + " is down and was left out. Repeat this command when it is back; it may"
                            + " not be able to join before that.");
                }
            } else if (!host.survey().isConfigured()) {
                if (!state.isNewcomer(host)) {
                    plan.refuse(host.name() + " is a member without an agent.yaml. If it was reinstalled, run"
                            + " qf cell rejoin " + host.name());
                }
            } else if (!state.isOurs(host)) {
                plan.refuse(host.name() + ": the agent.yaml at " + host.host().login()
                        + " is damaged, or belongs to another cell or host. Correct the login or that file");
            }
        }
    }

    /**
     * Refuses a change of keys, members or storages unless every host that may be living runs its installed agent. A
     * stand-in learns nothing new, and the agent from before an upgrade may not understand the change.
     *
     * @param change such as "a change of members"
     */
    static void requireCurrentAgents(SurveyedCell state, String change, Plan plan) {
        Stream<SurveyedHost> leaving = state.leaving().stream()
                .filter(state::isOurs)
                .filter(host -> state.standing(host.name()).orElseThrow() != AgentView.Standing.REMOVED);
        Stream.concat(state.staying().stream(), leaving)
                .filter(host -> !host.hasCurrentAgent() && incarnation(state, host) != MachineState.OFF)
                .forEach(host -> plan.refuse(lacksAgent(host, change)));
        state.unreachable().stream()
                .filter(host -> incarnation(state, host) == MachineState.SILENT)
                .forEach(host -> plan.refuse(change + " must wait for " + host.name() + ", " + silent(host)));
    }

    static String lacksAgent(SurveyedHost host, String change) {
        return change + " needs a current agent on " + host.name() + ": " + remedy(host);
    }

    static String silent(SurveyedHost host) {
        return "which is silent but not proven off. Boot it, or make sure that it is off and run qf host confirm-dead "
                + host.name() + " --why TEXT";
    }

    /** A host counts as living unless the cell knows better. */
    static MachineState incarnation(SurveyedCell state, SurveyedHost host) {
        return state.member(host.name()).map(AgentView.Member::life).orElse(MachineState.LIVING);
    }

    private static String remedy(SurveyedHost host) {
        if (host.report().isEmpty()) {
            return "run qf-agent --check there, and correct what it names";
        }
        return "run systemctl " + (host.runs("agent") ? "restart" : "start") + " quorumfence-agent there";
    }
}
