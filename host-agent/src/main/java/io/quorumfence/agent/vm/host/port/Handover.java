package io.quorumfence.agent.vm.host.port;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.VmEntry;

/**
 * What the source of one migration remembers until only one copy of the guest is left. The guest arrives paused, and
 * the source then has that copy resumed (released) or killed (discarded), so that the two never both run. A handover
 * may outlast the migration, and the agent's process.
 *
 * @param name the domain's
 * @param wasRunning its owner had not paused the guest
 */
public record Handover(Migrate order, String name, Mark mark, boolean wasRunning, Outcome outcome) {

    /**
     * The destination's copy carries this in its metadata until it is released.
     *
     * @param token tells the migrations of one source apart
     * @param from where the guest ran when the migration began
     * @param run that run's number in the catalog
     */
    public record Mark(long token, VmEntry.Location from, long run) {}

    /** Which copy goes on. It never changes from one host to the other. */
    public enum Outcome {
        OPEN,
        /** The source's copy can never run again. */
        LEFT,
        /** As {@link #STAYED}, but libvirt has not resumed the guest. */
        HELD,
        /** The destination's copy must never run. */
        STAYED
    }

    /** What libvirt's files say of the source's copy. */
    public enum Source {
        /** libvirt has the job, and may still resume the guest. */
        MIGRATING,
        /** The destination has confirmed that it has the guest, so libvirt ends this copy or has ended it. */
        CONFIRMED,
        /** A migration has left it paused, and libvirt has no job for it. */
        HELD,
        /** It has no migration, or has ended for another reason. */
        OTHER
    }

    public VmId vm() {
        return order.vm();
    }

    public Handover with(Outcome next) {
        return new Handover(order, name, mark, wasRunning, next);
    }
}
