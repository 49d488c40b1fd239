package io.quorumfence.agent.fencing.core.permit;

/** Tells self-fencing whether a start may still be under way here, so that it does not report the VMs gone yet. */
public interface PermitsView {
    /** Whether this incarnation redeemed a permit whose VM was never seen. */
    boolean mayStartUnseen();

    /** The same for the earlier incarnations of this boot. */
    boolean mayOlderStart();
}
