package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.host.Parallel;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.Member;
import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Gives each agent of the cell the order to disable or to enable Quorumfence, with this host's certificate. */
abstract class SwitchCommand extends Subcommand {
    private static final String CODES = "Exit codes: 0 done on all hosts; 1 not yet on those that it names.";

    /** With the start of Java and a last call, the command ends within 15 s. */
    private static final Duration LIMIT = Duration.ofSeconds(9);

    private static final Duration CALL_LIMIT = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(200);

    @Command(
            name = "disable",
            description = "Stops all automatic fencing, resets, restarts and migrations until qf cell enable. VMs keep"
                    + " running, and qf host confirm-dead, qf vm start and qf vm stop still work.",
            footer = CODES)
    static final class Disable extends SwitchCommand {}

    @Command(
            name = "enable",
            description = "Undoes qf cell disable. Dead hosts are then fenced, and their VMs restart.",
            footer = CODES)
    static final class Enable extends SwitchCommand {}

    /** @param waitsFor empty if the host is done */
    record Outcome(String host, boolean done, String waitsFor) {}

    @Option(names = "--config", paramLabel = "FILE", description = "agent.yaml of this host")
    private Path config = Path.of("/etc/quorumfence/agent.yaml");

    @Option(names = "--by", paramLabel = "NAME", description = "who does it; default: your login name")
    private String by = Objects.requireNonNullElse(System.getenv("SUDO_USER"), System.getProperty("user.name"));

    @Option(names = "--why", paramLabel = "TEXT", description = "shown by qf status, and kept in the journals")
    private String why = "";

    @Option(names = "--json", description = "one JSON document instead of text")
    private boolean json;

    /** The wall clock only orders this command against those that no answering host has heard of. */
    private final AtomicLong revision = new AtomicLong(Math.max(1, System.currentTimeMillis()));

    private boolean disables() {
        return this instanceof Disable;
    }

    @Override
    public Integer call() {
        return Operation.reported(spec, () -> {
            AgentConfig read = AgentConfigFile.read(config);
            try (AgentPages agents = new AgentPages(read)) {
                long endNs = System.nanoTime() + LIMIT.toNanos();
                List<HostId> hosts = read.cell().members().stream()
                        .filter(member -> !member.removed())
                        .map(Member::host)
                        .toList();
                List<Outcome> outcomes = Parallel.map(hosts, hosts.size(), host -> shown(order(agents, host, endNs)));
                if (json) {
                    out().println(Json.encodePrettily(Map.of("disabled", disables(), "hosts", outcomes)));
                }
                return outcomes.stream().allMatch(Outcome::done) ? 0 : 1;
            }
        });
    }

    private Outcome shown(Outcome one) {
        if (!json) {
            String done = disables() ? "DISABLED  " : "ENABLED   ";
            out().println(one.done ? done + one.host : "NOT YET   " + one.host + ": " + one.waitsFor);
            out().flush();
        }
        return one;
    }

    /** Each call that gets no answer is followed by one on the host's next network. */
    private Outcome order(AgentPages agents, HostId host, long endNs) {
        String waitsFor;
        boolean hasOutbid = false;
        do {
            CellSwitch order = new CellSwitch(revision.get(), disables(), CellSwitch.author(by, why));
            try {
                CellSwitch.Answer answer = Messages.readResponse(
                        Messages.parse(agents.post(host, CellSwitch.CALL.path(), order, CALL_LIMIT)),
                        CellSwitch.Answer.class);
                CellSwitch kept = answer.order();
                boolean isTaken = kept.disabled() == disables() && kept.revision() >= order.revision();
                waitsFor = isTaken ? answer.waitsFor() : "its agent has not taken the order";
                if (!isTaken && !order.replaces(kept) && hasOutbid) {
                    return new Outcome(host.value(), false, kept.by() + " has given the opposite order meanwhile");
                } else if (!isTaken && !order.replaces(kept)) {
                    hasOutbid = true; // the clock of an earlier command was ahead
                    revision.accumulateAndGet(kept.revision() + 1, Math::max);
                }
            } catch (CompletionException | InvalidMessage e) {
                if (e.getCause() instanceof UnsupportedOperationException) {
                    String old = "its agent is older than 0.6, and goes on fencing; upgrade it, or use mode: shadow";
                    return new Outcome(host.value(), !disables(), disables() ? old : "");
                }
                waitsFor = "its agent does not answer (" + Causes.of(e) + "); its peers tell it when it does";
            }
            LockSupport.parkNanos(waitsFor.isEmpty() ? 0 : PAUSE.toNanos());
        } while (!waitsFor.isEmpty() && System.nanoTime() < endNs);
        return new Outcome(host.value(), waitsFor.isEmpty(), waitsFor);
    }
}
