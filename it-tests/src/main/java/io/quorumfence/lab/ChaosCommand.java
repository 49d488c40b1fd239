package io.quorumfence.lab;

import io.quorumfence.lab.chaos.Campaign;
import io.quorumfence.lab.chaos.ChaosCampaign;
import io.quorumfence.lab.chaos.CommandCampaign;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.report.RunResult;
import io.quorumfence.lab.scenario.ScenarioRunner;
import io.quorumfence.lab.watch.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code qf lab chaos}: writes a random scenario and plays it. */
@Command(
        name = "chaos",
        description = "Random overlapping faults with automatic recovery on, healed and checked in cycles.",
        mixinStandardHelpOptions = true)
final class ChaosCommand implements Callable<Integer> {
    @Option(
            names = "--minutes",
            paramLabel = "N",
            defaultValue = "10",
            description = "About how long the cycles take (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Option(names = "--seed", paramLabel = "S", description = "The same seed draws the same faults (default: random).")
    private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

    @Option(
            names = "--hosts",
            paramLabel = "K",
            defaultValue = "3",
            description = "2 to 9 (default: ${DEFAULT-VALUE}).")
    private int hosts;

    @Option(names = "--freeze", description = "Use action freeze and VM disks on Ceph, and also draw total outages.")
    private boolean freeze;

    @Option(names = "--commands", description = "Draw libvirt and backup commands, drains and power losses instead.")
    private boolean commands;

    @Option(names = "--release", paramLabel = "COMMIT", description = "With --commands: test this release.")
    private @Nullable String release;

    @Option(names = "--json", description = "One JSON object on standard output; the rest goes to standard error.")
    private boolean json;

    @Option(names = "--keep", description = "Leave the lab of a failed run up.")
    private boolean keep;

    @Option(names = "--dry-run", description = "Print the scenario instead of playing it.")
    private boolean dryRun;

    @Option(
            names = "--reports",
            paramLabel = "DIR",
            description = "Where the run's folder goes (default: target/lab-runs).")
    private @Nullable Path reports;

    @Override
    public Integer call() {
        Campaign campaign = campaign();
        if (dryRun) {
            System.out.print(scenario(campaign));
            return 0;
        }
        Checkout checkout = Checkout.find();
        checkout.requireLab(true);
        Path folder = (reports != null ? reports : checkout.home().resolve("target/lab-runs"))
                .resolve(DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss")
                        .format(LocalDateTime.now(ZoneId.systemDefault())))
                .resolve("chaos-" + seed)
                .toAbsolutePath();
        write(campaign, folder);
        System.err.println("== " + campaign.command() + "\n== the scenario is in " + folder);
        RunResult result =
                new ScenarioRunner(checkout, folder, keep, 0, System.err::println).runOne(folder, this::isProgress);
        result.failures().forEach(System.err::println);
        if (json) {
            System.out.println(result.line());
        } else {
            result.measures().lines().forEach(System.out::println);
            System.out.println((result.passed() ? "passed  " : "FAILED  ") + folder.resolve("report.html"));
        }
        if (!result.passed() && !commands) { // each round of commands names its own replay
            System.err.println("replay: ./qf lab run " + folder);
        }
        return result.passed() ? 0 : 1;
    }

    private Campaign campaign() {
        if (commands && freeze) {
            throw new LabException("--commands does not go with --freeze");
        }
        if (release != null && !(commands && LabPlan.RELEASES.contains(release))) {
            throw new LabException("--release needs --commands and one of " + LabPlan.RELEASES);
        }
        return commands ? new CommandCampaign(seed, hosts, minutes) : new ChaosCampaign(seed, hosts, minutes, freeze);
    }

    private String scenario(Campaign campaign) {
        return (release == null ? "" : "version: " + release + "\n") + campaign.scenario();
    }

    private void write(Campaign campaign, Path folder) {
        try {
            Files.createDirectories(folder);
            Files.writeString(folder.resolve("scenario.yaml"), scenario(campaign));
            Files.writeString(folder.resolve("README.md"), campaign.readme());
        } catch (IOException e) {
            throw new LabException("cannot write the scenario to " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Faults, checks and what they do to VMs; the report has every event. */
    private boolean isProgress(Timeline.Entry entry) {
        String event = entry.event();
        return switch (entry.kind()) {
            case "lab", "check" -> true;
            case "step" ->
                (!commands && event.contains(" failed"))
                        || (event.startsWith("begin ") && !event.startsWith("begin wait"));
            default -> event.contains(" process of ") || event.endsWith(" is PROVEN") || event.endsWith(" fired");
        };
    }
}
