package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.EffectObservation.RecordStored;
import io.quorumfence.model.observation.RequestObservation.EndAsked;
import io.quorumfence.model.observation.RequestObservation.RedeemAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Answers callers that redeem a permit on this host, or give one back. */
final class Redemptions {
    static final long REDEEM_WAIT_NS = 6_000 * Timing.MILLI;

    /**
     * A redemption: armed first, then decided, then on tmpfs, so that a successor of this process knows of the start.
     *
     * @param storing the record version that must be on tmpfs; 0 as long as nothing is decided
     */
    private record RedeemWait(ReplyId reply, VmId vm, long permit, long sinceNs, boolean deciding, long storing) {
        RedeemWait asDeciding() {
            return new RedeemWait(reply, vm, permit, sinceNs, true, 0);
        }

        RedeemWait asStoring(long version) {
            return new RedeemWait(reply, vm, permit, sinceNs, true, version);
        }
    }

    private final PermitContext agent;
    private final LocalPermits permits;
    private final GrantRules rules;
    private final VmEnds ends;

    private final Map<ReplyId, RedeemWait> redeems = new LinkedHashMap<>();

    Redemptions(PermitContext agent, LocalPermits permits, GrantRules rules, VmEnds ends) {
        this.agent = agent;
        this.permits = permits;
        this.rules = rules;
        this.ends = ends;
    }

    void redeemAsked(RedeemAsked asked, long nowNs, Out out) {
        if (!agent.lease.lives(nowNs) || !agent.replica.isRead()) {
            Replies.refuse(
                    asked.reply(), HostRefusal.AGENT_UNFIT.code(), "host " + agent.self() + " has no lease", true, out);
            return;
        }
        if (permits.isEnding(asked.permit()) || permits.isLeftToPeers(asked.permit())) {
            Replies.refuse(
                    asked.reply(),
                    StartRefusal.PERMIT_ENDED.code(),
                    "permit " + asked.permit() + " is being ended",
                    false,
                    out);
            return;
        }
        // Single use: for a second start the last beat, which names the VM, would say that its process was seen.
        if (permits.isSpent(asked.permit())) {
            Replies.refuse(
                    asked.reply(),
                    StartRefusal.PERMIT_ENDED.code(),
                    "VM " + asked.vm() + " has run under this permit",
                    false,
                    out);
            return;
        }
        Optional<String> quarantine = agent.quarantine.holds();
        if (quarantine.isPresent()) {
            String detail = "host " + agent.self() + " waits for an operator's release: " + quarantine.get();
            Replies.refuse(asked.reply(), HostRefusal.QUARANTINE.code(), detail, true, out);
            return;
        }
        redeems.put(asked.reply(), new RedeemWait(asked.reply(), asked.vm(), asked.permit(), nowNs, false, 0));
    }

    void progress(long nowNs, Out out) {
        if (redeems.isEmpty()) {
            return;
        }
        for (RedeemWait wait : List.copyOf(redeems.values())) {
            redeem(wait, nowNs, out);
        }
    }

    /** Rule 12 as mended by decision 0005: a protected VM starts only armed, with the armed terms on a majority. */
    private void redeem(RedeemWait wait, long nowNs, Out out) {
        if (!agent.local.isJoined()) {
            redeems.remove(wait.reply());
            Replies.refuse(
                    wait.reply(),
                    HostRefusal.AGENT_UNFIT.code(),
                    "host " + agent.self() + " lost its lease",
                    true,
                    out);
        } else if (agent.local.goesDown() && !wait.deciding()) {
            // Its hook would refuse the start, and the redeemed permit every other host.
            redeems.remove(wait.reply());
            Replies.refuse(
                    wait.reply(),
                    HostRefusal.AGENT_UNFIT.code(),
                    "host " + agent.self() + " is being shut down",
                    true,
                    out);
        } else if (nowNs - wait.sinceNs() > REDEEM_WAIT_NS + agent.workers.decisionDelayNs()) {
            redeems.remove(wait.reply());
            String why = agent.lease.isArmed()
                    ? wait.storing() > 0
                            ? "the write to the run directory did not finish"
                            : "the quorum storages did not answer"
                    : "neither a storage majority nor a host majority has learnt that the watchdog is armed";
            Replies.refuse(wait.reply(), HostRefusal.NOT_ARMED_IN_TIME.code(), why, true, out);
        } else if (!wait.deciding() && (agent.lease.isArmed() || !agent.policy.canArm())) {
            Optional<Refusal> held = agent.record()
                    .flatMap(record -> record.permit(wait.permit()))
                    .flatMap(permit -> rules.heldSince(permit, nowNs));
            if (held.isPresent()) {
                redeems.remove(wait.reply());
                Replies.refuse(wait.reply(), held.get().code(), held.get().detail(), true, out);
                return;
            }
            if (permits.isAt(wait.permit(), LocalPermit.Stage.PREPARED)) {
                redeems.put(wait.reply(), wait.asStoring(agent.replica.knownVersion()));
                answerStored(out);
                return;
            }
            redeems.put(wait.reply(), wait.asDeciding());
            agent.replica.submit(
                    new RecordChange.RedeemPermit(
                            wait.permit(), wait.vm(), agent.self(), agent.local.requireIncarnation()),
                    new PermitRequest.RedeemWanted(wait.reply(), wait.permit()),
                    nowNs);
        }
    }

    /**
     * A permit is given back. The VM of a redeemed one may be about to start, which no list shows: it ends only for who
     * knows that this is not so, or if nobody was ever told that he may, and when a complete list shows the VM gone.
     */
    void endAsked(EndAsked asked, long nowNs, Out out) {
        Optional<Permit> redeemed = agent.replica.ownRedeemed().stream()
                .filter(permit -> permit.id() == asked.permit())
                .findFirst();
        if (redeemed.isPresent()) {
            permits.of(asked.permit()).withdrawOrder();
            boolean idle = asked.idle() || permits.isUntold(redeemed.get());
            if (idle) {
                permits.of(asked.permit()).spend();
                out.command(new LocalCommand.ListVms(agent.nextId()));
            }
            VmId vm = redeemed.get().vm();
            Replies.refuse(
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
        agent.replica.submit(
                new RecordChange.EndPermit(asked.permit(), false),
                new PermitRequest.EndWanted(asked.reply(), asked.permit()),
                nowNs);
    }

    void decided(PermitRequest.RedeemWanted wanted, CellRecord record, Out out) {
        permits.of(wanted.permit()).redeemed();
        RedeemWait wait = redeems.get(wanted.reply());
        if (wait != null) {
            redeems.put(wanted.reply(), wait.asStoring(record.version()));
            answerStored(out);
        }
    }

    void refused(PermitRequest.RedeemWanted wanted, RegisterOutcome.Refused refused, Out out) {
        redeems.remove(wanted.reply());
        Replies.refuse(wanted.reply(), refused.code(), refused.detail(), false, out);
    }

    boolean isWaiting() {
        return !redeems.isEmpty();
    }

    /** Its caller starts the VM once more under it, and is told yes from a record that may not show the end. */
    boolean isRedeemedAgain(Permit permit) {
        return isWaiting() && redeems.values().stream().anyMatch(wait -> wait.permit() == permit.id());
    }

    void recordStored(RecordStored stored, Out out) {
        if (stored.ok()) {
            answerStored(out);
            return;
        }

        for (RedeemWait wait : List.copyOf(redeems.values())) {
            if (wait.storing() > 0) {
                redeems.remove(wait.reply());
                Replies.refuse(
                        wait.reply(),
                        HostRefusal.NOT_STORED.code(),
                        "the redemption could not be stored in the run directory",
                        true,
                        out);
            }
        }
    }

    /** A successor that knew of no redemption would take a start that hangs for none, and lift the keeper's expiry. */
    private void answerStored(Out out) {
        for (RedeemWait wait : List.copyOf(redeems.values())) {
            if (wait.storing() > 0 && wait.storing() <= agent.replica.storedVersion()) {
                redeems.remove(wait.reply());
                Optional<Permit> permit = agent.record()
                        .flatMap(record -> record.permit(wait.permit()))
                        .filter(Permit::isOpen);
                permit.ifPresent(p -> out.command(new LocalCommand.ListVms(ends.allow(p, out))));
                Replies.answer(wait.reply(), permit, out);
            }
        }
    }
}
