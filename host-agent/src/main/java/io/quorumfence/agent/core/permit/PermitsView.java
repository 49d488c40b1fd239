package io.quorumfence.agent.core.permit;

/** Read access to the starts that may be under way on this host. */
public interface PermitsView {
    /** Whether this incarnation redeemed a permit whose VM was never seen. */
    boolean mayStartUnseen();

    /** The same for the earlier incarnations of this boot. */
    boolean mayOlderStart();
}
