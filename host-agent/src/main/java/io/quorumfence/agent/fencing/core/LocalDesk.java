package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.observation.LocalObservation;

/** Routes news of this host, such as its VM list, from {@link AgentCore} to the components that decide by it. */
final class LocalDesk {
    private LocalDesk() {}

    static void take(AgentState s, LocalObservation observation, long nowNs, Out out) {
        if (observation instanceof LocalObservation.VmsListed listed) {
            s.inventory.listed(listed);
            s.disks.vmsListed(listed, s.leaseExpiry.stopsVms(), nowNs);
            s.permits.vmsListed(listed, nowNs, out);
            s.leaseExpiry.listed(listed, out);
            if (listed.complete()) {
                s.alerting.libvirtAnswered(nowNs);
            } else if (isStarting(s)) {
                s.alerting.startsHoldList(nowNs);
            }
        } else if (observation instanceof LocalObservation.VmsDescribed described) {
            s.inventory.described(described);
            s.disks.vmsDescribed();
            if (s.inventory.published().complete()) {
                s.alerting.libvirtAnswered(nowNs);
            }
        } else if (observation instanceof LocalObservation.GrantsAnnounced announced) {
            s.permits.grantsAnnounced(announced.count(), nowNs);
        } else if (observation instanceof LocalObservation.VmReleased released) {
            s.permits.vmReleased(released, out);
        } else if (observation instanceof LocalObservation.DiskLost lost) {
            s.disks.diskLost(lost, nowNs, out);
        } else if (observation instanceof LocalObservation.DisksHang hang) {
            ResetDesk.disksHang(s, hang, nowNs, out);
        } else if (observation instanceof LocalObservation.SwitchHeard heard) {
            s.policy.heard(heard.order(), nowNs, out);
        } else if (observation instanceof LocalObservation.DiskBack back) {
            s.disks.diskBack(back.vm(), nowNs);
        } else if (observation instanceof LocalObservation.GlassBroken broken) {
            s.permits.startForced(broken, nowNs, out);
        } else if (observation instanceof LocalObservation.HookChecked checked) {
            s.context.hookChecked(checked.trouble());
        } else if (observation instanceof LocalObservation.BlocklistChecked checked) {
            s.context.blocklistChecked(checked);
        } else if (observation instanceof LocalObservation.BlocklistConfirmed confirmed) {
            s.fencing.blocklisted(confirmed.token());
        } else if (observation instanceof LocalObservation.KeeperSeen seen) {
            s.watchdog.keeperSeen(seen);
            s.leaseExpiry.keeperSeen(seen, nowNs, out);
        } else if (observation instanceof LocalObservation.WatchdogReported reported) {
            s.watchdog.report(reported, out);
        } else if (observation instanceof LocalObservation.StandInChecked checked) {
            s.briefing.checked(checked.trouble());
        } else if (observation instanceof LocalObservation.StandInKilled killed) {
            s.briefing.killed(killed.agents());
        } else if (observation instanceof LocalObservation.FreezeChecked checked) {
            s.lease.freezeChecked(checked.obstacle());
        } else if (observation instanceof LocalObservation.FreezeFound) {
            s.policy.filterClosed(true);
        } else if (observation instanceof LocalObservation.AgedClaimsLoaded loaded) {
            s.replica.agedLoaded(loaded.claims());
        } else if (observation instanceof LocalObservation.GoingDown down) {
            s.local.shutDown(down.cellOrder());
        } else if (observation instanceof LocalObservation.Ticked) {
            s.witness.progress(s.fencing::abstains, nowNs, out);
            s.replica.storeAged(nowNs, out);
            s.replica.noteUsage();
        }
    }

    /** From the request for a start until libvirt has listed its process. */
    private static boolean isStarting(AgentState s) {
        return s.permits.isStartWaiting()
                || (s.local.isJoined() && s.permits.mayStartUnseen())
                || s.inventory.hasUndescribed();
    }
}
