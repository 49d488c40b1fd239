package io.quorumfence.model;

import java.util.Optional;

/**
 * The right to start one VM on one host, once; an entry of the cell record.
 *
 * @param id unique in the cell, drawn from the same rising counter as fence tokens
 * @param requestId the caller's idempotency key: the same key gets the same permit
 * @param claim the proven fence claim it rests on; empty when a host's own word was the proof
 * @param ttlMs a hint for the destination's clock; expiry alone ends nothing, because a slow start may still succeed
 *     (rule 11)
 */
public record Permit(
        long id,
        String requestId,
        VmId vm,
        HostId lastHost,
        HostId destination,
        Incarnation destinationIncarnation,
        PermitStage stage,
        FencingMethod rung,
        Optional<FenceToken> claim,
        long ttlMs) {
    public static final int REQUEST_ID_MAX = 64;
    /** Begins the request id of a permit that a host took for itself, for a start of its own. */
    public static final String START_CLAIM = "hook-start-";
    /** The same for a VM that ran there already. */
    public static final String RUN_CLAIM = "hook-run-";
    /** The same for a VM that is about to come by a migration: of it nothing is there yet. */
    public static final String MOVE_CLAIM = "hook-move-";

    public Permit {
        if (requestId.isEmpty() || requestId.length() > REQUEST_ID_MAX) {
            throw new IllegalArgumentException("a request id has 1 to " + REQUEST_ID_MAX + " characters");
        }
    }

    /** Hashes only the id, which is unique within a cell. */
    @Override
    public int hashCode() {
        return Long.hashCode(id);
    }

    public Permit at(PermitStage next) {
        return new Permit(id, requestId, vm, lastHost, destination, destinationIncarnation, next, rung, claim, ttlMs);
    }

    /** Whether callers must not use this id, because it denotes a VM claim: a permit that a host takes for itself. */
    public static boolean isReserved(String requestId) {
        return requestId.startsWith(START_CLAIM) || requestId.startsWith(RUN_CLAIM) || requestId.startsWith(MOVE_CLAIM);
    }

    /** Whether this is a VM claim: a permit that its destination took for itself, such as when its hook asked. */
    public boolean isClaim() {
        return isStartClaim() || requestId.startsWith(RUN_CLAIM) || isMove();
    }

    /**
     * Whether this permit only announces a migration to its destination. Before the VM's qemu begins there, a VM claim
     * for that start takes its place.
     */
    public boolean isMove() {
        return requestId.startsWith(MOVE_CLAIM);
    }

    public boolean isStartClaim() {
        return requestId.startsWith(START_CLAIM);
    }

    /** Whether it is in force in this incarnation of its destination. */
    public boolean isHeldBy(HostId host, Incarnation incarnation) {
        return stage == PermitStage.REDEEMED && destination.equals(host) && destinationIncarnation.equals(incarnation);
    }

    /** Whether the VM may start or run because of this permit. */
    public boolean isOpen() {
        return stage != PermitStage.ENDED;
    }
}
