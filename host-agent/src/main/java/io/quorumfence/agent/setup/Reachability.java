package io.quorumfence.agent.setup;

import io.quorumfence.agent.setup.AgentView.Life;
import java.util.List;
import java.util.stream.Stream;

/** Decides which hosts a change can do without. Pure. */
final class Reachability {
    private Reachability() {}

    /** What every run needs: each machine is the host that the cell file names, or is down. */
    static void check(CellState state, Plan plan) {
        check(state, state.hosts(), plan);
    }

    static void check(CellState state, List<HostState> hosts, Plan plan) {
        for (HostState host : hosts) {
            if (!host.isReachable()) {
                if (state.isNewcomer(host) || life(state, host) == Life.LIVING) {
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
    static void requireCurrentAgents(CellState state, String change, Plan plan) {
        Stream<HostState> leaving = state.leaving().stream()
                .filter(state::isOurs)
                .filter(host -> state.standing(host.name()).orElseThrow() != AgentView.Standing.REMOVED);
        Stream.concat(state.staying().stream(), leaving)
                .filter(host -> !host.hasCurrentAgent() && life(state, host) != Life.OFF)
                .forEach(host -> plan.refuse(lacksAgent(host, change)));
        state.unreachable().stream()
                .filter(host -> life(state, host) == Life.SILENT)
                .forEach(host -> plan.refuse(change + " must wait for " + host.name() + ", " + silent(host)));
    }

    static String lacksAgent(HostState host, String change) {
        return change + " needs a current agent on " + host.name() + ": " + remedy(host);
    }

    static String silent(HostState host) {
        return "which is silent but not proven off. Boot it, or make sure that it is off and run qf host confirm-dead "
                + host.name() + " --why TEXT";
    }

    /** A host counts as living unless the cell knows better. */
    static Life life(CellState state, HostState host) {
        return state.member(host.name()).map(AgentView.Member::life).orElse(Life.LIVING);
    }

    private static String remedy(HostState host) {
        if (host.report().isEmpty()) {
            return "run qf-agent --check there, and correct what it names";
        }
        return "run systemctl " + (host.runs("agent") ? "restart" : "start") + " quorumfence-agent there";
    }
}
