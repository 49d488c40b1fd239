package io.quorumfence.agent.core.selffence;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.disk.VmDisks;
import io.quorumfence.agent.core.fencing.Fencing;
import io.quorumfence.agent.core.host.InventoryView;
import io.quorumfence.agent.core.host.LocalHost;
import io.quorumfence.agent.core.lease.Lease;
import io.quorumfence.agent.core.permit.Permits;
import io.quorumfence.agent.core.reaction.SelfFencePolicy;
import io.quorumfence.agent.core.replica.RecordView;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.StorageView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Reaction;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.record.CellRecord;
import java.util.Optional;

/** The end of a lease. An expired lease never revives; nothing here waits for a disk, a lock or a peer (I3). */
public final class Latch {
    /** How often a latched host that could not stop everything tries again. */
    static final long RETRY_NS = 2_000 * Timing.MILLI;

    private final CellConfig config;
    private final Timing timing;
    private final AgentContext context;
    private final StorageView lanes;
    private final RecordView replica;
    private final LocalHost local;
    private final InventoryView inventory;
    private final SelfFencePolicy policy;
    private final Lease lease;
    private final Fencing fencing;
    private final VmDisks disks;
    private final Permits permits;

    private boolean latchStopDone;
    /** The list that was asked for after the latch, and whether it was complete and empty. */
    private long latchQuestion;

    private boolean latchListedEmpty;
    private long latchRetryNs = Timing.NEVER;

    /** Every claim on this life with a token below is spent, as far as was told to the helper here. */
    private long spentBelow;

    public Latch(
            AgentContext context,
            StorageView lanes,
            RecordView replica,
            LocalHost local,
            InventoryView inventory,
            SelfFencePolicy policy,
            Lease lease,
            Fencing fencing,
            VmDisks disks,
            Permits permits) {
        config = context.config();
        timing = context.timing();
        this.context = context;
        this.lanes = lanes;
        this.replica = replica;
        this.local = local;
        this.inventory = inventory;
        this.policy = policy;
        this.lease = lease;
        this.fencing = fencing;
        this.disks = disks;
        this.permits = permits;
    }

    public Latch copy(
            AgentContext context,
            StorageView lanes,
            RecordView replica,
            LocalHost local,
            InventoryView inventory,
            SelfFencePolicy policy,
            Lease lease,
            Fencing fencing,
            VmDisks disks,
            Permits permits) {
        Latch twin = new Latch(context, lanes, replica, local, inventory, policy, lease, fencing, disks, permits);
        twin.latchStopDone = latchStopDone;
        twin.latchQuestion = latchQuestion;
        twin.latchListedEmpty = latchListedEmpty;
        twin.latchRetryNs = latchRetryNs;
        twin.spentBelow = spentBelow;
        return twin;
    }

    /** Call it at every step, before the observation is taken in. */
    public void checkLease(long nowNs, Out out) {
        if (lease.isFrozen()) {
            lease.reasonToGiveUp(nowNs).ifPresent(why -> latch(nowNs, out, why));
        } else if (lease.expires(nowNs, out)) {
            freezeOrLatch("its lease expired: " + lease.describeRenewals(nowNs), nowNs, out);
        }
    }

    /** A VM that starts later would not be frozen, and a power command must not wait behind the filter. */
    private void freezeOrLatch(String why, long nowNs, Out out) {
        boolean starts = isStartUnderWay() || (inventory.isStartInFlight() && !context.asksForEachStart());
        if (starts || fencing.mayBeSwitchingOff() || !lease.freeze(nowNs, out)) {
            latch(nowNs, out, why);
            return;
        }
        long counter = local.requireLife().counter();
        out.event(new JournalEvent.LeaseLost(context.self(), counter, lease.endNs()));
        out.event(new JournalEvent.SelfFenceStarted(context.self(), counter, Reaction.FREEZE + " because " + why));
    }

    public void checkIdleClaim(long nowNs, Out out) {
        if (lease.isClaimedWhileIdle(nowNs)) {
            latch(nowNs, out, "a peer began to fence it while its agent was stopped");
        }
    }

    public void keeperSeen(LocalObservation.KeeperSeen seen, long nowNs, Out out) {
        boolean latchedByKeeper =
                local.isJoined() && seen.latchedCounter() >= local.requireLife().counter();
        if (latchedByKeeper) {
            latch(nowNs, out, "the keeper found its lease expired");
        }
    }

    public void recordApplied(CellRecord record, long nowNs, Out out) {
        spent(record, out);
        ownFate(record, nowNs, out);
    }

    /**
     * A claim that was taken back costs nothing: a shell that is sent under it, and comes late, is told so on the spot.
     * For one life at most one claim is open at a time, and tokens grow (I4), so all below are spent with it.
     */
    private void spent(CellRecord record, Out out) {
        long below = spentBelow;
        for (Claim claim : record.claims()) {
            boolean own = claim.suspect().equals(context.self())
                    && claim.incarnation().equals(local.life());
            if (own && !claim.isOpen() && !claim.isProven()) {
                below = Math.max(below, claim.token().value() + 1);
            }
        }
        if (below > spentBelow) {
            spentBelow = below;
            out.command(new LocalCommand.StoreSpent(below));
        }
    }

    private void ownFate(CellRecord record, long nowNs, Out out) {
        if (!local.isJoined()) {
            return;
        }
        Incarnation life = local.requireLife();
        HostEntry entry = record.hosts().get(context.self());
        // A record that does not know this life yet is old or new-made: an alert, no reason to stop anything.
        boolean superseded = entry != null
                && (entry.incarnation().isLaterThan(life)
                        || (entry.incarnation().equals(life) && entry.gone()));
        boolean proven =
                record.claims().stream().anyMatch(claim -> claim.isProven() && claim.binds(context.self(), life));
        if (superseded || proven) {
            latch(
                    nowNs,
                    out,
                    proven ? "the cell record shows it as fenced" : "the cell record shows a later incarnation of it");
        }
    }

    /** Ends this life: it never renews again, whoever answers later. */
    public void latch(long nowNs, Out out, String why) {
        long counter = local.requireLife().counter();
        lease.dropHold(nowNs, out);
        local.latch();
        latchStopDone = false;
        latchListedEmpty = false;
        policy.latched(lease.isEndPromised());
        out.event(new JournalEvent.LeaseLost(context.self(), counter, lease.endNs()));
        fencing.abandon(out);
        out.event(new JournalEvent.SelfFenceStarted(
                context.self(), counter, config.action().word() + " because " + why));
        act(nowNs, out);
    }

    private void act(long nowNs, Out out) {
        // Before anything is stopped, and again by whoever found an expired life after a restart: once the expiry is
        // lifted nothing else bars a start that was admitted before.
        out.command(new LocalCommand.StoreLatch(local.requireLife().counter()));
        latchRetryNs = nowNs + RETRY_NS;
        policy.act(nowNs, out);
        if (stopsVms() && !latchStopDone) {
            // The next life must wait for the list after this stop, which could otherwise hit that life's VMs.
            latchListedEmpty = false;
            latchQuestion = 0;
            out.command(new LocalCommand.StopVms(nowNs + timing.actNs(), replica.spared()));
        } else {
            list(out);
        }
    }

    /** Whether this life has ended and takes its VMs with it. */
    public boolean stopsVms() {
        return local.phase() == HostPhase.LATCHED && (policy.stopsVms() || told().isPresent());
    }

    /** Asks anew: a list from before the latch says nothing of a start that was under way. */
    private void list(Out out) {
        latchQuestion = context.nextId();
        out.command(new LocalCommand.ListVms(latchQuestion));
    }

    /**
     * Every protected VM's process was verified gone: nothing is left for the watchdog to end, unless a start may be
     * under way of which there is no process yet.
     */
    private void stopped(Out out) {
        if (local.phase() == HostPhase.LATCHED && !latchStopDone) {
            latchStopDone = true;
            if (!inventory.isStartInFlight() && !isMoreToCome() && !policy.isResetOwed()) {
                cleared(out);
                owesNothing(out);
            }
            list(out);
        }
    }

    private void owesNothing(Out out) {
        out.command(new LocalCommand.SetExpiry(local.requireLife().counter(), LocalCommand.NO_EXPIRY, lease.endNs()));
    }

    /**
     * With the expiry gone nothing resets this host, so from here on nobody may doubt that it owes nothing: neither the
     * next process, which has seen no VM run, nor a record that is read later. This process may have read none yet; the
     * one on tmpfs has each redemption that anybody was told of.
     */
    private void cleared(Out out) {
        if (!permits.mayStartUnseen() && !permits.mayOlderStart()) {
            permits.markCleared(out);
        }
    }

    /** What comes late is stopped as well. */
    public void listed(LocalObservation.VmsListed listed, Out out) {
        if (local.phase() != HostPhase.LATCHED) {
            return;
        }
        if (inventory.listsProtected()) {
            latchListedEmpty = false;
            latchStopDone = false;
        } else if (listed.question() == latchQuestion && listed.question() != 0) {
            latchListedEmpty = listed.complete() && !listed.inFlight() && !isMoreToCome();
            // With the action reboot the reset itself is what was promised.
            if (isCleared() && !config.action().isReset()) {
                owesNothing(out);
            }
            if (isCleared()) {
                cleared(out);
            }
        }
    }

    /** With no process left: a start, or the last writes of a VM that ended before; a reset ends both. */
    private boolean isMoreToCome() {
        return isStartUnderWay() || disks.holdsWrites();
    }

    /**
     * A permit was redeemed and its VM never seen: a start that hangs in libvirt before its fork leaves nothing to
     * list.
     * Where a watchdog is armed it ends the doubt; what was promised is done, whatever the switch says by now. Where
     * none is, nothing would, and the permit stands in the record whoever joins.
     */
    private boolean isStartUnderWay() {
        return (lease.isEndPromised() || policy.isEndOwed()) && (permits.mayStartUnseen() || permits.mayOlderStart());
    }

    /** Whether a new life may begin: nothing of the old one is left, seen after its end. */
    public boolean isCleared() {
        return local.phase() == HostPhase.LATCHED
                && latchListedEmpty
                && !policy.isResetOwed()
                && (latchStopDone || !policy.stopsVms());
    }

    /** Tries again to stop or list what was left; the keeper's expiry stands meanwhile. */
    public void retry(long nowNs, Out out) {
        boolean owes = !isCleared() || (!latchStopDone && told().isPresent());
        if (local.phase() == HostPhase.LATCHED && owes && nowNs >= latchRetryNs) {
            act(nowNs, out);
        }
    }

    public void vmsStopped(EffectObservation.VmsStopped stopped, long nowNs, Out out) {
        if (local.phase() != HostPhase.LATCHED || local.life() == null) {
            return;
        }
        out.event(new JournalEvent.SelfFenceEnded(
                context.self(), local.life().counter(), stopped.verifiedGone(), stopped.survivors()));
        // A run that was begun when more was exempt has not looked for all that this host has to stop by now.
        boolean allGone = stopped.verifiedGone() && replica.spared().containsAll(stopped.spared());
        disks.vmsStopped(stopped, allGone, nowNs);
        if (allGone) {
            stopped(out);
        }
    }

    /** Whether the VMs were stopped behind the latch, and a list that was asked for after that showed none. */
    boolean isVerifiedEmpty() {
        return local.phase() == HostPhase.LATCHED && latchStopDone && latchListedEmpty;
    }

    /** The newest claim that tells exactly this life to end its VMs, as far as its mailboxes show. */
    Optional<FenceToken> told() {
        Optional<FenceToken> newest = Optional.empty();
        if (!isObedient()) {
            return newest;
        }
        for (Lane lane : lanes.all()) {
            for (MailEntry entry : lane.mail()) {
                boolean mine = local.life() != null
                        && entry.suspectCounter() == local.life().counter()
                        && lease.binds(entry);
                boolean newer = newest.isEmpty() || entry.token().compareTo(newest.get()) > 0;
                if (mine && newer && entry.stage() == MailStage.EXECUTE) {
                    newest = Optional.of(entry.token());
                }
            }
        }
        return newest;
    }

    /** Not with log-only, in shadow mode or switched off: there nothing happens by itself, unless it was promised. */
    private boolean isObedient() {
        return policy.inForce().isEnforceable() || policy.isEndOwed();
    }
}
