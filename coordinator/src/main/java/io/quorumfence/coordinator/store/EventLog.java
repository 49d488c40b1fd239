package io.quorumfence.coordinator.store;

import io.quorumfence.coordinator.core.Evidence;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of the history that says what happened in each cell. Neither method blocks. */
public interface EventLog {
    void add(CellId cell, Event event, long wallMs);

    /** Events and start decisions together, newest first. Fails if the disk does not answer. */
    Future<List<JsonObject>> events(Filter filter, int limit);

    /**
     * A change that the coordinator saw between two polls.
     *
     * @param host for a VM that moved, the host that it left
     * @param atMs the wall time, unless it has just happened
     */
    record Event(
            String kind,
            HostId host,
            @Nullable VmId vm,
            String text,
            List<Evidence> evidence,
            @Nullable String incident,
            @Nullable Long atMs) {
        public Event(
                String kind,
                HostId host,
                @Nullable VmId vm,
                String text,
                List<Evidence> evidence,
                @Nullable String incident) {
            this(kind, host, vm, text, evidence, incident, null);
        }

        public Event {
            evidence = List.copyOf(evidence);
        }

        public Event(String kind, HostId host, @Nullable VmId vm, String text, List<Evidence> evidence) {
            this(kind, host, vm, text, evidence, null);
        }

        public Event(String kind, HostId host, String text) {
            this(kind, host, null, text, List.of());
        }
    }

    /** Null matches everything. Both times are inclusive. */
    record Filter(
            @Nullable String cell,
            @Nullable String host,
            @Nullable String vm,
            @Nullable String kind,
            long sinceMs,
            long untilMs) {}
}
