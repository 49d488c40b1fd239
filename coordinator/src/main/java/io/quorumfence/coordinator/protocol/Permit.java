package io.quorumfence.coordinator.protocol;

/**
 * A permit in the cell record, as the API shows it: it tells a cloud or an operator where a VM may start.
 *
 * @param rung the fencing method that it rests on
 */
public record Permit(
        long id,
        String requestId,
        String vm,
        String lastHost,
        String destination,
        long destinationCounter,
        String stage,
        String rung) {}
