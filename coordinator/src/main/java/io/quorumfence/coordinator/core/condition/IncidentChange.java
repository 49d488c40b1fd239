package io.quorumfence.coordinator.core.condition;

import io.quorumfence.coordinator.core.Evidence;
import io.quorumfence.coordinator.view.Word;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One thing that happened to a host or a VM.
 *
 * @param host for a VM, its last host
 * @param incident the id of the incident that it belongs to, if any
 * @param atMs the wall time, unless it has just happened
 */
public record IncidentChange(
        Kind kind,
        HostId host,
        @Nullable VmId vm,
        @Nullable String incident,
        String text,
        List<Evidence> evidence,
        @Nullable Long atMs) {
    public IncidentChange(
            Kind kind,
            HostId host,
            @Nullable VmId vm,
            @Nullable String incident,
            String text,
            List<Evidence> evidence) {
        this(kind, host, vm, incident, text, evidence, null);
    }

    /** The history stores the word. FAILED and PLANNED give an incident's cause, and PLANNED overrides FAILED. */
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
