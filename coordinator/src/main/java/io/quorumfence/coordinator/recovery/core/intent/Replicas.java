package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmIntent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** This coordinator's copy of the intents, and which agent still lacks which. Agents do not pass intents on. */
final class Replicas {
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long RECENT_MS = TimeUnit.MINUTES.toMillis(5);
    /** An agent takes a body of 64 KiB. */
    private static final int SHARED_AT_ONCE = 12;

    private static final class Agent {
        final String process;
        /** The ids of the intents whose present version it has not reported, with the time to send each. */
        final Map<String, Long> lacked = new LinkedHashMap<>();

        List<VmId> starting = List.of();

        Agent(String process) {
            this.process = process;
        }
    }

    final IntentBook book = new IntentBook();
    private final Map<HostId, Agent> agents = new TreeMap<>();
    private long sequence;

    /** Counts the changes of the book. */
    long sequence() {
        return sequence;
    }

    void put(IntentBook.Aged news, long nowNs) {
        if (book.merge(news, () -> ++sequence, nowNs)) {
            agents.values().forEach(agent -> agent.lacked.put(news.intent().id(), nowNs));
        }
    }

    void reported(HostId host, RecoveryCalls.Report report, long nowNs) {
        IntentBook.Shared shared = report.intents();
        String process = report.feed().next().process();
        agents.computeIfPresent(host, (id, known) -> shared != null && known.process.equals(process) ? known : null);
        if (shared == null) {
            return;
        }
        Agent agent = agents.computeIfAbsent(host, id -> {
            Agent empty = new Agent(process);
            book.since(0, nowNs).forEach(row -> empty.lacked.put(row.intent().id(), nowNs));
            return empty;
        });
        agent.starting = shared.starting();
        for (IntentBook.Aged row : shared.intents()) {
            put(row, nowNs);
            book.find(row.intent().id(), nowNs)
                    .filter(own -> own.intent().equals(row.intent()))
                    .ifPresent(own -> agent.lacked.remove(own.intent().id()));
        }
    }

    List<RecoveryCommand> share(Set<HostId> reporting, long nowNs) {
        book.expire(nowNs);
        List<RecoveryCommand> commands = new ArrayList<>();
        agents.forEach((host, agent) -> {
            agent.lacked.keySet().removeIf(id -> book.find(id, nowNs).isEmpty());
            // A restarted agent lacks those of a whole day, which must not delay the present ones.
            List<IntentBook.Aged> due = agent.lacked.entrySet().stream()
                    .filter(id -> reporting.contains(host) && id.getValue() <= nowNs)
                    .sorted(Map.Entry.comparingByValue())
                    .flatMap(id -> book.find(id.getKey(), nowNs).stream())
                    .sorted(Comparator.comparing(row -> row.intent().hasEnded() && row.ageMs() > RECENT_MS))
                    .limit(SHARED_AT_ONCE)
                    .toList();
            due.forEach(row -> agent.lacked.put(row.intent().id(), nowNs + REPEAT_NS));
            if (!due.isEmpty()) {
                commands.add(new RecoveryCommand.Tell<>(host, IntentBook.SHARE, new IntentBook.Shared(due, List.of())));
            }
        });
        return commands;
    }

    /** Whether this version outlives the loss of any one host, as far as the agents that answer allow that. */
    boolean isKept(VmIntent intent, Set<HostId> reporting) {
        List<HostId> able = reporting.stream().filter(agents::containsKey).toList();
        return (intent.hasEnded() || !reporting.isEmpty())
                && able.stream().filter(host -> has(host, intent)).count() >= Math.min(2, able.size());
    }

    /** Whether the agent has this version, and had no start of the VM under way in its latest report. */
    boolean hasConfirmed(HostId host, VmIntent intent) {
        return has(host, intent)
                && !Objects.requireNonNull(agents.get(host)).starting.contains(intent.vm());
    }

    private boolean has(HostId host, VmIntent intent) {
        return agents.containsKey(host) && !agents.get(host).lacked.containsKey(intent.id());
    }
}
