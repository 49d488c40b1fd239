package io.quorumfence.agent.core;

import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;

/** The end of a lease. An expired lease never revives; nothing here waits for a disk, a lock or a peer (I3). */
final class Latch {
    /** How often a latched host that could not stop everything tries again. */
    static final long RETRY_NS = 2_000 * Timing.MILLI;

    private Latch() {}

    static void check(AgentState s, long nowNs, Out out) {
        if (s.isJoined() && nowNs >= s.leaseEndNs() && hasNotBegun(s)) {
            s.lease.floorNs = nowNs;
        }
        boolean over = s.isJoined() && nowNs >= s.leaseEndNs();
        if (over && ReactionRules.endsLife(s)) {
            latch(s, nowNs, out, "lease ended: " + EarlyWarning.planes(s, nowNs));
        } else if (over != s.leaseLossTold) {
            // Nobody counts on the end of a host that promised none, so its lease may live again (decision 0004).
            s.leaseLossTold = over;
            if (over) {
                out.event(new JournalEvent.LeaseLost(s.self(), s.requireLife().counter(), s.leaseEndNs()));
                ReactionRules.lost(s, nowNs, out);
            }
        }
    }

    /**
     * Whether this process found no end promised, and has told its keeper nothing yet. It is as good as one that starts
     * now; a latch would owe a reset that no watchdog enforces (rule 4, decision 0004).
     */
    private static boolean hasNotBegun(AgentState s) {
        return !s.facts.endPromised()
                && !s.idle.binds()
                && s.lease.toldExpiryNs == Timing.NEVER
                && s.lease.floorNs == s.facts.processStartNs();
    }

    /** Ends this life: it never renews again, whoever answers later. */
    static void latch(AgentState s, long nowNs, Out out, String why) {
        long counter = s.requireLife().counter();
        s.phase = HostPhase.LATCHED;
        s.latchStopDone = false;
        s.latchListedEmpty = false;
        ReactionRules.latched(s, s.arming.bounded());
        out.event(new JournalEvent.LeaseLost(s.self(), counter, s.leaseEndNs()));
        s.works.values().stream()
                .filter(work -> work.locked)
                .forEach(work -> out.command(new LocalCommand.ReleaseLock(work.id, work.suspect)));
        s.works.clear();
        out.event(new JournalEvent.SelfFenceStarted(s.self(), counter, s.config.action() + " because " + why));
        act(s, nowNs, out);
    }

    private static void act(AgentState s, long nowNs, Out out) {
        // Before anything is stopped, and again by whoever found an expired life after a restart: once the expiry is
        // lifted nothing else bars a start that was admitted before.
        out.command(new LocalCommand.StoreLatch(s.requireLife().counter()));
        s.latchRetryNs = nowNs + RETRY_NS;
        ReactionRules.act(s, nowNs, out);
        if (stopsVms(s) && !s.latchStopDone) {
            out.command(new LocalCommand.StopVms(nowNs + s.timing.actNs(), s.spared()));
        } else {
            list(s, out);
        }
    }

    /** Whether this life has ended and takes its VMs with it. */
    static boolean stopsVms(AgentState s) {
        return s.phase == HostPhase.LATCHED
                && (ReactionRules.stopsVms(s) || Pill.told(s).isPresent());
    }

    /** Asks anew: a list from before the latch says nothing of a start that was under way. */
    private static void list(AgentState s, Out out) {
        s.latchQuestion = s.nextId();
        out.command(new LocalCommand.ListVms(s.latchQuestion));
    }

    /**
     * Every protected VM's process was verified gone: nothing is left for the watchdog to end, unless a start may be
     * under way of which there is no process yet.
     */
    static void stopped(AgentState s, Out out) {
        if (s.phase == HostPhase.LATCHED && !s.latchStopDone) {
            s.latchStopDone = true;
            if (!s.vmsInFlight && !isMoreToCome(s) && !ReactionRules.isResetOwed(s)) {
                cleared(s, out);
                owesNothing(s, out);
            }
            list(s, out);
        }
    }

    private static void owesNothing(AgentState s, Out out) {
        out.command(new LocalCommand.SetExpiry(s.requireLife().counter(), LocalCommand.NO_EXPIRY, s.leaseEndNs()));
    }

    /**
     * With the expiry gone nothing resets this host, so from here on nobody may doubt that it owes nothing: neither the
     * next process, which has seen no VM run, nor a record that is read later. This process may have read none yet; the
     * one on tmpfs has each redemption that anybody was told of.
     */
    private static void cleared(AgentState s, Out out) {
        if (!mayStartUnseen(s) && !mayOlderStart(s)) {
            s.reacting.clearedCounter = s.requireLife().counter();
            out.command(new LocalCommand.StoreCleared(s.requireLife().counter()));
        }
    }

    /** Whoever is found cleared speaks for the lives before it, too, whose permits may not have ended yet. */
    static boolean mayOlderStart(AgentState s) {
        return s.ownPermits().stream()
                .anyMatch(
                        permit -> mayStart(s, permit) && s.requireLife().isLaterThan(permit.destinationIncarnation()));
    }

    /** Whether a start under it may be under way, whichever life of this boot redeemed it. */
    static boolean mayStart(AgentState s, Permit permit) {
        return isUnseen(s, permit) && permit.destinationIncarnation().counter() > s.reacting.clearedCounter;
    }

    /** What comes late is stopped as well. */
    static void listed(AgentState s, LocalObservation.VmsListed listed, Out out) {
        if (s.phase != HostPhase.LATCHED) {
            return;
        }
        if (s.listsProtected()) {
            s.latchListedEmpty = false;
            s.latchStopDone = false;
        } else if (listed.question() == s.latchQuestion && listed.question() != 0) {
            s.latchListedEmpty = listed.complete() && !listed.inFlight() && !isMoreToCome(s);
            // With the action reboot the reset itself is what was promised.
            if (isCleared(s) && !s.config.action().isReset()) {
                owesNothing(s, out);
            }
            if (isCleared(s)) {
                cleared(s, out);
            }
        }
    }

    /** With no process left: a start, or the last writes of a VM that ended before; a reset ends both. */
    private static boolean isMoreToCome(AgentState s) {
        return isStartUnderWay(s) || LastWrites.areHeld(s);
    }

    /**
     * A permit was redeemed and its VM never seen: a start that hangs in libvirt before its fork leaves nothing to
     * list.
     * Where a watchdog is armed it ends the doubt; what was promised is done, whatever the switch says by now. Where
     * none is, nothing would, and the permit stands in the record whoever joins.
     */
    private static boolean isStartUnderWay(AgentState s) {
        return (s.arming.bounded() || s.reacting.owed) && (mayStartUnseen(s) || mayOlderStart(s));
    }

    /**
     * Whether this life redeemed a permit whose VM was never seen here. Not once it was found cleared: a latched life
     * redeems nothing any more.
     */
    static boolean mayStartUnseen(AgentState s) {
        return mayStartUnseen(s, s.requireLife());
    }

    static boolean mayStartUnseen(AgentState s, Incarnation life) {
        if (s.reacting.clearedCounter == life.counter()) {
            return false;
        }
        if (s.record().isEmpty()) {
            return true; // an earlier process of this life had one, and it is lost
        }
        return s.ownPermits().stream()
                .anyMatch(permit ->
                        isUnseen(s, permit) && permit.destinationIncarnation().equals(life));
    }

    /** Redeemed, and its VM was never seen. */
    private static boolean isUnseen(AgentState s, Permit permit) {
        return permit.stage() == PermitStage.REDEEMED
                && !permit.isMove()
                && !s.permits.seenRunning.contains(permit.id());
    }

    /** Whether a new life may begin: nothing of the old one is left, seen after its end. */
    static boolean isCleared(AgentState s) {
        return s.phase == HostPhase.LATCHED
                && s.latchListedEmpty
                && !ReactionRules.isResetOwed(s)
                && (s.latchStopDone || !ReactionRules.stopsVms(s));
    }

    /** Tries again to stop or list what was left; the keeper's expiry stands meanwhile. */
    static void retry(AgentState s, long nowNs, Out out) {
        boolean owes = !isCleared(s) || (!s.latchStopDone && Pill.told(s).isPresent());
        if (s.phase == HostPhase.LATCHED && owes && nowNs >= s.latchRetryNs) {
            act(s, nowNs, out);
        }
    }
}
