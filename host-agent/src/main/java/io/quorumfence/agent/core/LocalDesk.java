package io.quorumfence.agent.core;

import io.quorumfence.config.HookMode;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import java.util.ArrayList;
import java.util.List;

/** Takes in what the host itself shows. */
final class LocalDesk {
    private LocalDesk() {}

    static void take(AgentState s, LocalObservation observation, long nowNs, Out out) {
        if (observation instanceof LocalObservation.VmsListed listed) {
            s.vms = listed.vms();
            s.vmsComplete = listed.complete();
            s.vmsInFlight = listed.inFlight();
            LastWrites.listed(s, listed.complete(), nowNs);
            StorageLossRules.listed(s, listed, nowNs);
            VmList told = toTell(s, listed);
            if (!told.equals(s.vmList)) {
                s.vmList = told;
                // Siblings shall know at once what runs here.
                s.lanes.values().forEach(lane -> lane.nextBeatNs = Timing.NEVER);
            }
            HookDesk.listed(s, listed, out);
            PermitDesk.listed(s, listed, nowNs, out);
            Latch.listed(s, listed, out);
        } else if (observation instanceof LocalObservation.VmsDescribed described) {
            s.permits.traits = described.vms();
            LastWrites.described(s);
        } else if (observation instanceof LocalObservation.VmReleased released) {
            VmEnds.released(s, released, out);
        } else if (observation instanceof LocalObservation.GlassBroken broken) {
            HookDesk.glassBroken(s, broken, nowNs, out);
        } else if (observation instanceof LocalObservation.KeeperSeen seen) {
            s.keeperFeeding = seen.feeding();
            s.keeperWatchdogNs = seen.watchdogNs();
            boolean latchedByKeeper =
                    s.isJoined() && seen.latchedCounter() >= s.requireLife().counter();
            if (latchedByKeeper) {
                Latch.latch(s, nowNs, out, "the keeper has latched this life");
            }
        } else if (observation instanceof LocalObservation.WatchdogReported reported) {
            watchdog(s, reported, out);
        } else if (observation instanceof LocalObservation.Leaving) {
            ArmingRules.leave(s);
        } else if (observation instanceof LocalObservation.GoingDown) {
            s.member.goesDown = asksForEachStart(s);
        } else if (observation instanceof LocalObservation.Ticked) {
            PromiseRules.progress(s, nowNs, out);
        }
    }

    /** The VMs that beats name from now on. */
    private static VmList toTell(AgentState s, LocalObservation.VmsListed listed) {
        List<VmId> here = new ArrayList<>(StorageLossRules.stillWriting(s));
        for (VmSeen seen : listed.vms()) {
            if (seen.pid() > 0 || !mayBeStarting(s, seen.vm())) {
                here.add(seen.vm());
            }
        }
        return new VmList(here, listed.complete() || (listed.scanned() && asksForEachStart(s)));
    }

    /**
     * Then what has no process yet has a claim in the record, and libvirt's word adds nothing that siblings have to
     * know: one libvirtd that hangs would bar the starts of the whole cell (decision 0201).
     */
    static boolean asksForEachStart(AgentState s) {
        return s.config.hook().mode() == HookMode.ENFORCE;
    }

    /**
     * A VM without a process of which this life holds a redeemed permit. The record tells of it; a beat that named it
     * would tell a claimer that its process was seen, and a shell that finds none would prove this host (rule 10).
     */
    private static boolean mayBeStarting(AgentState s, VmId vm) {
        return s.life != null && PermitDesk.holds(s, vm);
    }

    private static void watchdog(AgentState s, LocalObservation.WatchdogReported reported, Out out) {
        if (!reported.trouble().isEmpty() && !reported.trouble().equals(s.watchdog.trouble())) {
            out.event(new JournalEvent.WatchdogMissing(s.self(), reported.trouble()));
        }
        if (!reported.identity().isEmpty() && !reported.identity().equals(s.watchdog.identity())) {
            out.event(new JournalEvent.WatchdogFound(
                    s.self(),
                    reported.identity(),
                    reported.askedMs(),
                    reported.nowayout(),
                    reported.lastResetByWatchdog()));
        }
        s.watchdog = reported;
    }
}
