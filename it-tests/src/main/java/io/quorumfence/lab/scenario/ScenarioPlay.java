package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.watch.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Plays the steps of one scenario in their order. Ends at the first that fails; what runs beside is waited for. */
final class ScenarioPlay {
    private final Stage stage;
    private final Timeline timeline;
    private final Map<Step, CompletableFuture<Void>> background = new LinkedHashMap<>();

    ScenarioPlay(Stage stage) {
        this.stage = stage;
        this.timeline = stage.cell().timeline();
    }

    /** One line for each step that failed. */
    List<String> play(List<Step> steps) {
        List<String> failures = new ArrayList<>();
        long beganNs = System.nanoTime();
        for (Step step : steps) {
            step.at().ifPresent(at -> sleepUntil(beganNs + at.toNanos()));
            if (step.background()) {
                CompletableFuture<Void> running =
                        CompletableFuture.runAsync(() -> perform(step), task -> new Thread(task, step.name()).start());
                background.put(step, running);
                stage.runsInBackground(running);
            } else if (!attempt(step, () -> perform(step), failures)) {
                break;
            }
        }
        background.forEach((step, running) -> attempt(step, running::join, failures));
        return failures;
    }

    private boolean attempt(Step step, Runnable work, List<String> failures) {
        try {
            work.run();
            return true;
        } catch (LabException | CompletionException e) {
            Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            String line = "step '" + step.name() + "' (line " + step.line() + "): " + cause.getMessage();
            failures.add(line + resets(step));
            timeline.note("step", "", step.name() + " failed", String.valueOf(cause.getMessage()));
            return false;
        }
    }

    /** A step fails on a host that is rebooting, and then the reset is the real news. */
    private String resets(Step step) {
        return timeline.entries().stream()
                .filter(entry ->
                        entry.atNs() >= stage.checkedNs() && step.hosts().contains(entry.host()))
                .filter(entry -> entry.event().endsWith("'s watchdog fired"))
                .map(entry ->
                        String.format(Locale.ROOT, "; %s at %.1f s", entry.event(), timeline.seconds(entry.atNs())))
                .collect(Collectors.joining());
    }

    private void perform(Step step) {
        perform(stage, step);
    }

    private static long perform(Stage stage, Step step) {
        Timeline timeline = stage.cell().timeline();
        String hosts = String.join(",", step.hosts());
        timeline.note("step", hosts, "begin " + step.name(), step.text());
        long at;
        try {
            at = step.action().play(stage, step.name());
        } catch (LabException e) {
            if (!step.mayFail()) {
                throw e;
            }
            timeline.note("step", hosts, step.name() + " failed, as it may", String.valueOf(e.getMessage()));
            return System.nanoTime();
        }
        stage.tookEffect(step.name(), at);
        timeline.noteAt(at, "step", hosts, step.name(), step.text() + ", line " + step.line());
        return at;
    }

    /** The steps of a {@code together}, each on a thread of its own. */
    static Action together(List<Step> steps) {
        return (stage, name) ->
                Together.all(steps.stream()
                                .<Supplier<Long>>map(step -> () -> perform(stage, step))
                                .toList())
                        .stream()
                        .mapToLong(Long::longValue)
                        .min()
                        .orElseGet(System::nanoTime);
    }

    private static void sleepUntil(long nanos) {
        long left = nanos - System.nanoTime();
        if (left > 0) {
            PowerVerbs.sleep(Duration.ofNanos(left));
        }
    }
}
