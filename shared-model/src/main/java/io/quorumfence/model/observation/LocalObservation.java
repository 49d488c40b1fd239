package io.quorumfence.model.observation;

import io.quorumfence.model.AgedClaim;
import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.CephRoutes;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** News of this host for the fencing core, such as its VMs and watchdog, by which it arms, permits and self-fences. */
public sealed interface LocalObservation extends Observation {

    /** Time has passed; carries nothing. */
    record Ticked() implements LocalObservation {}

    /** So many requests for permits follow at once, and shall go into one change of the cell record. */
    record GrantsAnnounced(int count) implements LocalObservation {}

    /** In journals of agents that lengthened their lease for a restart. The core ignores it. */
    record Leaving() implements LocalObservation {}

    /** The host is being shut down: this incarnation has no successor in this boot, unless somebody begins one. */
    record GoingDown(Optional<Long> cellOrder) implements LocalObservation {}

    /**
     * The VMs on this host, libvirt's word and the process table's together.
     *
     * @param complete false when either source could not be read fully
     * @param scanned whether the process table was; a VM that runs is in it, one that libvirt prepares is not
     * @param inFlight starts or incoming migrations not finished
     * @param unnamed whether a start is among them that has no name yet: it may be that of any VM
     * @param question the {@code ListVms} command this answers, 0 for an unasked poll or event
     */
    record VmsListed(
            List<VmSeen> vms, boolean complete, boolean scanned, boolean inFlight, boolean unnamed, long question)
            implements LocalObservation {
        public VmsListed {
            vms = List.copyOf(vms);
        }
    }

    /**
     * What libvirt's definitions of the running VMs say. One that is missing is not known. It is told when it changes,
     * and whenever libvirt has answered too late for a list.
     */
    record VmsDescribed(Map<VmId, VmTraits> vms) implements LocalObservation {
        public VmsDescribed {
            vms = Map.copyOf(vms);
        }
    }

    /**
     * Libvirt's hook: libvirt is done with this VM here; its process has ended, or never was.
     *
     * @param saidNs when the hook said so, on this host's clock
     */
    record VmReleased(VmId vm, long saidNs) implements LocalObservation {}

    /**
     * The disk watch asks to stop a VM whose disk has failed here for long enough.
     *
     * @param path of the disk; empty if no read through the kernel can show that its writes have ended
     * @param better a host that can use the disk; this host itself if the VM only needs a new qemu
     */
    record DiskLost(VmId vm, String path, HostId better, long judgedNs) implements LocalObservation {}

    /** The disk watch asks to reset this host, because the disks of these VMs have hung here for long enough. */
    record DisksHang(List<VmId> vms, long judgedNs) implements LocalObservation {
        public DisksHang {
            vms = List.copyOf(vms);
        }
    }

    /** The disk for which the VM was stopped works here again. Repeated until the VM may start here. */
    record DiskBack(VmId vm) implements LocalObservation {}

    /**
     * Whether libvirt calls the hook; told when it changes.
     *
     * @param trouble why it does not, in one line; empty when it does
     */
    record HookChecked(String trouble) implements LocalObservation {}

    /**
     * What the blocklist guard has found of its Ceph cluster; told when it changes.
     *
     * @param digest of that cluster and of all hosts' addresses; 0 unless the guard takes part in proofs (rule 28)
     * @param isReady Ceph knows this host by a listed address, which has no entry
     */
    record BlocklistChecked(int digest, CephRoutes cluster, boolean isReady) implements LocalObservation {
        public static final BlocklistChecked NOTHING = new BlocklistChecked(0, CephRoutes.NONE, false);
    }

    /** Ceph has a lasting entry for every address of this fence claim's suspect. */
    record BlocklistConfirmed(FenceToken token) implements LocalObservation {}

    /**
     * Whether a stand-in is ready; told when it changes.
     *
     * @param trouble why none is, in one line; empty when one is
     */
    record StandInChecked(String trouble) implements LocalObservation {}

    /**
     * The stand-in has spoken beside this agent. Read after the clock before every step, and told ahead of it.
     *
     * @param spokeNs when it last did, which is also its highest sequence
     * @param leaseEndNs until when it has renewed the lease; 0 if it never has
     */
    record StandInSpoke(long spokeNs, long leaseEndNs, List<Acknowledged> peers) implements LocalObservation {
        public StandInSpoke {
            peers = List.copyOf(peers);
        }

        /** When it last acknowledged some incarnation of that host. */
        public record Acknowledged(HostId host, long atNs) {}
    }

    /** The stand-in killed this agent's predecessor, which made so many in a row. */
    record StandInKilled(long agents) implements LocalObservation {}

    /**
     * Whether this host can freeze its VMs; told at the start and when it changes.
     *
     * @param obstacle why it cannot, in one line; empty when it can
     */
    record FreezeChecked(String obstacle) implements LocalObservation {}

    /** An earlier process of this boot began to freeze the VMs and did not resume them. Told first of all. */
    record FreezeFound() implements LocalObservation {}

    /** What an earlier process, of any boot, kept by {@code StoreAgedClaims}. */
    record AgedClaimsLoaded(List<AgedClaim> claims) implements LocalObservation {
        public AgedClaimsLoaded {
            claims = List.copyOf(claims);
        }
    }

    /**
     * Root let a VM start past the hook's refusal.
     *
     * @param what what was done, with the name and the reason that were given
     */
    record GlassBroken(VmId vm, String what, long saidNs) implements LocalObservation {}

    /**
     * What is known of the watchdog beside that; told when it changes.
     *
     * @param identity what the device calls itself, empty when none is open or it has no name
     * @param askedMs the timeout it was asked for; what it really does is in {@link KeeperSeen}
     * @param nowayout its driver never disarms, so its keeper is never stopped in order
     * @param lastResetByWatchdog the driver says that it reset this host the last time
     * @param trouble why there is no open watchdog, one line; empty when nothing is known to be wrong
     */
    record WatchdogReported(
            String identity, long askedMs, boolean nowayout, boolean lastResetByWatchdog, String trouble)
            implements LocalObservation {
        public static final WatchdogReported NOTHING = new WatchdogReported("", 0, false, false, "");
    }

    /**
     * The keeper's shared memory, read periodically.
     *
     * @param feeding the keeper is alive and its watchdog is open
     * @param latchedCounter highest incarnation counter that has expired for good in the keeper, 0 if none
     * @param watchdogNs the timeout that the device reports
     * @param leads the keeper stops feeding before the expiry, by the lead of this agent's configuration
     * @param lateNs how long after that timeout the device may reset the host; empty in older journals
     * @param idleNumber not 0, and present while the watchdog idles or may begin to. It then resets nothing in time
     * @param leastNs present while the keeper has a spare, and lowers the timeout as the lease ages: the shortest one,
     *     which the device has taken in a trial
     */
    record KeeperSeen(
            boolean feeding,
            long latchedCounter,
            long watchdogNs,
            boolean leads,
            Optional<Long> lateNs,
            Optional<Long> idleNumber,
            Optional<Long> leastNs)
            implements LocalObservation {}

    /** From an operator's command, or from a peer that has had it. */
    record SwitchHeard(CellSwitch order) implements LocalObservation {}
}
