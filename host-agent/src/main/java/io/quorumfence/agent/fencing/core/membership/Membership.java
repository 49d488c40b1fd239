package io.quorumfence.agent.fencing.core.membership;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.fencing.FencingView;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.host.InventoryView;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.permit.Permits;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.agent.fencing.core.selffence.LeaseExpiry;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.Beat;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.observation.RequestObservation.MemberAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Hosts that come to a running cell and leave it (decision 0120). A new one joins only once every host that may be
 * alive has read of it: from then on they read its mail and its votes, and ask for its list of VMs. One that is taken
 * out waits until it has no VM, ends its lease for good, and says so; nothing is ever stopped for it.
 */
public final class Membership {
    private static final long AGAIN_NS = 2_000 * Timing.MILLI;

    private final CellConfig config;
    private final StartupFacts facts;
    private final AgentContext context;
    private final StorageView workers;
    private final RecordClient replica;
    private final HostView local;
    private final InventoryView inventory;
    private final LeaseView lease;
    private final FencingView fencing;
    private final Permits permits;
    private final LeaseExpiry leaseExpiry;

    /** The first version of the record that it saw itself in; 0 before that. */
    private long sinceVersion;

    /** The incarnation that this host ended by itself in order to leave. */
    private @Nullable Incarnation givenUp;

    private boolean leaveAsked;
    private long leaveAgainNs = Timing.NEVER;

    public Membership(
            AgentContext context,
            StorageView workers,
            RecordClient replica,
            HostView local,
            InventoryView inventory,
            LeaseView lease,
            FencingView fencing,
            Permits permits,
            LeaseExpiry leaseExpiry) {
        config = context.config();
        facts = context.facts();
        this.context = context;
        this.workers = workers;
        this.replica = replica;
        this.local = local;
        this.inventory = inventory;
        this.lease = lease;
        this.fencing = fencing;
        this.permits = permits;
        this.leaseExpiry = leaseExpiry;
    }

    // --- an operator's wish

    public void asked(MemberAsked asked, long nowNs, Out out) {
        Optional<Refusal> no = refuse(asked, nowNs);
        if (no.isPresent()) {
            refuse(asked, no.get().code(), no.get().detail(), out);
            return;
        }
        RecordChange change = asked.add()
                ? new RecordChange.AddHost(asked.host(), config.hosts().indexOf(asked.host()))
                : new RecordChange.RemoveHost(asked.host(), asked.off());
        replica.submit(change, new MemberRequest.MemberWanted(asked), nowNs);
    }

    private Optional<Refusal> refuse(MemberAsked asked, long nowNs) {
        if (!lease.lives(nowNs) || !replica.isRead()) {
            return Optional.of(new Refusal(HostRefusal.AGENT_UNFIT, "host " + context.self() + " has no lease"));
        }
        CellRecord record = replica.known().orElseThrow();
        return asked.add() ? notListed(asked.host()) : stillHas(asked.host(), record);
    }

    /** Whoever decides it must be able to go on afterwards. */
    private Optional<Refusal> notListed(HostId host) {
        List<HostId> configured = config.hosts();
        return configured.contains(host)
                ? Optional.empty()
                : Optional.of(new Refusal(
                        CellRefusal.NOT_CONFIGURED,
                        "members in agent.yaml on host " + context.self() + " are " + configured + ", without " + host
                                + "; append it on every host, reload and retry"));
    }

    /** Its VMs are moved first: a host that leaves is asked for nothing, and nothing is stopped on it. */
    private Optional<Refusal> stillHas(HostId host, CellRecord record) {
        HostEntry entry = record.hosts().get(host);
        if (entry == null || entry.gone() || record.isOver(entry)) {
            return Optional.empty();
        }
        boolean here = host.equals(context.self());
        Optional<Beat> beat = workers.newestBeat(host);
        boolean complete = here
                ? inventory.isComplete()
                : beat.isPresent() && beat.get().vms().complete();
        int vms = here
                ? inventory.vms().size()
                : beat.map(seen -> seen.vms().vms().size()).orElse(0);
        return complete && vms == 0
                ? Optional.empty()
                : Optional.of(new Refusal(
                        CellRefusal.VMS_PRESENT,
                        complete
                                ? "host " + host + " has " + Phrases.count(vms, "VM") + "; migrate or stop them first"
                                : "host " + host + " could not list its VMs"));
    }

    public void answered(MemberRequest why, RegisterOutcome outcome, Out out) {
        if (outcome instanceof RegisterOutcome.Decided decided) {
            decided(why, decided.record(), out);
        } else if (outcome instanceof RegisterOutcome.Refused refused) {
            refused(why, refused, out);
        }
    }

    private void decided(MemberRequest why, CellRecord record, Out out) {
        if (why instanceof MemberRequest.MemberWanted wanted) {
            MemberAsked asked = wanted.asked();
            String state = record.standing(asked.host());
            int hosts = record.size() + (state.equals("expected") && record.isNewcomer(asked.host()) ? 1 : 0);
            out.event(new JournalEvent.MemberDecided(asked.host(), state, asked.caller(), asked.by(), asked.why()));
            out.command(new ReplyCommand.ReplyMember(asked.reply(), asked.host(), state, hosts));
        } else {
            leaveAsked = false;
            out.event(new JournalEvent.HostLeft(context.self(), record.version()));
        }
    }

    private void refused(MemberRequest why, RegisterOutcome.Refused refused, Out out) {
        if (why instanceof MemberRequest.MemberWanted wanted) {
            refuse(wanted.asked(), refused.code(), refused.detail(), out);
        } else {
            leaveAsked = false;
            out.event(new JournalEvent.RequestRefused("leave", refused.code(), refused.detail()));
        }
    }

    private static void refuse(MemberAsked asked, String code, String detail, Out out) {
        out.event(new JournalEvent.RequestRefused(
                (asked.add() ? "addition of host " : "removal of host ") + asked.host(), code, detail));
        out.command(new ReplyCommand.ReplyRefused(asked.reply(), code, detail, true));
    }

    // --- a host that comes

    /**
     * Hosts that may live and have not read that this one is a member. They would not look into its mail, nor ask for
     * its VMs before they decide a permit, so it does not exist for them yet, and must not.
     */
    public List<HostId> unaware(CellRecord record) {
        if (!record.isNewcomer(context.self())) {
            return List.of();
        }
        return record.hosts().values().stream()
                .filter(entry -> !entry.gone() && !record.isOver(entry) && !hasRead(entry))
                .map(HostEntry::host)
                .toList();
    }

    private boolean hasRead(HostEntry entry) {
        return workers.newestBeat(entry.host())
                .filter(beat -> !entry.incarnation().isLaterThan(beat.incarnation()))
                .filter(beat -> beat.recordVersion() >= sinceVersion)
                .isPresent();
    }

    // --- a host that leaves

    /** Ends an incarnation that has nothing left to do. */
    public void progress(long nowNs, Out out) {
        CellRecord record = replica.known().orElse(null);
        if (record == null || !isToLeave(record)) {
            return;
        }
        boolean idle = replica.isRead()
                && lease.lives(nowNs)
                && hasNoVm()
                && !lease.isEndPromised()
                && !permits.mayStartUnseen()
                && fencing.isIdle()
                && record.claims().stream().noneMatch(claim -> claim.isOpen() && isParty(claim));
        if (idle) {
            givenUp = local.requireIncarnation();
            leaseExpiry.expireLease(
                    nowNs,
                    out,
                    local.goesDown() ? "this host was shut down" : "an operator removed this host from the cell");
        }
    }

    /** Whether this host has no lease because it was shut down or removed, which is no fault. */
    public boolean hasGivenUpLease() {
        return givenUp != null
                && givenUp.equals(local.incarnation())
                && replica.known().filter(this::isToLeave).isPresent();
    }

    /** Whether no incarnation follows the present one: the host was taken out of the cell, or is shut down. */
    boolean isToLeave(CellRecord record) {
        return local.goesDown() || record.retired().contains(context.self());
    }

    private boolean isParty(Claim claim) {
        return claim.claimer().equals(context.self()) || claim.suspect().equals(context.self());
    }

    /** Nor one that it leaves alone, or whose last writes may be under way: nobody asks a host for it that has left. */
    private boolean hasNoVm() {
        return !inventory.isStartInFlight()
                && inventory.vms().isEmpty()
                && inventory.published().complete()
                && inventory.published().vms().isEmpty();
    }

    /** Records that this host leaves or shuts down. Its incarnation has ended without a VM, or with its kernel. */
    void takeLeave(CellRecord record, long nowNs) {
        HostEntry entry = record.hosts().get(context.self());
        if ((entry == null || entry.gone()) && !local.goesDown()) {
            replica.readAgain(nowNs); // a peer may have added this host again, and died before its next beat
        }
        boolean waits = leaveAsked || nowNs < leaveAgainNs;
        if (entry == null || entry.gone() || waits || !hasNoVm()) {
            return;
        }
        boolean down = !record.retired().contains(context.self());
        boolean told =
                record.standingClaimOn(context.self(), entry.incarnation()).isPresent();
        if (down && (told || !entry.incarnation().equals(local.incarnation()))) {
            return; // a host that shuts down reports only the incarnation that ended here, once (decision 0202)
        }
        Incarnation next = new Incarnation(entry.incarnation().counter() + 1, facts.bootId());
        boolean reborn = next.isRebornFrom(entry.incarnation());
        if (!reborn) {
            permits.endAll(nowNs);
        }
        leaveAsked = true;
        leaveAgainNs = nowNs + AGAIN_NS;
        // In this boot it is the incarnation that the record knows, also where the next one was refused.
        Incarnation incarnation = reborn ? next : entry.incarnation();
        RecordChange change = down
                ? new RecordChange.SayEnded(context.self(), incarnation, local.cellOrder())
                : new RecordChange.TakeLeave(context.self(), incarnation);
        replica.submit(change, new MemberRequest.LeaveWanted(), nowNs);
    }

    public void recordApplied(CellRecord record) {
        sinceVersion = sinceVersion == 0 ? record.version() : sinceVersion;
    }
}
