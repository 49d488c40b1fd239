package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.config.KeyTexts;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Meaning;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.yaml.Ledger;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code config explain}: every effective value, where it came from, what it does, and the failover budget. */
@Command(name = "config", description = "Explains agent.yaml.", subcommands = ConfigCommand.Explain.class)
public final class ConfigCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "a command is missing: explain");
    }

    /** {@code config explain}. */
    @Command(
            name = "explain",
            description = "Prints every effective value with its source, and the failover budget with its arithmetic.",
            footer = {"", "Exit codes: 0 the configuration is valid; 64 usage; 78 it is invalid."})
    static final class Explain extends Subcommand {
        @Option(names = "--config", paramLabel = "FILE", description = "agent.yaml; default ${DEFAULT-VALUE}")
        private Path config = Path.of("/etc/quorumfence/agent.yaml");

        @Option(names = "--agent-properties", paramLabel = "FILE", description = "CloudStack's agent.properties")
        private @Nullable Path properties;

        @Option(names = "--json", description = "one JSON document")
        private boolean json;

        @Override
        public Integer call() {
            try {
                AgentConfigFile.Explained read = AgentConfigFile.explained(
                        config, properties == null ? AgentProperties.none() : AgentProperties.read(properties));
                if (json) {
                    out().println(json(read).encodePrettily());
                } else {
                    text(read);
                }
                out().flush();
                return 0;
            } catch (StartException e) {
                err().println("qf config explain: " + e.getMessage());
                return e.exitCode();
            }
        }

        private void text(AgentConfigFile.Explained read) {
            KeyTexts texts = KeyTexts.shipped();
            for (Ledger.Setting setting : read.settings()) {
                out().println(setting.key() + " = " + setting.value() + "    [" + setting.source() + "]");
                texts.about(setting.key()).forEach(line -> out().println("    " + line));
            }
            out().println();
            out().println("budget");
            out().println("    " + arithmetic(read));
            boolean enforced = read.config().cell().configuredReaction().isEnforceable();
            out().println((enforced
                            ? "    a failover by time takes up to "
                                    + DurationText.of(read.budget().inForce())
                            : "    there is no failover by time")
                    + "; profile " + read.profile().name().toLowerCase(Locale.ROOT) + " alone gives "
                    + DurationText.of(read.budget().published()));
            statusGaps(read.config().cell()).forEach(line -> out().println("    " + line));
            read.config().notices().forEach(line -> out().println("    " + line));
            out().println(Meaning.of(read.config().cell(), read.budget()));
        }

        private static List<String> statusGaps(CellConfig cell) {
            FenceLadder ladder = cell.ladder();
            return cell.hosts().stream()
                    .filter(host -> ladder.of(host).powered())
                    .map(host -> "a power loss of " + host + " is proven by two statuses "
                            + DurationText.of(ladder.of(host).exactStatus() ? cell.flight() : ladder.powerFlight())
                            + " apart")
                    .toList();
        }

        /** The watchdog deadline with its numbers. */
        private static String arithmetic(AgentConfigFile.Explained read) {
            CellConfig cell = read.config().cell();
            Deadlines d = cell.deadlines();
            String act = cell.action() == SelfFenceAction.REBOOT ? "0ms" : DurationText.of(d.act());
            Duration margin =
                    Duration.ofNanos(TakeoverTime.marginNs(cell, d.watchdog().toNanos(), true));
            return "watchdog deadline = (self " + DurationText.of(d.self()) + " + act " + act + " + 2 * watchdog "
                    + DurationText.of(d.watchdog()) + ") * (1 + rho) / (1 - rho) + published margin "
                    + DurationText.of(margin) + " = "
                    + DurationText.of(read.budget().takeover()) + ", rho " + cell.rhoPpm() + " ppm; "
                    + DurationText.of(Duration.ofNanos(TakeoverTime.shortestNs(cell)))
                    + " if the keeper can lower the watchdog's timeout to 1s";
        }

        private static JsonObject json(AgentConfigFile.Explained read) {
            KeyTexts texts = KeyTexts.shipped();
            JsonArray settings = new JsonArray();
            for (Ledger.Setting setting : read.settings()) {
                settings.add(new JsonObject()
                        .put("key", setting.key())
                        .put("value", setting.value())
                        .put("source", setting.source())
                        .put("about", String.join(" ", texts.about(setting.key()))));
            }
            return new JsonObject()
                    .put("settings", settings)
                    .put(
                            "budget",
                            new JsonObject()
                                    .put("takeoverMs", read.budget().takeover().toMillis())
                                    .put("inForceMs", read.budget().inForce().toMillis())
                                    .put(
                                            "publishedMs",
                                            read.budget().published().toMillis())
                                    .put("arithmetic", arithmetic(read))
                                    .put(
                                            "power",
                                            new JsonArray(
                                                    statusGaps(read.config().cell()))))
                    .put("meaning", Meaning.of(read.config().cell(), read.budget()))
                    .put("notices", new JsonArray(read.config().notices()));
        }
    }
}
