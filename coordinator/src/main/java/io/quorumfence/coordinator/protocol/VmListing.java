package io.quorumfence.coordinator.protocol;

import java.util.List;

/** {@code GET /v1/vms}: every VM that is not stopped, by cell, host and name. */
public record VmListing(List<CellVms> cells) {
    public record CellVms(String cell, List<VmCondition> vms) {}
}
