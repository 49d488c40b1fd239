package io.quorumfence.coordinator.store;

import io.quorumfence.coordinator.core.FenceRequest;
import io.quorumfence.coordinator.core.GateEvent;
import io.quorumfence.coordinator.view.Health;
import io.quorumfence.coordinator.view.Peer;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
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
 * The history in an SQLite file (WAL, synchronous=FULL) on a thread of its own. A disk that hangs holds that thread and
 * nothing else; what waits meanwhile is bounded, and what does not fit is counted as lost.
 */
public final class SqliteHistory implements History, AuditLog, EventLog, SharedHistory {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteHistory.class);
    private static final int QUEUE_MAX = 10_000;
    private static final int BATCH_MAX = 256;
    /** The pause after a commit, so that under load many rows share one flush. */
    private static final long COMMIT_PAUSE_MS = 25;

    private static final int FORGET_EVERY = 1_000;
    private static final long QUERY_LIMIT_S = 3;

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
    private final List<Remembered> sticky;
    private final BlockingQueue<Job> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final AtomicLong lost = new AtomicLong();
    private final Thread thread;
    private volatile String trouble = "";
    /** Since old rows were deleted; of the history's thread. */
    private int written;

    private SqliteHistory(Path path, Connection db, List<Remembered> sticky) {
        this.path = path;
        this.db = db;
        this.sticky = List.copyOf(sticky);
        thread = new Thread(this::work, "qf-history");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Opens or creates the file and reads the final verdicts; blocks for at most the limit.
     *
     * @throws HistoryFault with one clear line when the file cannot be used, or its disk does not answer
     */
    public static SqliteHistory open(Path path, int stickyMax, long limitMs) {
        FutureTask<SqliteHistory> opening = new FutureTask<>(() -> openNow(path, stickyMax));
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

    private static SqliteHistory openNow(Path path, int stickyMax) {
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
            OperatorTable.create(db);
            FenceTable.create(db);
            AuditTable.create(db);
            EventTable.create(db);
            ReportTable.create(db);
            return new SqliteHistory(path, db, HistoryTables.sticky(db, stickyMax));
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
    public List<Remembered> sticky() {
        return sticky;
    }

    @Override
    public void add(GateEvent event, long wallMs) {
        write(db -> HistoryTables.write(db, event, wallMs));
    }

    @Override
    public void add(OperatorEntry entry, long wallMs) {
        write(db -> OperatorTable.write(db, entry, wallMs));
    }

    @Override
    public void add(AuditLog.Call call) {
        write(db -> AuditTable.write(db, call));
    }

    @Override
    public Future<List<JsonObject>> calls(@Nullable String role, int limit) {
        return read(db -> AuditTable.latest(db, role, limit));
    }

    @Override
    public void addFenceVerdict(FenceRequest request, long wallMs) {
        write(db -> FenceTable.write(db, request, wallMs));
    }

    @Override
    public Future<List<JsonObject>> fenceVerdicts(int limit) {
        return read(db -> FenceTable.latest(db, limit));
    }

    @Override
    public void add(CellId cell, EventLog.Event event, long wallMs) {
        write(db -> EventTable.write(db, cell, event, wallMs));
    }

    @Override
    public Future<List<JsonObject>> events(EventLog.Filter filter, int limit) {
        return read(db -> ShownEvents.latest(db, filter, limit));
    }

    @Override
    public Future<List<JsonObject>> milestones(CellId cell, int limit) {
        return read(db -> ShownEvents.milestones(db, cell.value(), limit));
    }

    @Override
    public Future<Peer.Reports> reportsAfter(String cursor) {
        return read(db -> ReportTable.after(db, cursor));
    }

    @Override
    public Future<String> cursor(URI peer) {
        return read(db -> ReportTable.mark(db, peer.toString()));
    }

    @Override
    public void copy(URI peer, Peer.Reports page) {
        write(db -> ReportTable.add(db, page.reports(), peer.toString(), page.next()));
    }

    private void write(Row row) {
        if (!queue.offer(new Job.Write(row))) {
            lost.incrementAndGet();
        }
    }

    @Override
    public Future<List<JsonObject>> latest(int limit) {
        return read(db -> HistoryTables.latest(db, limit));
    }

    @Override
    public Future<List<JsonObject>> operators(int limit) {
        return read(db -> OperatorTable.latest(db, limit));
    }

    private <T> Future<T> read(Query<T> query) {
        Promise<T> promise = Promise.promise();
        if (!queue.offer(new Job.Read<>(query, promise))) {
            promise.fail("the history's queue is full");
        }
        return promise.future().timeout(QUERY_LIMIT_S, TimeUnit.SECONDS);
    }

    @Override
    public Health health() {
        return new Health(trouble, queue.size(), lost.get());
    }

    @Override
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
