package io.quorumfence.agent.core.disk;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What this host knows of storages that are lost to it while it is well seen, and of the VMs that had disks there. */
final class LostStorages {
    /** A storage whose VMs are ended here when it is lost to this host alone. */
    record Watched(StorageSpec spec, long lostNs) {}

    /** A read of a VM's disk that has not come back yet. */
    record Look(StorageId storage, VmId vm, long begunNs) {}

    /**
     * A VM that was ended here for the loss of its storage.
     *
     * @param goneNs when it was seen to be gone
     * @param drained whether a read that was begun after that has come back: so has all that the VM had written
     */
    record Ended(StorageId storage, String disk, long work, long goneNs, boolean drained) {
        boolean isGone() {
            return goneNs != Timing.NEVER;
        }

        Ended goneAt(long nowNs) {
            return new Ended(storage, disk, work, nowNs, false);
        }

        Ended asDrained() {
            return new Ended(storage, disk, work, goneNs, true);
        }
    }

    /** One storage that is lost to this host, and VMs that run here have disks there. */
    static final class Loss {
        final long sinceNs;
        long askedNs = Timing.NEVER;
        long work;
        /** Who can use it, and when it said so. */
        final Map<HostId, Long> usable = new HashMap<>();
        /** VMs whose disk the kernel has given up on, and when it said so. */
        final Map<VmId, Long> dead = new HashMap<>();

        List<VmId> vms = List.of();
        String verdict = "";

        Loss(long sinceNs) {
            this.sinceNs = sinceNs;
        }

        Loss copy() {
            Loss twin = new Loss(sinceNs);
            twin.askedNs = askedNs;
            twin.work = work;
            twin.usable.putAll(usable);
            twin.dead.putAll(dead);
            twin.vms = vms;
            twin.verdict = verdict;
            return twin;
        }
    }

    static final LostStorages NONE = new LostStorages(List.of());

    final List<Watched> watched;
    final Map<StorageId, Loss> losses = new TreeMap<>();
    /** Until when no more VMs are ended for a storage. */
    final Map<StorageId, Long> quietUntilNs = new HashMap<>();

    final Map<Long, Look> looks = new HashMap<>();
    final Map<VmId, Ended> ended = new LinkedHashMap<>();
    /** When what was ended was last looked after, and when it is killed again. */
    long settledNs = Timing.NEVER;

    long againNs = Timing.NEVER;

    private LostStorages(List<Watched> watched) {
        this.watched = watched;
    }

    static LostStorages of(CellConfig config) {
        return new LostStorages(config.storages().stream()
                .filter(spec -> !spec.care().maintenance())
                .flatMap(spec -> spec.care().lostAfter().stream().map(after -> new Watched(spec, after.toNanos())))
                .toList());
    }

    LostStorages copy() {
        if (watched.isEmpty()) {
            return this; // it never changes then
        }
        LostStorages twin = new LostStorages(watched);
        losses.forEach((id, loss) -> twin.losses.put(id, loss.copy()));
        twin.quietUntilNs.putAll(quietUntilNs);
        twin.looks.putAll(looks);
        twin.ended.putAll(ended);
        twin.settledNs = settledNs;
        twin.againNs = againNs;
        return twin;
    }
}
