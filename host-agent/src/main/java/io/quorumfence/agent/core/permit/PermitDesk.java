package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Refusal;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.EffectObservation.RecordStored;
import io.quorumfence.model.observation.RequestObservation.EndAsked;
import io.quorumfence.model.observation.RequestObservation.RedeemAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.List;
import java.util.Optional;

/** Redemption and the end of permits on this host. */
final class PermitDesk {
    static final long REDEEM_WAIT_NS = 6_000 * Timing.MILLI;

    private PermitDesk() {}

    /**
     * Somebody started a VM here by hand after this host had said that it is not here: whoever has not used that word
     * yet shall not. A redemption meanwhile wins in the record.
     */
    private static void endUnfounded(PermitState s, long nowNs) {
        if (s.inventory.vms().isEmpty()) {
            return;
        }
        for (Permit permit : s.replica.permits()) {
            boolean unfounded = permit.stage() == PermitStage.GRANTED
                    && !permit.isMove()
                    && permit.lastHost().equals(s.self())
                    && !permit.destination().equals(s.self())
                    && s.inventory.runs(permit.vm());
            if (unfounded && s.lease.lives(nowNs)) {
                s.end(permit.id(), false, nowNs);
            }
        }
    }

    /** Whether this life holds a redeemed permit for the VM. */
    static boolean holds(PermitState s, VmId vm) {
        for (Permit permit : s.replica.ownPermits()) {
            if (permit.vm().equals(vm) && permit.isHeldBy(s.self(), s.local.requireLife())) {
                return true;
            }
        }
        return false;
    }

    static void redeemAsked(PermitState s, RedeemAsked asked, long nowNs, Out out) {
        if (!s.lease.lives(nowNs) || !s.replica.isRead()) {
            refuse(asked.reply(), HostRefusal.AGENT_UNFIT.code(), "host " + s.self() + " has no lease", true, out);
            return;
        }
        if (s.ending.contains(asked.permit()) || s.givenUp.containsKey(asked.permit())) {
            refuse(
                    asked.reply(),
                    StartRefusal.PERMIT_ENDED.code(),
                    "permit " + asked.permit() + " is being ended",
                    false,
                    out);
            return;
        }
        // Single use: for a second start the last beat, which names the VM, would say that its process was seen.
        if (s.seenRunning.contains(asked.permit())) {
            refuse(
                    asked.reply(),
                    StartRefusal.PERMIT_ENDED.code(),
                    "VM " + asked.vm() + " has run under this permit",
                    false,
                    out);
            return;
        }
        Optional<String> quarantine = s.quarantine.holds();
        if (quarantine.isPresent()) {
            String detail = "host " + s.self() + " waits for an operator's release: " + quarantine.get();
            refuse(asked.reply(), HostRefusal.QUARANTINE.code(), detail, true, out);
            return;
        }
        s.redeems.put(
                asked.reply(), new PermitState.RedeemWait(asked.reply(), asked.vm(), asked.permit(), nowNs, false, 0));
    }

    static void progress(PermitState s, long nowNs, Out out) {

        PermitExpiry.progress(s, nowNs, out);
        endUnfounded(s, nowNs);
        if (s.absences.isEmpty() && s.redeems.isEmpty()) {
            return;
        }
        Absences.progress(s, nowNs, out);
        for (PermitState.RedeemWait wait : List.copyOf(s.redeems.values())) {
            redeem(s, wait, nowNs, out);
        }
    }

    /** Rule 12 as mended by decision 0005: a protected VM starts only armed, with the armed terms on a majority. */
    private static void redeem(PermitState s, PermitState.RedeemWait wait, long nowNs, Out out) {
        if (!s.local.isJoined()) {
            s.redeems.remove(wait.reply());
            refuse(wait.reply(), HostRefusal.AGENT_UNFIT.code(), "host " + s.self() + " lost its lease", true, out);
        } else if (s.local.goesDown() && !wait.deciding()) {
            // Its hook would refuse the start, and the redeemed permit every other host.
            s.redeems.remove(wait.reply());
            refuse(wait.reply(), HostRefusal.AGENT_UNFIT.code(), "host " + s.self() + " is being shut down", true, out);
        } else if (nowNs - wait.sinceNs() > REDEEM_WAIT_NS + s.lanes.decisionDelayNs()) {
            s.redeems.remove(wait.reply());
            String why = s.lease.isArmed()
                    ? wait.storing() > 0
                            ? "the write to the run directory did not finish"
                            : "the quorum storages did not answer"
                    : "neither a storage majority nor a host majority has learnt that the watchdog is armed";
            refuse(wait.reply(), HostRefusal.NOT_ARMED_IN_TIME.code(), why, true, out);
        } else if (!wait.deciding() && (s.lease.isArmed() || !s.policy.canArm())) {
            Optional<Refusal> held = s.record()
                    .flatMap(record -> record.permit(wait.permit()))
                    .flatMap(permit -> GrantRules.heldSince(s, permit, nowNs));
            if (held.isPresent()) {
                s.redeems.remove(wait.reply());
                refuse(wait.reply(), held.get().code(), held.get().detail(), true, out);
                return;
            }
            s.redeems.put(wait.reply(), wait.asDeciding());
            s.replica.submit(
                    new RecordChange.RedeemPermit(wait.permit(), wait.vm(), s.self(), s.local.requireLife()),
                    new PermitRequest.RedeemWanted(wait.reply(), wait.permit()),
                    nowNs);
        }
    }

    /**
     * Redeemed by this life, and nobody was told that he may start the VM: it took too long, could not be kept, or its
     * agent had ended by then. A claim stands for a start or a VM, and ends by what is seen of that.
     */
    static boolean isUntold(PermitState s, Permit permit) {
        return s.local.life() != null
                && permit.isHeldBy(s.self(), s.local.life())
                && !permit.isClaim()
                && !s.told.contains(permit.id());
    }

    /** An earlier agent said yes only to what the record on tmpfs shows; where there is none, the cell's does. */
    static void toldBefore(PermitState s, CellRecord record) {
        record.permits().stream()
                .filter(permit -> permit.stage() == PermitStage.REDEEMED)
                .forEach(permit -> s.told.add(permit.id()));
    }

    /**
     * A permit is given back. The VM of a redeemed one may be about to start, which no list shows: it ends only for who
     * knows that this is not so, or if nobody was ever told that he may, and when a complete list shows the VM gone.
     */
    static void endAsked(PermitState s, EndAsked asked, long nowNs, Out out) {
        Optional<Permit> redeemed = s.replica.ownRedeemed().stream()
                .filter(permit -> permit.id() == asked.permit())
                .findFirst();
        if (redeemed.isPresent()) {
            boolean idle = asked.idle() || isUntold(s, redeemed.get());
            if (idle) {
                s.seenRunning.add(asked.permit());
                out.command(new LocalCommand.ListVms(s.nextId()));
            }
            VmId vm = redeemed.get().vm();
            refuse(
                    asked.reply(),
                    StartRefusal.PERMIT_REDEEMED.code(),
                    "permit " + asked.permit() + " was redeemed; "
                            + (idle
                                    ? "it ends as soon as the host has verified that VM " + vm + " is gone"
                                    : "VM " + vm
                                            + " may be running or starting. If nothing is starting it, repeat with "
                                            + "--idle"),
                    idle,
                    out);
            return;
        }
        s.replica.submit(
                new RecordChange.EndPermit(asked.permit(), false),
                new PermitRequest.EndWanted(asked.reply(), asked.permit()),
                nowNs);
    }

    static void decided(PermitState s, PermitRequest why, CellRecord record, Out out) {
        if (why instanceof PermitRequest.GrantWanted wanted) {
            Optional<Permit> permit = record.permits().stream()
                    .filter(p -> p.requestId().equals(wanted.requestId()) && p.vm().equals(wanted.vm()) && p.isOpen())
                    .findFirst();
            answer(wanted.reply(), permit, out);
        } else if (why instanceof PermitRequest.RedeemWanted wanted) {
            // A VM that was seen under this permit before is no sign of the start that follows now.
            s.seenRunning.remove(wanted.permit());
            PermitState.RedeemWait wait = s.redeems.get(wanted.reply());
            if (wait != null) {
                s.redeems.put(wanted.reply(), wait.asStoring(record.version()));
                answerStored(s, out);
            }
        } else if (why instanceof PermitRequest.EndWanted wanted) {
            answer(wanted.reply(), record.permit(wanted.permit()), out);
        } else if (why instanceof PermitRequest.OwnEndWanted wanted) {
            s.ending.remove(wanted.permit());
            s.seenRunning.remove(wanted.permit());
            s.told.remove(wanted.permit());
        }
    }

    static void recordStored(PermitState s, RecordStored stored, Out out) {
        HookDesk.recordStored(s, stored);

        if (stored.ok()) {

            answerStored(s, out);
            return;
        }

        for (PermitState.RedeemWait wait : List.copyOf(s.redeems.values())) {
            if (wait.storing() > 0) {
                s.redeems.remove(wait.reply());
                refuse(
                        wait.reply(),
                        HostRefusal.NOT_STORED.code(),
                        "the redemption could not be stored in the run directory",
                        true,
                        out);
            }
        }
    }

    /** A successor that knew of no redemption would take a start that hangs for none, and lift the keeper's expiry. */
    private static void answerStored(PermitState s, Out out) {
        for (PermitState.RedeemWait wait : List.copyOf(s.redeems.values())) {
            if (wait.storing() > 0 && wait.storing() <= s.replica.storedVersion()) {
                s.redeems.remove(wait.reply());
                Optional<Permit> permit = s.record()
                        .flatMap(record -> record.permit(wait.permit()))
                        .filter(Permit::isOpen);
                permit.ifPresent(p -> out.command(new LocalCommand.ListVms(allow(s, p, out))));
                answer(wait.reply(), permit, out);
            }
        }
    }

    /**
     * A start may follow now. A list that was begun before shows the VM as it was under this permit earlier; gives the
     * question of the first one that counts, for the caller to ask.
     */
    static long allow(PermitState s, Permit permit, Out out) {
        long question = s.nextId();
        s.told.add(permit.id());
        s.seenRunning.remove(permit.id());
        s.sightsFrom.put(permit.id(), question);
        lift(s, permit.vm(), out);
        return question;
    }

    static void lift(PermitState s, VmId vm, Out out) {
        s.endsFrom.remove(vm);
        s.barriers.lift(vm, out);
    }

    private static void answer(ReplyId reply, Optional<Permit> permit, Out out) {
        if (permit.isPresent()) {
            out.event(new JournalEvent.PermitDecided(permit.get()));
            out.command(new ReplyCommand.ReplyPermit(reply, permit.get()));
        } else {
            refuse(reply, StartRefusal.PERMIT_ENDED.code(), "the permit is no longer in the cell record", false, out);
        }
    }

    static void refused(PermitState s, PermitRequest why, RegisterOutcome.Refused refused, Out out) {
        ReplyId reply = null;
        if (why instanceof PermitRequest.GrantWanted wanted) {
            reply = wanted.reply();
        } else if (why instanceof PermitRequest.RedeemWanted wanted) {
            s.redeems.remove(wanted.reply());
            reply = wanted.reply();
        } else if (why instanceof PermitRequest.EndWanted wanted) {
            reply = wanted.reply();
        } else if (why instanceof PermitRequest.OwnEndWanted wanted) {
            s.ending.remove(wanted.permit());
        }
        if (reply != null) {
            refuse(reply, refused.code(), refused.detail(), false, out);
        }
    }

    static void refuse(ReplyId reply, String code, String detail, boolean retryable, Out out) {
        out.event(new JournalEvent.RequestRefused("request", code, detail));
        out.command(new ReplyCommand.ReplyRefused(reply, code, detail, retryable));
    }
}
