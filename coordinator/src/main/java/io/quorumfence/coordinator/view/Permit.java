package io.quorumfence.coordinator.view;

/**
 * A permit in the cell record.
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
