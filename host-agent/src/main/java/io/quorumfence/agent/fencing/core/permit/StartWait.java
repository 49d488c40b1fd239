package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.Optional;

/** A start that waits in the hook until this host is armed, and the record that allows it is decided and on tmpfs. */
record StartWait(ReplyId reply, VmId vm, long askedNs, Way way, boolean deciding, Optional<Decided> decided) {
    /**
     * How the VM comes.
     *
     * @param incoming a migration of it begins
     * @param reservation of the migration whose process begins; 0 for any other start
     * @param knownBelow of a migration: permits from this number on came after it had begun
     */
    record Way(boolean incoming, long reservation, long knownBelow) {
        static final Way START = new Way(false, 0, 0);

        /** A migration that begins now. It gets a source only if exactly one other host owns the VM at this time. */
        static Way migration(Optional<CellRecord> record, VmId vm, HostId destination) {
            return new Way(
                    true,
                    0,
                    record.filter(known -> sources(known, vm, destination) == 1)
                            .map(CellRecord::nextNumber)
                            .orElse(0L));
        }

        /** The destination may still own a VM that has just left it. */
        private static long sources(CellRecord record, VmId vm, HostId destination) {
            return record.openPermits(vm).stream()
                    .filter(permit -> !permit.destination().equals(destination))
                    .count();
        }
    }

    /**
     * @param claim the permit under which it may start
     * @param first whether this host held nothing of the VM before
     * @param version the record that shows it; to be on tmpfs before the answer
     * @param spentBelow tokens below it name no claim that stood on this incarnation then
     * @param lost it cannot be kept
     */
    record Decided(Permit claim, boolean first, long version, long spentBelow, boolean lost) {}

    StartWait(ReplyId reply, VmId vm, long askedNs, Way way) {
        this(reply, vm, askedNs, way, false, Optional.empty());
    }

    /** The name of the record entry that stands for this very question. */
    String claim(Incarnation incarnation) {
        return (way.incoming() ? Permit.MOVE_CLAIM : Permit.START_CLAIM) + incarnation.counter() + "-" + askedNs;
    }

    StartWait by(Way other) {
        return new StartWait(reply, vm, askedNs, other, deciding, decided);
    }

    StartWait asDeciding() {
        return new StartWait(reply, vm, askedNs, way, true, Optional.empty());
    }

    StartWait as(Decided what) {
        return new StartWait(reply, vm, askedNs, way, true, Optional.of(what));
    }
}
