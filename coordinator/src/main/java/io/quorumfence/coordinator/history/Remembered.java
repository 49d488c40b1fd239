package io.quorumfence.coordinator.history;

import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.model.CellId;
import org.jspecify.annotations.Nullable;

/** A start request that was allowed or cancelled. The gate reloads it after a restart, to give the same verdict. */
public record Remembered(
        String id,
        StartQuestion question,
        @Nullable CellId cell,
        int round,
        Verdict verdict,
        long tookMs,
        long atWallMs) {}
