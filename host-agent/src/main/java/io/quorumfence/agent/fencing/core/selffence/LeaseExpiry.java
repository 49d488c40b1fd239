package io.quorumfence.agent.fencing.core.selffence;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.disk.VmDisks;
import io.quorumfence.agent.fencing.core.fencing.Fencing;
import io.quorumfence.agent.fencing.core.host.InventoryView;
import io.quorumfence.agent.fencing.core.host.LocalHost;
import io.quorumfence.agent.fencing.core.lease.Lease;
import io.quorumfence.agent.fencing.core.permit.Permits;
import io.quorumfence.agent.fencing.core.reaction.SelfFencePolicy;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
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

/**
 * Fences this host when its lease ends, by freezing or stopping its VMs or by a reset, before peers restart them.
 * Unless the host freezes, the lease has expired for good, which the code calls <i>latched</i>. The incarnation is
 * <i>cleared</i> once no protected VM or start of it is left. Nothing here waits for a disk, a lock or a peer (I3).
 */
public final class LeaseExpiry {
    /** How often a host whose lease has expired tries again to stop the VMs that are left. */
    static final long RETRY_NS = 2_000 * Timing.MILLI;

    private final CellConfig config;
    private final Timing timing;
    private final AgentContext context;
    private final StorageView workers;
    private final RecordView replica;
    private final LocalHost local;
    private final InventoryView inventory;
    private final SelfFencePolicy policy;
    private final Lease lease;
    private final Fencing fencing;
    private final VmDisks disks;
    private final Permits permits;

    private boolean leaseExpiryStopDone;
    /** The list that was asked for after the lease expiry, and whether it was complete and empty. */
    private long leaseExpiryQuestion;

    private boolean leaseExpiryListedEmpty;
    private long leaseExpiryRetryNs = Timing.NEVER;

    /** qf-fence-helper has been told that every fence claim on this incarnation with a lower token is void. */
    private long spentBelow;

    public LeaseExpiry(
            AgentContext context,
            StorageView workers,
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
        this.workers = workers;
        this.replica = replica;
        this.local = local;
        this.inventory = inventory;
        this.policy = policy;
        this.lease = lease;
        this.fencing = fencing;
        this.disks = disks;
        this.permits = permits;
    }

    /** Call it at every step, before the observation is taken in. */
    public void checkLease(long nowNs, Out out) {
        if (lease.isFrozen()) {
            lease.reasonToGiveUp(nowNs).ifPresent(why -> expireLease(nowNs, out, why));
        } else if (lease.expires(nowNs, out)) {
            freezeOrExpire("its lease expired: " + lease.describeRenewals(nowNs), nowNs, out);
        }
    }

    /** A VM that starts later would not be frozen, and a power command must not wait behind the filter. */
    private void freezeOrExpire(String why, long nowNs, Out out) {
        boolean starts = isStartUnderWay() || (inventory.isStartInFlight() && !context.asksForEachStart());
        if (starts || fencing.mayBeSwitchingOff() || !lease.freeze(nowNs, out)) {
            expireLease(nowNs, out, why);
            return;
        }
        long counter = local.requireIncarnation().counter();
        out.event(new JournalEvent.LeaseLost(context.self(), counter, lease.endNs()));
        out.event(new JournalEvent.SelfFenceStarted(context.self(), counter, Reaction.FREEZE + " because " + why));
    }

    /** The obstacle is newer than the last check. */
    public void freezeRefused(String obstacle, long nowNs, Out out) {
        if (lease.cancelFreeze()) {
            expireLease(nowNs, out, "its lease expired, and it cannot freeze: " + obstacle);
        }
    }

    public void checkIdleClaim(long nowNs, Out out) {
        if (lease.isClaimedWhileIdle(nowNs)) {
            expireLease(nowNs, out, "a peer began to fence it while its agent was stopped");
        }
    }

    public void keeperSeen(LocalObservation.KeeperSeen seen, long nowNs, Out out) {
        boolean latchedByKeeper = local.isJoined()
                && seen.latchedCounter() >= local.requireIncarnation().counter();
        if (latchedByKeeper) {
            expireLease(nowNs, out, "the keeper found its lease expired");
        }
    }

    public void recordApplied(CellRecord record, long nowNs, Out out) {
        spent(record, out);
        ownFate(record, nowNs, out);
    }

    /**
     * Tells qf-fence-helper which fence claims were given up, so that late SSH fencing under them kills no VM. An
     * incarnation has at most one open claim, and tokens grow (I4), so all lower tokens are void too.
     */
    private void spent(CellRecord record, Out out) {
        long below = spentBelow;
        for (Claim claim : record.claims()) {
            boolean own = claim.suspect().equals(context.self())
                    && claim.incarnation().equals(local.incarnation());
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
        Incarnation incarnation = local.requireIncarnation();
        HostEntry entry = record.hosts().get(context.self());
        // A record that does not know this incarnation yet is old or new-made: an alert, no reason to stop anything.
        boolean superseded = entry != null
                && (entry.incarnation().isLaterThan(incarnation)
                        || (entry.incarnation().equals(incarnation) && entry.gone()));
        boolean proven = record.claims().stream()
                .anyMatch(claim -> claim.isProven() && claim.binds(context.self(), incarnation));
        if (superseded || proven) {
            expireLease(
                    nowNs,
                    out,
                    proven ? "the cell record shows it as fenced" : "the cell record shows a later incarnation of it");
        }
    }

    /** Ends this incarnation: it never renews again, whoever answers later. */
    public void expireLease(long nowNs, Out out, String why) {
        long counter = local.requireIncarnation().counter();
        lease.dropHold(nowNs, out);
        local.expireLease();
        leaseExpiryStopDone = false;
        leaseExpiryListedEmpty = false;
        policy.latched(lease.isEndPromised());
        out.event(new JournalEvent.LeaseLost(context.self(), counter, lease.endNs()));
        fencing.abandon(out);
        out.event(new JournalEvent.SelfFenceStarted(
                context.self(), counter, config.action().word() + " because " + why));
        act(nowNs, out);
    }

    /**
     * Carries out the self-fencing action, which may kill all protected VMs or reboot the host. Retries call it too.
     */
    private void act(long nowNs, Out out) {
        // Before anything is stopped, and again by whoever found an expired incarnation after a restart: once the
        // expiry is lifted nothing else bars a start that was admitted before.
        out.command(new LocalCommand.StoreLatch(local.requireIncarnation().counter()));
        leaseExpiryRetryNs = nowNs + RETRY_NS;
        policy.act(nowNs, out);
        if (stopsVms() && !leaseExpiryStopDone) {
            // The next incarnation must wait for the list after this stop, which could otherwise hit that incarnation's
            // VMs.
            leaseExpiryListedEmpty = false;
            leaseExpiryQuestion = 0;
            out.command(new LocalCommand.StopVms(nowNs + timing.actNs(), replica.spared()));
        } else {
            list(out);
        }
    }

    /** Whether this incarnation has ended and takes its VMs with it. */
    public boolean stopsVms() {
        return local.phase() == HostPhase.LATCHED && (policy.stopsVms() || told().isPresent());
    }

    /** Asks anew: a list from before the lease expiry says nothing of a start that was under way. */
    private void list(Out out) {
        leaseExpiryQuestion = context.nextId();
        out.command(new LocalCommand.ListVms(leaseExpiryQuestion));
    }

    /**
     * Every protected VM's process was verified gone: nothing is left for the watchdog to end, unless a start may be
     * under way of which there is no process yet.
     */
    private void stopped(Out out) {
        if (local.phase() == HostPhase.LATCHED && !leaseExpiryStopDone) {
            leaseExpiryStopDone = true;
            if (!inventory.isStartInFlight() && !isMoreToCome() && !policy.isResetOwed()) {
                cleared(out);
                owesNothing(out);
            }
            list(out);
        }
    }

    private void owesNothing(Out out) {
        out.command(new LocalCommand.SetExpiry(
                local.requireIncarnation().counter(), LocalCommand.NO_EXPIRY, lease.endNs()));
    }

    /**
     * Notes on tmpfs that no start is left, because no reset would end one once the keeper's expiry is lifted. The next
     * agent process has seen no VM run, and could not tell that itself. This process need not have read the cell
     * record: the copy on tmpfs has every redemption that a caller was told of.
     */
    private void cleared(Out out) {
        if (!permits.mayStartUnseen() && !permits.mayOlderStart()) {
            permits.markCleared(out);
        }
    }

    /** Takes a list of VMs after the lease has expired. A protected VM that appears late is stopped too. */
    public void listed(LocalObservation.VmsListed listed, Out out) {
        if (local.phase() != HostPhase.LATCHED) {
            return;
        }
        if (inventory.listsProtected()) {
            leaseExpiryListedEmpty = false;
            leaseExpiryStopDone = false;
        } else if (listed.question() == leaseExpiryQuestion && listed.question() != 0) {
            leaseExpiryListedEmpty = listed.complete() && !listed.inFlight() && !isMoreToCome();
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

    /** Whether a new incarnation may begin: nothing of the old one is left, seen after its end. */
    public boolean isCleared() {
        return local.phase() == HostPhase.LATCHED
                && leaseExpiryListedEmpty
                && !policy.isResetOwed()
                && (leaseExpiryStopDone || !policy.stopsVms());
    }

    /** Tries again to stop or list what was left; the keeper's expiry stands meanwhile. */
    public void retry(long nowNs, Out out) {
        boolean owes = !isCleared() || (!leaseExpiryStopDone && told().isPresent());
        if (local.phase() == HostPhase.LATCHED && owes && nowNs >= leaseExpiryRetryNs) {
            act(nowNs, out);
        }
    }

    public void vmsStopped(EffectObservation.VmsStopped stopped, long nowNs, Out out) {
        if (local.phase() != HostPhase.LATCHED || local.incarnation() == null) {
            return;
        }
        out.event(new JournalEvent.SelfFenceEnded(
                context.self(), local.incarnation().counter(), stopped.verifiedGone(), stopped.survivors()));
        // A run that was begun when more was exempt has not looked for all that this host has to stop by now.
        boolean allGone = stopped.verifiedGone() && replica.spared().containsAll(stopped.spared());
        disks.vmsStopped(stopped, allGone, nowNs);
        if (allGone) {
            stopped(out);
        }
    }

    /** Whether the VMs were stopped behind the lease expiry, and a list that was asked for after that showed none. */
    boolean isVerifiedEmpty() {
        return local.phase() == HostPhase.LATCHED && leaseExpiryStopDone && leaseExpiryListedEmpty;
    }

    /** The newest claim that tells exactly this incarnation to end its VMs, as far as its mailboxes show. */
    Optional<FenceToken> told() {
        Optional<FenceToken> newest = Optional.empty();
        if (!isObedient()) {
            return newest;
        }
        for (WorkerState worker : workers.all()) {
            for (MailEntry entry : worker.mail()) {
                boolean mine = local.incarnation() != null
                        && entry.suspectCounter() == local.incarnation().counter()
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
