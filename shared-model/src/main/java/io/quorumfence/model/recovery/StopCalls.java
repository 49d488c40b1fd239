package io.quorumfence.model.recovery;

import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The orders that stop a guest or the whole cell. They may be repeated. */
public final class StopCalls {
    public static final AgentEndpoint<Stop, Receipt> STOP =
            AgentEndpoint.of("/v1/recovery/stop", Stop.class, Receipt.class);

    public static final AgentEndpoint<CellOrder, Receipt> CELL =
            AgentEndpoint.of("/v1/recovery/cell-shutdown", CellOrder.class, Receipt.class);

    public static final long DEFAULT_DEADLINE_MS = 300_000;
    public static final long DEADLINE_MAX_MS = 86_400_000;

    /** How long after the guests' deadline a host powers off at the latest. */
    public static final long POWER_OFF_MS = 45_000;

    private StopCalls() {}

    /**
     * Stop one run of a VM.
     *
     * @param deadlineMs for how long the agent asks the guest to shut down
     * @param destroys whether it then destroys the guest. Otherwise the guest keeps running
     * @param plan why the VM is due for a restart afterwards; null if it stays stopped
     */
    public record Stop(
            VmId vm,
            VmEntry.Location at,
            long deadlineMs,
            boolean destroys,
            @Nullable PlannedStop plan) {
        public Stop {
            requireDeadline(deadlineMs);
        }
    }

    /**
     * Shut all guests down, and then power the hosts off.
     *
     * @param hosts the order applies only to these boots, so it never powers off a host that has rebooted since
     * @param deadlineMs the time that the guests have in all
     * @param leftMs what is left of it; negative after the deadline
     */
    public record CellOrder(
            long revision, List<Boot> hosts, long deadlineMs, long leftMs, boolean cancelled, String by) {
        /** Agents keep the greatest order that they have seen. */
        public static final Comparator<CellOrder> ORDER =
                Comparator.comparingLong(CellOrder::revision).thenComparing(CellOrder::cancelled);

        public CellOrder {
            hosts = List.copyOf(hosts);
            requireDeadline(deadlineMs);
            if (leftMs > deadlineMs || leftMs < -DEADLINE_MAX_MS) {
                throw new IllegalArgumentException("leftMs must not exceed deadlineMs, or lie more than a day back");
            }
        }

        public CellOrder withLeft(long ms) {
            return new CellOrder(
                    revision, hosts, deadlineMs, Math.max(-DEADLINE_MAX_MS, Math.min(ms, deadlineMs)), cancelled, by);
        }

        /** Says that the orders up to this one bind nobody any more. It is for no boot, so it stops no shutdown. */
        public static CellOrder over(long revision) {
            return new CellOrder(revision, List.of(), 0, 0, true, "recovery");
        }

        public CellOrder cancellation() {
            return new CellOrder(revision, hosts, deadlineMs, leftMs, true, by);
        }
    }

    /** One boot of a host. */
    public record Boot(HostId host, UUID bootId) {}

    /**
     * What an agent reports of its orders.
     *
     * @param cell the latest order for this boot, if there was one
     * @param powersOff the agent has asked systemd to power the host off
     * @param over the revision of the latest order that binds nobody any more
     * @param retried the VMs that an operator wants restarted although a shutdown of the cell binds this host
     */
    public record Progress(
            UUID bootId,
            List<Asked> guests,
            @Nullable CellOrder cell,
            boolean powersOff,
            @Nullable Long over,
            @Nullable List<VmId> retried) {}

    /**
     * A guest that still runs after an order to stop it.
     *
     * @param overdue its deadline has passed
     * @param trouble the hypervisor's latest error; empty if there is none
     */
    public record Asked(VmId vm, boolean restarts, boolean overdue, String trouble) {}

    static void requireDeadline(long ms) {
        if (ms < 0 || ms > DEADLINE_MAX_MS) {
            throw new IllegalArgumentException("deadlineMs must be from 0 to " + DEADLINE_MAX_MS);
        }
    }
}
