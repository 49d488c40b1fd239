package io.quorumfence.coordinator.history.core;

import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.protocol.Word;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One thing that happened to a host or a VM, as the status finds it and the history stores it.
 *
 * @param host for a VM, its last host
 * @param incident the id of the incident that it belongs to, if any
 * @param atMs the wall time, unless it has just happened
 */
public record CellEvent(
        String kind,
        HostId host,
        @Nullable VmId vm,
        String text,
        List<Evidence> evidence,
        @Nullable String incident,
        @Nullable Long atMs) {
    /** The kind of an event that only the coordinator which took the change reports. */
    public static final String POLICY_CHANGED = "policy-changed";

    public CellEvent {
        evidence = List.copyOf(evidence);
    }

    public CellEvent(String kind, HostId host, @Nullable VmId vm, String text, List<Evidence> evidence) {
        this(kind, host, vm, text, evidence, null, null);
    }

    public CellEvent(String kind, HostId host, String text) {
        this(kind, host, null, text, List.of());
    }

    /** The kinds that make up incidents. FAILED and PLANNED give an incident's cause, and PLANNED overrides FAILED. */
    public enum Kind implements Word {
        HOST_DOWN,
        FAILED,
        PLANNED,
        SUSPECTED,
        CLAIM,
        FENCED,
        HOST_UP,
        ALLOW,
        START_FAILED,
        MIGRATION_FAILED,
        VM_ENDED,
        VM_DOWN,
        VM_MOVED,
        VM_UP,
        VM_STOPPED,
        REQUESTED,
        REQUEST_FAILED;

        public static Optional<Kind> of(String word) {
            return Stream.of(values()).filter(kind -> kind.word().equals(word)).findFirst();
        }

        public boolean isRunning() {
            return this == VM_MOVED || this == VM_UP;
        }
    }
}
