package io.quorumfence.coordinator.recovery.core.shutdown;

import io.quorumfence.coordinator.protocol.Stopping.Agentless;
import io.quorumfence.coordinator.protocol.Stopping.CellStop;
import io.quorumfence.coordinator.protocol.Stopping.Guest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Decides what {@code qf cell shutdown} does over ssh on the hosts whose agent is down. It first tries to start the
 * agent, which then obeys the order like any other. One thread.
 */
public final class AgentlessHosts {
    /** For an agent to start and answer. The guests keep two thirds of their time. */
    private static final long START_MS = 20_000;

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    /** A function of shutdown-host.sh. */
    public enum Action {
        START_AGENT,
        /** The host powers off when its guests have stopped and the deadline has passed. */
        STOP_GUESTS,
        /** It need not wait for the deadline. */
        POWER_OFF,
        CANCEL
    }

    /** The caller reports its end to {@link #done}. */
    public record Step(Action action, Agentless host) {}

    private enum Result {
        PENDING,
        SUCCEEDED,
        FAILED
    }

    /** @param nextNs until when an agent may start, or a step that has failed waits */
    private record Last(Action action, Result result, long nextNs) {}

    private final Map<String, Last> hosts = new HashMap<>();

    /** Call it for each answer of a coordinator. A host has one step at a time. */
    public List<Step> next(CellStop cell, long nowNs) {
        List<Step> steps = new ArrayList<>();
        for (Agentless host : Objects.requireNonNullElse(cell.agentless(), List.<Agentless>of())) {
            Last last = hosts.get(host.host());
            Action action = wanted(cell, host, nowNs);
            if (last == null
                    || (last.result != Result.PENDING && action != last.action)
                    || (last.result == Result.FAILED && nowNs >= last.nextNs)) {
                long startNs = TimeUnit.MILLISECONDS.toNanos(Math.min(START_MS, cell.remainingMs() / 3));
                hosts.put(host.host(), new Last(action, Result.PENDING, nowNs + startNs));
                steps.add(new Step(action, host));
            }
        }
        return steps;
    }

    private Action wanted(CellStop cell, Agentless host, long nowNs) {
        Last last = hosts.get(host.host());
        if (cell.state().equals("cancelled")) {
            return Action.CANCEL;
        }
        if (last == null || last.action == Action.CANCEL) {
            // The other hosts do not wait for one without guests.
            return host.guests().isEmpty() ? Action.STOP_GUESTS : Action.START_AGENT;
        }
        if (last.action == Action.START_AGENT) {
            return nowNs >= last.nextNs || last.result == Result.FAILED ? Action.STOP_GUESTS : Action.START_AGENT;
        }
        // The guests of another host without an agent count too: its lease may need this host's stand-in.
        boolean isLast = host.guests().stream().map(Guest::name).toList().containsAll(cell.running());
        return isStopping(host.host()) && isLast ? Action.POWER_OFF : last.action;
    }

    public void done(Step step, boolean hasSucceeded, long nowNs) {
        hosts.computeIfPresent(
                step.host.host(),
                (host, last) -> hasSucceeded
                        ? new Last(last.action, Result.SUCCEEDED, last.nextNs)
                        : new Last(last.action, Result.FAILED, nowNs + RETRY_NS));
    }

    /** Whether the host shuts its guests down and powers off without its agent. */
    public boolean isStopping(String host) {
        Last last = hosts.get(host);
        return last != null
                && (last.action == Action.POWER_OFF
                        || (last.action == Action.STOP_GUESTS && last.result == Result.SUCCEEDED));
    }
}
