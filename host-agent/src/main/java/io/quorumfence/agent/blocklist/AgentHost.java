package io.quorumfence.agent.blocklist;

import io.quorumfence.agent.core.AgentFacts;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Answers the guard's questions from the running agent and the kernel. Thread-safe. */
final class AgentHost implements LocalHost {
    /** Above the reply ids of the HTTP API and of recovery. */
    private static final long FIRST_ID = 1L << 60;

    private static final List<Path> TCP_TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

    private final Supplier<AgentState> agent;
    private final Consumer<Observation> inbox;
    private final LongSupplier clock;
    private final AtomicLong ids = new AtomicLong(FIRST_ID);
    private final Map<ReplyId, CompletableFuture<Boolean>> reads = new ConcurrentHashMap<>();

    AgentHost(Supplier<AgentState> agent, Consumer<Observation> inbox, LongSupplier clock) {
        this.agent = agent;
        this.inbox = inbox;
        this.clock = clock;
    }

    /** Takes the replies to its own reads and passes the others on. */
    Consumer<ReplyCommand> before(Consumer<ReplyCommand> others) {
        return reply -> {
            CompletableFuture<Boolean> read = reads.get(reply.reply());
            if (read != null) {
                read.complete(reply instanceof ReplyCommand.ReplyRecord);
            } else if (reply.reply().value() < FIRST_ID) {
                others.accept(reply);
            }
        };
    }

    @Override
    public State state() {
        AgentState state = agent.get();
        long joined = AgentFacts.isJoined(state)
                ? AgentFacts.life(state).map(Incarnation::counter).orElse(0L)
                : 0;
        return new State(
                AgentFacts.known(state), joined, AgentFacts.isBetweenIncarnations(state), AgentFacts.renewedNs(state));
    }

    @Override
    public long nowNs() {
        return clock.getAsLong();
    }

    @Override
    public void sleep(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }

    @Override
    public CellRecord readRecord(Duration limit) throws IOException {
        ReplyId id = new ReplyId(ids.getAndIncrement());
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        reads.put(id, read);
        inbox.accept(new RequestObservation.RecordAsked(id));
        boolean done = read.completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        reads.remove(id);
        if (!done) {
            throw new IOException("the cell record could not be read within cephBlocklist.timeout");
        }
        return AgentFacts.record(agent.get());
    }

    @Override
    public boolean sendsForEndedProcesses() throws IOException {
        for (Path table : TCP_TABLES) {
            if (Files.exists(table)
                    && Files.readAllLines(table).stream().skip(1).anyMatch(AgentHost::isSendingOrphan)) {
                return true;
            }
        }
        return false;
    }

    /** A socket that no process holds has inode 0. Its FIN counts as one byte of the send queue. */
    static boolean isSendingOrphan(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        return fields[9].equals("0") && Long.parseLong(fields[4].substring(0, fields[4].indexOf(':')), 16) > 1;
    }
}
