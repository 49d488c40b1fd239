package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabBoot;
import io.quorumfence.lab.report.RunResult;
import io.quorumfence.lab.watch.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs scenario folders, one after the other or several at once. */
public final class ScenarioRunner {
    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss");

    private final Checkout checkout;
    private final Path reports;
    private final boolean keep;
    private final int storages;
    private final Consumer<String> progress;

    /** A boot fills two cores, so labs take turns for it. */
    private final ReentrantLock bootTurn = new ReentrantLock(true);

    private record Play(Scenario scenario, int repetition, String title, Path report) {}

    /**
     * @param reports below which each run gets a folder of its own
     * @param keep whether the lab of a failed run stays up
     * @param storages quorum storages of every lab instead of the scenarios' own; 0 leaves them
     * @param progress one line for each event of a run
     */
    public ScenarioRunner(Checkout checkout, Path reports, boolean keep, int storages, Consumer<String> progress) {
        this.checkout = checkout;
        this.reports = reports.toAbsolutePath().normalize();
        this.keep = keep;
        this.storages = storages;
        this.progress = progress;
    }

    /**
     * Reads all scenarios first, so that a mistake in the last one is known before the first one runs.
     *
     * @param folders scenario folders, or folders of such
     * @param tier {@code ci} and {@code extended} run only that tier; {@code nightly} and the empty text run all
     * @param again whether a run that failed is played once more, unless it was {@link RunResult#isUnsafe unsafe}
     * @return whether all passed, at the second try where there was one
     */
    public boolean run(List<Path> folders, String tier, int repeat, boolean again, Consumer<RunResult> done) {
        return run(folders, tier, repeat, again, 1, done);
    }

    /**
     * The same with so many labs at once. Second tries come last, with no other lab beside them.
     *
     * @param done called on any thread
     */
    public boolean run(List<Path> folders, String tier, int repeat, boolean again, int jobs, Consumer<RunResult> done) {
        List<Scenario> chosen = folders.stream()
                .flatMap(ScenarioRunner::scenarioFolders)
                .map(folder -> ScenarioReader.read(folder, storages))
                .filter(scenario -> !List.of("ci", "extended").contains(tier)
                        || scenario.tier().equals(tier))
                .toList();
        if (chosen.isEmpty()) {
            throw new ScenarioException("no scenario.yaml in or below " + folders);
        }
        String stamp = STAMP.format(LocalDateTime.now(ZoneId.systemDefault()));
        List<Play> plays = new ArrayList<>();
        for (Scenario scenario : chosen) {
            checkout.builtFor(scenario.plan()); // now, because a build would starve the other labs
            for (int n = 1; n <= repeat; n++) {
                String title = scenario.name() + (repeat > 1 ? " (" + n + " of " + repeat + ")" : "");
                Path folder = reports.resolve(stamp).resolve(scenario.name() + (repeat > 1 ? "-" + n : ""));
                plays.add(new Play(scenario, n, title, folder));
            }
        }
        Queue<Play> secondTries = new ConcurrentLinkedQueue<>();
        Queue<RunResult> results = new ConcurrentLinkedQueue<>();
        share(plays, jobs, next -> {
            RunResult result = play(next, jobs > 1, done);
            if (again && !result.passed() && !result.isUnsafe()) {
                secondTries.add(secondTry(next));
            } else {
                results.add(result);
            }
        });
        secondTries.forEach(second -> results.add(play(second, false, done)));
        return results.stream().allMatch(RunResult::passed);
    }

    /**
     * Of several labs, one begins with the scenarios that have the most steps and the others with those that have the
     * fewest. So no long one is left for the end, and the boots are spread over the whole run.
     */
    private static void share(List<Play> plays, int jobs, Consumer<Play> player) {
        List<Play> ordered = new ArrayList<>(plays);
        if (jobs > 1) {
            ordered.sort(Comparator.comparingInt(play -> play.scenario.steps().size()));
        }
        Deque<Play> left = new ConcurrentLinkedDeque<>(ordered);
        List<Runnable> labs = new ArrayList<>();
        for (int lab = 0; lab < jobs; lab++) {
            boolean takesLongest = lab == 1;
            labs.add(() -> {
                Play next;
                while ((next = takesLongest ? left.pollLast() : left.pollFirst()) != null) {
                    player.accept(next);
                }
            });
        }
        LabBoot.together(labs);
    }

    private static Play secondTry(Play first) {
        return new Play(
                first.scenario,
                first.repetition,
                first.scenario.name() + " once more: a time limit on a busy machine, or a fault?",
                first.report.resolveSibling(first.report.getFileName() + "-again"));
    }

    /** Every run is a lab of its own: the id is drawn when the scenario is read. */
    private RunResult play(Play play, boolean namesLines, Consumer<RunResult> done) {
        Scenario fresh = ScenarioReader.read(play.scenario.dir(), storages);
        Consumer<String> lines = namesLines ? line -> progress.accept(play.title + ": " + line) : progress;
        bootTurn.lock();
        try {
            progress.accept("== " + play.title);
            RunResult result = new ScenarioRun(fresh, play.repetition, play.report, keep, lines, entry -> true)
                    .run(checkout, bootTurn::unlock);
            done.accept(result);
            return result;
        } finally {
            if (bootTurn.isHeldByCurrentThread()) {
                bootTurn.unlock();
            }
        }
    }

    /**
     * Plays one scenario once, and writes the report into the reports folder itself.
     *
     * @param isProgress which events to pass on as progress
     */
    public RunResult runOne(Path folder, Predicate<Timeline.Entry> isProgress) {
        return new ScenarioRun(ScenarioReader.read(folder, storages), 1, reports, keep, progress, isProgress)
                .run(checkout, () -> {});
    }

    /** Reads the scenarios without playing them; the names of those that can be played. */
    public static List<String> names(List<Path> folders) {
        return folders.stream()
                .flatMap(ScenarioRunner::scenarioFolders)
                .map(ScenarioReader::read)
                .map(Scenario::name)
                .toList();
    }

    private static Stream<Path> scenarioFolders(Path named) {
        if (Files.exists(named.resolve("scenario.yaml"))) {
            return Stream.of(named);
        }
        if (!Files.isDirectory(named)) {
            throw new ScenarioException(named + ": is no folder with a scenario.yaml");
        }
        try (Stream<Path> inside = Files.list(named)) {
            return new ArrayList<>(inside.filter(folder -> Files.exists(folder.resolve("scenario.yaml")))
                            .sorted()
                            .toList())
                    .stream();
        } catch (IOException e) {
            throw new ScenarioException(named + ": cannot be listed (" + e.getMessage() + ")");
        }
    }
}
