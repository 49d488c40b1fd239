package io.quorumfence.agent.vm.core.run;

import io.quorumfence.model.recovery.StopCalls.Stop;

/** An order to stop a guest. Its times are on the monotonic clock, which all processes of one boot share. */
public record PendingStop(Stop order, long begunNs, long deadlineNs) {

    public boolean isWithdrawn() {
        return !order.destroys() && order.deadlineMs() == 0;
    }

    /** The same order without its force, and with another deadline. */
    public PendingStop unforced(long deadlineMs, long atNs) {
        return new PendingStop(new Stop(order.vm(), order.at(), deadlineMs, false, order.plan()), begunNs, atNs);
    }
}
