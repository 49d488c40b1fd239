package io.quorumfence.coordinator.history;

import io.quorumfence.coordinator.gate.GateListener;
import io.quorumfence.coordinator.gate.core.FenceRequest;
import io.quorumfence.coordinator.gate.core.GateEvent;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.Peer;
import io.quorumfence.model.CellId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers what was asked and answered, who asked for each change, and what happened in each cell. The gate never
 * waits for it: a permit is decided in the cell record, which knows the request id, so that an ALLOW that the history
 * lost is found again there.
 *
 * <p>It is an SQLite file (WAL, synchronous=FULL) on a thread of its own. A disk that hangs holds that thread and
 * nothing else; what waits meanwhile is bounded, and what does not fit is counted as lost. A read fails if the disk
 * does not answer in time. Only {@link #open} and {@link #close} block.
 */
public final class History implements GateListener {
    private static final Logger LOG = LoggerFactory.getLogger(History.class);
    private static final int QUEUE_MAX = 10_000;
    private static final int BATCH_MAX = 256;
    /** The pause after a commit, so that under load many rows share one flush. */
    private static final long COMMIT_PAUSE_MS = 25;

    private static final int FORGET_EVERY = 1_000;
    private static final long QUERY_LIMIT_S = 3;

    /** Null matches everything. Both times are inclusive. */
    public record Filter(
            @Nullable String cell,
            @Nullable String host,
            @Nullable String vm,
            @Nullable String kind,
            long sinceMs,
            long untilMs) {}

    /**
     * One call to the API.
     *
     * @param authenticated false if the name is only what the caller claimed
     * @param role the role that the route needs
     * @param call the HTTP method and the resource
     * @param status the HTTP status, or 0 if the caller hung up first
     */
    public record Call(
            Instant at,
            String by,
            boolean authenticated,
            String address,
            String role,
            String call,
            int status,
            String why) {}

    /**
     * State of the history.
     *
     * @param trouble why the last write failed, empty when it did not
     * @param queued events that are not on disk yet
     * @param lost events that never will be
     */
    public record Health(String trouble, int queued, long lost) {
        public boolean isWell() {
            return trouble.isEmpty() && lost == 0;
        }
    }

    /** One thing for the history's thread to do. */
    private sealed interface Job {
        record Write(Row row) implements Job {}

        record Read<T>(Query<T> query, Promise<T> promise) implements Job {}

        record Stop() implements Job {}
    }

    private interface Row {
        void write(Connection db) throws SQLException;
    }

    private interface Query<T> {
        T read(Connection db) throws SQLException;
    }

    private final Path path;
    private final Connection db;
    private final List<Remembered> finalVerdicts;
    private final BlockingQueue<Job> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final AtomicLong lost = new AtomicLong();
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private final Thread thread;
    private volatile String trouble = "";
    /** Since old rows were deleted; of the history's thread. */
    private int written;

    private History(Path path, Connection db, List<Remembered> finalVerdicts) {
        this.path = path;
        this.db = db;
        this.finalVerdicts = List.copyOf(finalVerdicts);
        thread = new Thread(this::work, "qf-history");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Opens or creates the file and reads the final verdicts; blocks for at most the limit.
     *
     * @throws HistoryFault with one clear line when the file cannot be used, or its disk does not answer
     */
    public static History open(Path path, int verdictsMax, long limitMs) {
        FutureTask<History> opening = new FutureTask<>(() -> openNow(path, verdictsMax));
        Thread opener = new Thread(opening, "qf-history-open");
        opener.setDaemon(true);
        opener.start();
        try {
            return opening.get(limitMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new HistoryFault("history " + path + ": its disk gave no answer in " + limitMs
                    + " ms; put history.path on a local disk");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HistoryFault("history " + path + ": interrupted while it was opened");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof HistoryFault fault) {
                throw fault;
            }
            throw new HistoryFault("history " + path + ": " + e.getCause());
        }
    }

    private static History openNow(Path path, int verdictsMax) {
        try {
            Path parent = path.toAbsolutePath().getParent();
            if (parent != null) {
                Files.createDirectories(parent);
            }
            Properties settings = new Properties();
            settings.setProperty("busy_timeout", "2000");
            settings.setProperty("jdbc.get_generated_keys", "false"); // or each insert runs a second query
            Connection db = DriverManager.getConnection("jdbc:sqlite:" + path, settings);
            int layout = HistoryTables.layout(db);
            if (layout > HistoryTables.LAYOUT) {
                throw new HistoryFault("history " + path + ": has layout " + layout + ", this version knows "
                        + HistoryTables.LAYOUT + "; use the newer coordinator or another history.path");
            }
            HistoryTables.create(db);

            AuditTable.create(db);

            ReportTable.create(db);
            return new History(path, db, HistoryTables.finalVerdicts(db, verdictsMax));
        } catch (IOException e) {
            throw new HistoryFault("history " + path + ": its directory cannot be made: " + e.getMessage());
        } catch (SQLException | RuntimeException e) {
            if (e instanceof HistoryFault fault) {
                throw fault;
            }
            throw new HistoryFault("history " + path + ": cannot be used (" + oneLine(e)
                    + "); move it away or name another history.path");
        }
    }

    /** Requests with a final verdict that were found at the start, newest first. */
    public List<Remembered> finalVerdicts() {
        return finalVerdicts;
    }

    @Override
    public void decided(GateEvent event) {
        add(event, System.currentTimeMillis());
    }

    /** Notes a start request or its verdict. */
    public void add(GateEvent event, long wallMs) {
        write(db -> HistoryTables.write(db, event, wallMs));
    }

    /** Notes an operator's word. */
    public void add(OperatorEntry entry, long wallMs) {
        write(db -> HistoryTables.write(db, entry, wallMs));
    }

    public void add(Call call) {
        write(db -> AuditTable.write(db, call));
    }

    /** The newest calls first; with a role, only calls to routes that need it. */
    public Future<List<JsonObject>> calls(@Nullable String role, int limit) {
        return read(db -> AuditTable.latest(db, role, limit));
    }

    /** Notes a verdict on a fence request. */
    public void addFenceVerdict(FenceRequest request, long wallMs) {
        write(db -> HistoryTables.write(db, request, wallMs));
    }

    /** The newest verdicts on fence requests, newest first. */
    public Future<List<JsonObject>> fenceVerdicts(int limit) {
        return read(db -> HistoryTables.fenceVerdicts(db, limit));
    }

    public void add(CellId cell, CellEvent event, long wallMs) {
        write(db -> ReportTable.write(db, cell, event, wallMs));
    }

    /** Events and start decisions together, newest first. */
    public Future<List<JsonObject>> events(Filter filter, int limit) {
        return read(db -> ShownEvents.latest(db, filter, limit));
    }

    /** The events that make up incidents, newest first and without their texts. */
    public Future<List<JsonObject>> milestones(CellId cell, int limit) {
        return read(db -> ShownEvents.milestones(db, cell.value(), limit));
    }

    /** The next page for another coordinator. An unknown cursor gives the first. */
    public Future<Peer.Reports> reportsAfter(String cursor) {
        return read(db -> ReportTable.after(db, cursor));
    }

    /** Where to continue reading from that coordinator. */
    public Future<String> cursor(URI peer) {
        return read(db -> ReportTable.mark(db, peer.toString()));
    }

    /** Stores the reports together with their cursor, or neither. */
    public void copy(URI peer, Peer.Reports page) {
        write(db -> ReportTable.add(db, page.reports(), peer.toString(), page.next()));
    }

    /** Runs the listener at each write from now on, which every later read shows. It must not block. */
    public void listen(Runnable written) {
        listeners.add(written);
    }

    public void ignore(Runnable written) {
        listeners.remove(written);
    }

    private void write(Row row) {
        if (!queue.offer(new Job.Write(row))) {
            lost.incrementAndGet();
        }
        listeners.forEach(Runnable::run);
    }

    /** The newest verdicts, newest first. */
    public Future<List<JsonObject>> latest(int limit) {
        return read(db -> HistoryTables.latest(db, limit));
    }

    /** The newest words of operators, newest first. */
    public Future<List<JsonObject>> operators(int limit) {
        return read(db -> HistoryTables.operators(db, limit));
    }

    private <T> Future<T> read(Query<T> query) {
        Promise<T> promise = Promise.promise();
        if (!queue.offer(new Job.Read<>(query, promise))) {
            promise.fail("the history's queue is full");
        }
        return promise.future().timeout(QUERY_LIMIT_S, TimeUnit.SECONDS);
    }

    /** How it is, for health and metrics. Any thread. */
    public Health health() {
        return new Health(trouble, queue.size(), lost.get());
    }

    /** Writes what is queued, for a bounded time, and closes. Blocks. */
    public void close() {
        if (queue.offer(new Job.Stop())) {
            try {
                thread.join(TimeUnit.SECONDS.toMillis(QUERY_LIMIT_S));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void work() {
        // Reports what an earlier release has written.
        write(List.of());
        List<Job> batch = new ArrayList<>();
        while (true) {
            batch.clear();
            try {
                batch.add(queue.take());
            } catch (InterruptedException e) {
                return;
            }
            queue.drainTo(batch, BATCH_MAX - 1);
            List<Job.Write> writes = batch.stream()
                    .filter(Job.Write.class::isInstance)
                    .map(Job.Write.class::cast)
                    .toList();
            if (!writes.isEmpty()) {
                write(writes);
            }
            batch.stream().filter(Job.Read.class::isInstance).forEach(job -> answer((Job.Read<?>) job));
            if (batch.stream().anyMatch(Job.Stop.class::isInstance)) {
                closeQuietly();
                return;
            }
            if (!writes.isEmpty() && batch.size() < BATCH_MAX) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(COMMIT_PAUSE_MS));
            }
        }
    }

    /** One commit for all that waited; a batch that fails is lost, and the next one is tried all the same. */
    private void write(List<Job.Write> writes) {
        try {
            db.setAutoCommit(false);
            for (Job.Write write : writes) {
                write.row().write(db);
            }
            if (OwnReports.catchUp(db)) {
                // An empty write brings the next slice, after whatever waits.
                write(next -> {});
            }
            written += writes.size();
            if (written >= FORGET_EVERY) {
                written = 0;
                HistoryTables.forget(db);
                AuditTable.forget(db);

                ReportTable.forget(db);
            }
            db.commit();
            db.setAutoCommit(true);
            if (!trouble.isEmpty()) {
                LOG.info("history {}: writes again", path);
            }
            trouble = "";
        } catch (SQLException | RuntimeException e) {
            lost.addAndGet(writes.size());
            if (trouble.isEmpty()) {
                LOG.error("history {}: cannot be written ({}); decisions go on without it", path, oneLine(e));
            }
            trouble = oneLine(e);
            rollBack();
        }
    }

    private void rollBack() {
        try {
            db.rollback();
            db.setAutoCommit(true);
        } catch (SQLException e) {
            LOG.debug("history {}: rollback failed: {}", path, oneLine(e));
        }
    }

    private <T> void answer(Job.Read<T> read) {
        try {
            read.promise().tryComplete(read.query().read(db));
        } catch (SQLException | RuntimeException e) {
            read.promise().tryFail(oneLine(e));
        }
    }

    private void closeQuietly() {
        try {
            db.close();
        } catch (SQLException e) {
            LOG.warn("history {}: did not close well: {}", path, oneLine(e));
        }
    }

    private static String oneLine(Exception e) {
        return String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
    }
}
