package io.quorumfence.coordinator.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * One migration that recovery has ordered and that is sending memory.
 *
 * @param totalBytes the guest's memory
 * @param remainingBytes the memory that is not sent yet, or that the guest has changed since
 * @param dirtyBytesPerSecond how fast the guest changes its memory; 0 until all memory has been sent once
 * @param throttlePercent the share of CPU time that qemu takes from the guest
 * @param timeLeftMs an estimate; null while the migration does not converge, or its rate is not known
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MigrationProgress(
        String vm,
        String name,
        String host,
        String destination,
        long totalBytes,
        long remainingBytes,
        long bytesPerSecond,
        long dirtyBytesPerSecond,
        int throttlePercent,
        long elapsedMs,
        long sinceProgressMs,
        @Nullable Long timeLeftMs) {}
