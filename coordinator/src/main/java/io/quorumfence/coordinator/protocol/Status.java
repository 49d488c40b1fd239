package io.quorumfence.coordinator.protocol;

import java.util.List;

/**
 * {@code GET /v1/status}.
 *
 * @param verdict the worst of the cells
 * @param warnings what is unsafe about access to this coordinator
 */
public record Status(Health verdict, List<String> warnings, List<CellStatus> cells) {}
