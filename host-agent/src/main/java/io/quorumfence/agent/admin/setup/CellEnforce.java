package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.HookMode;
import io.quorumfence.yaml.YamlEdit;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The plan that switches a cell from shadow mode to enforcing, and changes no other setting. */
public record CellEnforce(CellFile cell, RemoteShell shell, Steps steps) {
    /**
     * Checks all hosts, then switches them.
     *
     * @param ignored the checks whose failures the operator accepts
     */
    public void run(HookMode hook, Set<String> ignored) throws IOException {
        if (cell.options().mode().filter("shadow"::equals).isPresent()) {
            throw new StartException("the cell file says mode: shadow; change that, and run qf cell apply");
        }
        PlanRunner runner = new PlanRunner(cell, CellKeys.NONE, shell, steps);
        SurveyedCell state = runner.survey();
        Plan plan = plan(state, hook.name().toLowerCase(Locale.ROOT), ignored);
        runner.runLast(plan, state);
        state.hosts().forEach(SurveyedHost::requireReachable);
        steps.finish("Every host of " + cell.cell() + " is in mode enforce. qf status shows the cell.");
    }

    private Plan plan(SurveyedCell state, String hookMode, Set<String> ignored) {
        Plan plan = new Plan();
        Reachability.check(state, plan);
        state.newcomers().forEach(host -> plan.refuse(host.name() + " is not in the cell; add it with qf cell apply"));
        plan.check(tools -> AgentSteps.requireHealth(new CellDoctor(cell, shell).examine(), ignored, steps));
        new CellFileSteps(state).follow(Map.of("mode", "enforce", "agent.hook.mode", hookMode), plan);
        for (SurveyedHost host : state.staying().stream().filter(state::isOurs).toList()) {
            AgentSteps.amend(
                    state,
                    host,
                    "set mode: enforce and hook.mode: " + hookMode,
                    config -> enforcing(host.host(), config, hookMode),
                    plan);
        }
        return plan;
    }

    private static String enforcing(CellFile.Host host, String config, String hookMode) {
        try {
            return YamlEdit.set(YamlEdit.set(config, List.of("mode"), "enforce"), List.of("hook", "mode"), hookMode);
        } catch (IllegalArgumentException e) {
            throw new StartException(host.id() + ": agent.yaml: " + e.getMessage(), e);
        }
    }
}
