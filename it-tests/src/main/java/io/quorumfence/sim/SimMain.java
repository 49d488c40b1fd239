package io.quorumfence.sim;

import io.quorumfence.config.Profile;
import io.quorumfence.sim.campaign.Campaign;
import io.quorumfence.sim.campaign.Summary;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.schedule.Story;
import io.quorumfence.sim.world.BadInput;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The simulator's command line; the other commands are in {@link SimCommands}. */
public final class SimMain {
    static final int USAGE = 64;
    static final int INTERNAL = 70;
    private static final long LAST_SEEDS_SECONDS = 20;

    private SimMain() {}

    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Top())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler((wrong, args) -> refuse(wrong.getMessage(), wrong.getCommandLine()))
                .setExecutionExceptionHandler((failed, command, parsed) -> {
                    if (failed instanceof BadInput) {
                        return refuse(String.valueOf(failed.getMessage()), command);
                    }
                    failed.printStackTrace(command.getErr());
                    return INTERNAL;
                });
    }

    private static int refuse(@Nullable String why, CommandLine command) {
        String line = String.valueOf(why).lines().findFirst().orElse("");
        command.getErr().println("qf " + command.getCommandName() + ": " + line);
        return USAGE;
    }

    /** What the launcher calls. */
    @Command(name = "qf", subcommands = Sim.class)
    static final class Top implements Runnable {
        @Override
        public void run() {
            throw new BadInput("say: sim");
        }
    }

    /** What every command may pin; a replay needs the same as the run that failed. */
    static final class Pins {
        @Option(names = "--profile", description = "fast, normal or patient; without it the seed decides")
        @Nullable
        Profile profile;

        @Option(names = "--hosts", description = "2 to 64; without it the seed decides", defaultValue = "0")
        int hosts;

        @Option(names = "--storages", description = "1 to 5; without it the seed decides for 1 or 3")
        int storages;

        @Option(names = "--incidents", description = "1 to 100 in a schedule, one after the other; default 1")
        int incidents = 1;

        @Option(names = "--story", description = "${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}")
        Story story = Story.ANY;

        @Option(
                names = "--coordinators",
                description = "all callers ask coordinators; without it those of one seed in 32")
        boolean coordinated;

        @Option(
                names = "--varied",
                description = "no seed has the install guide's settings; without it every third has")
        boolean varied;

        @Option(
                names = "--commands",
                description = "every seed has recovery, and operators start, stop and migrate VMs")
        boolean commands;

        Schedule.Wish wish() {
            if (commands && (coordinated || story != Story.ANY)) {
                throw new BadInput("--commands goes with neither --coordinators nor --story");
            }
            if (hosts != 0 && (hosts < 2 || hosts > 64)) {
                throw new BadInput("--hosts is 2 to 64, not " + hosts);
            }
            if (storages < 0 || storages > 5) {
                throw new BadInput("--storages is 1 to 5, not " + storages);
            }
            if (incidents < 1 || incidents > 100) {
                throw new BadInput("--incidents is 1 to 100, not " + incidents);
            }
            if (incidents > 1 && story != Story.ANY) {
                throw new BadInput("a story has its own incidents; leave out --incidents or --story");
            }
            return new Schedule.Wish(
                    hosts, storages, Optional.ofNullable(profile), story, coordinated, incidents, varied, commands);
        }
    }

    /** Runs many seeds. */
    @Command(
            name = "sim",
            description = "Runs fault schedules through the production core in virtual time.",
            mixinStandardHelpOptions = true,
            subcommands = {
                SimCommands.Replay.class,
                SimCommands.ShrinkIt.class,
                SimCommands.AttackIt.class,
                SimCommands.MutantsIt.class,
                SimCommands.Profiles.class,
                TableCommand.class
            })
    static final class Sim implements Callable<Integer> {
        @CommandLine.Mixin
        Pins pins = new Pins();

        @Option(names = "--seeds", description = "how many; default ${DEFAULT-VALUE}")
        long seeds = 10_000;

        @Option(names = "--from", description = "first seed; default ${DEFAULT-VALUE}")
        long from = 1;

        @Option(names = "--threads", description = "default: one for each processor")
        int threads = Runtime.getRuntime().availableProcessors();

        @Option(names = "--seconds", description = "stop after that long, and say how to go on; default: never")
        long seconds = Long.MAX_VALUE / 2_000_000_000L;

        @Option(names = "--json", description = "one object on standard output")
        boolean json;

        @Override
        public Integer call() {
            positive("--seeds", seeds);
            positive("--threads", threads);
            positive("--seconds", seconds);
            Schedule.Wish wish = pins.wish();
            Campaign campaign = new Campaign(wish, threads, System.err::println);
            CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(campaign::stop);
            CompletableFuture<Boolean> printed = new CompletableFuture<>();
            // Ctrl-C or a SIGTERM after hours loses nothing; a seed that never ends does not keep the process.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                campaign.stop();
                printed.completeOnTimeout(false, LAST_SEEDS_SECONDS, TimeUnit.SECONDS)
                        .join();
            }));
            try {
                return play(campaign, wish);
            } finally {
                printed.complete(true);
            }
        }

        private int play(Campaign campaign, Schedule.Wish wish) {
            long began = System.nanoTime();
            Summary sum = campaign.run(from, seeds);
            Map<String, Object> result = sum.json((System.nanoTime() - began) / 1e9, wish.profile(), wish.pins());
            long left = seeds - sum.schedules();
            if (left > 0) {
                result.put("resume", "./qf sim --from " + (from + sum.schedules()) + " --seeds " + left + wish.pins());
            }
            if (json) {
                SimCommands.printJson(result);
            } else {
                result.forEach((key, value) -> System.out.println(key + ": " + value));
            }
            return sum.violations().isEmpty() ? 0 : 1;
        }

        private static void positive(String option, long value) {
            if (value < 1) {
                throw new BadInput(option + " is at least 1, not " + value);
            }
        }
    }
}
