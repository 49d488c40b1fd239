package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.AgentCalls;
import io.quorumfence.coordinator.cell.AgentLimits;
import io.quorumfence.coordinator.cell.AgentReply;
import io.quorumfence.coordinator.config.ConfigFault;
import io.quorumfence.coordinator.config.ConfigReader;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.AgentResponses;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code qf cell}. Its commands {@code disarm} and {@code arm} call each agent directly, so that they work without a
 * quorum or a coordinator.
 */
@Command(
        name = "cell",
        description = "Sets a cell up, changes it, reboots it, shuts it down or puts it on hold.",
        subcommands = {
            BalanceCommand.class,
            RebootCommand.class,
            CellShutdownCommand.class,
            HoldCommand.class,
            CellCommand.Disarm.class,
            CellCommand.Arm.class,
            MemberCommands.AddHost.class,
            MemberCommands.RemoveHost.class
        })
final class CellCommand {
    private static final long LIMIT_MS = 10_000;

    /** Which agents, and in whose name. */
    abstract static class Switch extends Subcommand.InCell {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "coordinator.yaml with the agents and a certificate; default ${DEFAULT-VALUE}")
        private Path file = Path.of("/etc/quorumfence/coordinator.yaml");

        @Option(names = "--host", paramLabel = "HOST", description = "only this host")
        private @Nullable String host;

        @Option(names = "--by", paramLabel = "NAME", required = true, description = "who does it; it is journalled")
        private String by = "";

        int switchAll(boolean on) {
            CoordinatorConfig config = read(file);
            List<AgentAddress> agents = agents(config, cell, host);
            List<ReactionAnswer> answers = ask(config, agents, on, by);
            if (qf.wantsJson()) {
                JsonArray list = new JsonArray();
                answers.forEach(answer -> list.add(new JsonObject()
                        .put("host", answer.host().value())
                        .put("done", answer.done())
                        .put("text", answer.text())));
                qf.out()
                        .println(new JsonObject()
                                .put("on", on)
                                .put("hosts", list)
                                .encodePrettily());
            } else {
                String done = on ? "ARMED     " : "DISARMED  ";
                answers.forEach(answer ->
                        qf.out().println((answer.done() ? done : "NOT DONE  ") + answer.host() + ": " + answer.text()));
            }
            qf.out().flush();
            return answers.stream().allMatch(ReactionAnswer::done) ? Exit.OK : Exit.DEGRADED;
        }
    }

    @Command(
            name = "disarm",
            description = "Turns self-fencing off on a cell's hosts. Exit code 0 if all hosts did, else 1.")
    static final class Disarm extends Switch {
        @Override
        int run() {
            return switchAll(false);
        }
    }

    @Command(
            name = "arm",
            description = "Turns self-fencing on again on a cell's hosts. Exit code 0 if all hosts did, else 1.")
    static final class Arm extends Switch {
        @Override
        int run() {
            return switchAll(true);
        }
    }

    private static CoordinatorConfig read(Path file) {
        try {
            return ConfigReader.read(file);
        } catch (ConfigFault e) {
            throw new CliFault(Exit.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private static List<AgentAddress> agents(CoordinatorConfig config, @Nullable String cell, @Nullable String host) {
        Map<CellId, List<AgentAddress>> cells = config.cells();
        if (cell == null && cells.size() != 1) {
            throw new CliFault(Exit.USAGE, "--cell is missing; the file names " + cells.keySet());
        }
        List<AgentAddress> agents = cells.entrySet().stream()
                .filter(entry -> cell == null || entry.getKey().value().equals(cell))
                .flatMap(entry -> entry.getValue().stream())
                .filter(agent -> host == null || agent.host().value().equals(host))
                .toList();
        if (agents.isEmpty()) {
            throw new CliFault(Exit.USAGE, "the file names no such cell or host");
        }
        return agents;
    }

    private static List<ReactionAnswer> ask(
            CoordinatorConfig config, List<AgentAddress> agents, boolean on, String by) {
        Vertx vertx = Vertx.vertx();
        try {
            AgentCalls calls = new AgentCalls(
                    vertx, config.tls(), new AgentLimits(5_000, LIMIT_MS, LIMIT_MS, 1), System::nanoTime);
            List<Future<ReactionAnswer>> asked = agents.stream()
                    .map(agent -> calls.order(agent, AgentRequests.REACTION, new AgentRequests.Reaction(on, by))
                            .map(ReactionAnswer::of))
                    .toList();
            Future.join(asked).toCompletionStage().toCompletableFuture().get(2 * LIMIT_MS, TimeUnit.MILLISECONDS);
            return asked.stream().map(Future::result).toList();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliFault(Exit.UNAVAILABLE, "interrupted");
        } catch (ExecutionException | TimeoutException e) {
            throw new CliFault(Exit.UNAVAILABLE, "no answer in time: " + e.getMessage());
        } finally {
            vertx.close();
        }
    }

    /** What an agent answered to its switch, with one line for people. */
    private record ReactionAnswer(HostId host, boolean done, String text) {
        static ReactionAnswer of(AgentReply<AgentResponses.Reaction> reply) {
            AgentResponses.Reaction now = reply.body();
            if (now == null) {
                return new ReactionAnswer(reply.agent(), false, reply.trouble());
            }
            String still = Boolean.TRUE.equals(now.owed()) && "disarmed".equals(now.inForce())
                    ? "; it still fences itself until its peers have seen the change"
                    : "";
            // An older agent says nothing of it.
            boolean forgotten = Boolean.FALSE.equals(now.kept());
            String until = forgotten ? ", but its local disk has not kept that: the next boot may not know of it" : "";
            return new ReactionAnswer(reply.agent(), !forgotten, "in force: " + now.inForce() + until + still);
        }
    }
}
