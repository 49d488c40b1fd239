package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Shows and runs the plans of one set-up command, and says what state it leaves if it ends early. Blocks. */
final class PlanRunner {
    private final CellFile cell;
    private final CellKeys keys;
    private final RemoteShell shell;
    private final Steps steps;
    private final ApplyReport report;

    /** Said once, by the failing step or by the shutdown hook: Ctrl-C also ends the step's ssh. */
    private String stateLeft = "";

    PlanRunner(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {
        this(cell, keys, shell, steps, new ApplyReport());
    }

    PlanRunner(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps, ApplyReport report) {
        this.report = report;
        this.cell = cell;
        this.keys = keys;
        this.shell = shell;
        this.steps = steps;
    }

    SurveyedCell survey() throws IOException {
        SurveyedCell found = SurveyedCell.of(cell, KeyState.of(keys), shell);
        CellFile file = new CellFileSteps(found).newest().withDefaults(cell);
        return StorageSteps.identified(new SurveyedCell(file, found.hosts(), found.leaving(), found.keys()));
    }

    boolean hasChanged() {
        return !report.steps.isEmpty();
    }

    /** Runs a plan that the next one depends on. Returns the state after it, which a dry run cannot know. */
    Optional<SurveyedCell> runFirst(Plan plan, SurveyedCell state) throws IOException {
        run(plan, state);
        if (steps.dryRun()) {
            steps.say("would then plan the rest");
            steps.finish("");
            return Optional.empty();
        }
        return Optional.of(survey());
    }

    void run(Plan plan, SurveyedCell state) throws IOException {
        report.differences.addAll(plan.differences());
        report.losses.addAll(plan.losses());
        section("Differences from the cell file:", plan.differences());
        if (!plan.refusals().isEmpty()) {
            throw refusal(":\n  " + String.join("\n  ", plan.refusals()));
        }
        Plan.Tools tools = new Plan.Tools(resolved(state), keys, shell, steps);
        for (Plan.Action check : plan.checks()) {
            check.run(tools);
        }
        section("Note:", plan.notes());
        section("This reduces protection:", plan.losses());
        if (!plan.losses().isEmpty() && !steps.confirm("Continue?")) {
            throw refusal(", because you did not agree");
        }
        Thread hook = new Thread(this::sayStateLeft, "interrupted");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            runSteps(plan.steps(), tools);
        } finally {
            sayStateLeft();
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException ending) {
                // The hook runs already.
            }
        }
    }

    private void runSteps(List<Plan.Step> all, Plan.Tools tools) throws IOException {
        for (int i = 0; i < all.size(); i++) {
            Plan.Step step = all.get(i);
            setStateLeft("Stopped in step " + (i + 1) + " of " + all.size() + " (" + step.what()
                    + "). The steps before it are done.\n" + step.meanwhile() + "\nRepeat the command to finish.");
            report.steps.add(step.what());
            steps.step(step.what(), () -> step.action().run(tools));
        }
        setStateLeft("");
    }

    private synchronized void setStateLeft(String text) {
        stateLeft = text;
    }

    private synchronized void sayStateLeft() {
        if (!stateLeft.isEmpty()) {
            steps.say(stateLeft);
            stateLeft = "";
        }
    }

    /** Runs a command's last plan, lets passing alerts clear, and lists what is left to do. */
    void runLast(Plan plan, SurveyedCell state) throws IOException {
        run(plan, state);
        if (hasChanged() && !steps.dryRun()) {
            CoordinatorSetup.awaitQuiet(resolved(state), shell, steps);
        }
        if (!steps.dryRun() && hasNoMember(state) && hasNoMember(survey())) {
            plan.leave("No host has joined the cell, so no VM is protected. Run qf doctor, which names the cause. If"
                    + " the quorum storages have lost their contents, format them with qf storage-init.");
        }
        report.leftToDo.addAll(plan.leftOver());
        section("Left to do:", plan.leftOver());
    }

    /** A host with an invalid agent.yaml reports nothing, and its agent may have joined. */
    private static boolean hasNoMember(SurveyedCell state) {
        return state.staying().stream()
                .allMatch(host -> host.report().isPresent()
                        && host.view().filter(AgentView::joined).isEmpty());
    }

    private StartException refusal(String why) {
        return new StartException((hasChanged() ? "nothing more was changed" : "nothing was changed") + why);
    }

    private static CellFile resolved(SurveyedCell state) {
        return state.file().withCoordinators(new CoordinatorSteps(state).wanted());
    }

    private void section(String heading, List<String> lines) {
        if (!lines.isEmpty()) {
            steps.say(heading);
            lines.forEach(line -> steps.say("  " + line));
        }
    }
}
