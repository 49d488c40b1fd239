package io.quorumfence.agent.setup;

import io.quorumfence.agent.app.StartException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Makes a running cell match its file: looks at all hosts, shows the {@link Plan}, and runs its steps in turn. */
public record CellApply(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {
    /** Returns whether the cell matches afterwards, or would after a dry run. */
    public boolean run(ApplyOptions options) throws IOException {
        CellState state = survey();
        boolean changed = new StorageSteps(state).isUnfinished();
        if (changed) {
            Plan first = new Plan();
            Reachability.check(state, first);
            new StorageSteps(state).plan(first);
            carryOut(first, state);
            if (steps.dryRun()) {
                steps.finish("");
                return true;
            }
            state = survey();
        }
        Plan plan = plan(state, options, Instant.now());
        CellFile resolved = carryOut(plan, state);
        changed |= !plan.steps().isEmpty();
        if (changed && !steps.dryRun()) {
            CoordinatorSetup.awaitQuiet(resolved, shell, steps);
        }
        section("Left to do:", plan.leftOver());
        if (plan.leftOver().isEmpty() && !changed) {
            steps.say("Cell " + cell.cell() + " matches its file. Nothing to do.");
        } else {
            steps.finish("Cell " + cell.cell() + " matches its file"
                    + (plan.leftOver().isEmpty() ? "." : ", except for the above."));
        }
        return plan.leftOver().isEmpty();
    }

    private CellState survey() throws IOException {
        return StorageSteps.identified(CellState.of(cell, KeyState.of(keys), shell));
    }

    /** Shows the plan and runs it. Returns the cell file as the steps have read it. */
    private CellFile carryOut(Plan plan, CellState state) throws IOException {
        section("Differences from the cell file:", plan.differences());
        Steps.refuseIfAny(plan.refusals());
        section("Note:", plan.notes());
        CellFile resolved = state.file().withCoordinators(new CoordinatorSteps(state).wanted());
        Plan.Tools tools = new Plan.Tools(resolved, keys, shell, steps);
        for (Plan.Step step : plan.steps()) {
            try {
                steps.step(step.what(), () -> step.action().run(tools));
            } catch (StartException e) {
                steps.say("Stopped. Remove the cause below, and repeat the command to finish.");
                throw e;
            }
        }
        return resolved;
    }

    /** Pure. The order of these calls is the order of the steps. */
    static Plan plan(CellState state, ApplyOptions options, Instant now) {
        Plan plan = new Plan();
        Reachability.check(state, plan);
        AgentSteps agents = new AgentSteps(state, options);
        MemberSteps members = new MemberSteps(state, agents, options);
        CoordinatorSteps coordinators = new CoordinatorSteps(state);

        // What can still refuse comes before any change.
        agents.checkHealth(plan);
        members.prepareNewcomers(plan);
        // An agent with an expired certificate cannot even be asked whether it may restart.
        List<HostState> renewed = new CertificateSteps(state, options, now).plan(plan);
        // A coordinator hands its tokens on and gets a successor while its host is still a member.
        new TokenSteps(state).plan(plan);
        coordinators.addAndRemove(plan);
        members.remove(plan);
        agents.configure(renewed, plan);
        members.add(plan);
        coordinators.configure(renewed, options, plan);
        // These two change the agent.yaml that the steps above have left, on all hosts, the new ones too.
        new StorageSteps(state).plan(plan);
        new MacKeySteps(state, options).plan(plan);
        return plan;
    }

    private void section(String heading, List<String> lines) {
        if (!lines.isEmpty()) {
            steps.say(heading);
            lines.forEach(line -> steps.say("  " + line));
        }
    }
}
