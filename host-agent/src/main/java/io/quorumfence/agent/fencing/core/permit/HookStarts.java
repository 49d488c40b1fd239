package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.permit.StartWait.Way;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.RequestObservation.ArrivalAsked;
import io.quorumfence.model.observation.RequestObservation.StartAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Answers libvirt's hook, which asks whether a VM may start here now. The answer is yes only if this host is armed,
 * where it can and must be, and the cell record shows that this incarnation owns the VM. That takes a VM claim made for
 * this very start (decision 0052), or an unused permit that this host granted itself for recovery (rule 23).
 */
final class HookStarts {
    /** A start may have to wait for the arming of its host, for the end of its last permit, and for its claim. */
    private static final int DECISIONS = 3;

    private final PermitContext agent;
    private final LocalPermits permits;
    private final GrantRules rules;
    private final VmEnds ends;
    private final Migrations migrations;
    private final NamedInBeats beats;
    private final HandoverWait handover;

    private final Map<ReplyId, StartWait> starts = new LinkedHashMap<>();
    /** What slow storage adds to the deadline. It does not shrink while a start waits. */
    private long extraNs;

    HookStarts(
            PermitContext agent,
            LocalPermits permits,
            GrantRules rules,
            VmEnds ends,
            Migrations migrations,
            NamedInBeats beats) {
        this.agent = agent;
        this.permits = permits;
        this.rules = rules;
        this.ends = ends;
        this.migrations = migrations;
        this.beats = beats;
        handover = new HandoverWait(agent);
    }

    void asked(StartAsked asked, Out out) {
        Way way = asked.incoming() ? handover.migration(asked.vm(), asked.askedNs()) : Way.START;
        asked(new StartWait(asked.reply(), asked.vm(), asked.askedNs(), way), asked.remains(), out);
    }

    void arrivalAsked(ArrivalAsked asked, Out out) {
        Way way = new Way(false, asked.reservation(), 0);
        asked(new StartWait(asked.reply(), asked.vm(), asked.askedNs(), way), asked.remains(), out);
    }

    private void asked(StartWait wait, long remains, Out out) {
        if (agent.config.hook().mode() == HookMode.OFF) {
            refuse(wait, HostRefusal.HOOK_OFF.code(), "this agent's hook.mode is off", out);
        } else if (remains != 0) {
            String detail = "qemu process " + remains + " belongs to this VM, or to a VM that cannot be identified";
            refuse(wait, HostRefusal.PROCESS_REMAINS.code(), detail, out);
        } else {
            starts.put(wait.reply(), wait);
        }
    }

    void progress(long nowNs, Out out) {
        handover.noteRecord(nowNs);
        if (starts.isEmpty()) {
            extraNs = 0;
        } else {
            extraNs = Math.max(extraNs, agent.config.hook().extraNs(DECISIONS * agent.workers.decisionDelayNs()));
            starts.replaceAll((reply, wait) -> handover.withSource(wait, nowNs));
            List.copyOf(starts.values()).forEach(wait -> judge(wait, nowNs, out));
        }
        ends.progress(out);
        migrations.expire(this::isArriving, nowNs);
    }

    long extraNs() {
        return extraNs;
    }

    private boolean isLate(StartWait wait, long nowNs) {
        return nowNs - wait.askedNs() > agent.config.hook().answerNs() + extraNs;
    }

    boolean isWaiting() {
        return !starts.isEmpty();
    }

    boolean isStarting(VmId vm) {
        return starts.values().stream().anyMatch(wait -> wait.vm().equals(vm));
    }

    private boolean isArriving(VmId vm) {
        return starts.values().stream()
                .anyMatch(wait -> wait.vm().equals(vm) && !wait.way().equals(Way.START));
    }

    boolean needsArming() {
        for (StartWait start : starts.values()) {
            if (!agent.replica.spares(start.vm())) {
                return true;
            }
        }
        return false;
    }

    private void judge(StartWait wait, long nowNs, Out out) {
        if (wait.decided().isPresent()) {
            String no = finish(wait, wait.decided().get(), nowNs, out);
            if (!no.isEmpty()) {
                refuse(wait, no, "the host gave up its ownership of the VM before the start; try again", out);
                giveBack(wait.decided().get(), nowNs);
            }
            return;
        }
        boolean late = isLate(wait, nowNs);
        if (agent.local.phase() == HostPhase.LATCHED || agent.local.goesDown()) {
            String why = agent.local.goesDown()
                    ? "host " + agent.self() + " is being shut down"
                    : "host " + agent.self() + " lost its lease and is fencing itself";
            refuse(wait, HostRefusal.AGENT_UNFIT.code(), why, out);
            return;
        }
        Optional<String> quarantine = agent.quarantine.holds();
        if (quarantine.isPresent()) {
            String detail = "host " + agent.self() + " waits for an operator's release: " + quarantine.get();
            refuse(wait, HostRefusal.QUARANTINE.code(), detail, out);
            return;
        }
        boolean fit = agent.lease.lives(nowNs) && agent.replica.isRead();
        // Of a VM that its host leaves alone the keeper promises nothing; its claim is taken all the same.
        boolean armed = agent.lease.isArmed() || !agent.policy.canArm() || agent.replica.spares(wait.vm());
        if (late) {
            String code = fit
                    ? armed ? HostRefusal.NO_ANSWER_IN_TIME.code() : HostRefusal.NOT_ARMED_IN_TIME.code()
                    : HostRefusal.AGENT_UNFIT.code();
            String detail = fit
                    ? armed
                            ? "the quorum storages did not answer"
                            : "a majority did not learn that the watchdog is armed"
                    : "host " + agent.self() + " did not get a lease";
            refuse(wait, code, detail + " in time; try again", out);
        } else if (!wait.deciding() && fit && armed) {
            decide(wait, nowNs, out);
        }
    }

    /** Admits the start once its record is on tmpfs. Returns the code of a refusal, or "" if there is none yet. */
    private String finish(StartWait wait, StartWait.Decided decided, long nowNs, Out out) {
        boolean fit = agent.lease.lives(nowNs) && agent.quarantine.holds().isEmpty();
        if (!fit || isClaimed(agent.record().orElseThrow())) {
            return HostRefusal.AGENT_UNFIT.code();
        }
        long id = decided.claim().id();
        boolean stands =
                agent.record().orElseThrow().permit(id).filter(Permit::isOpen).isPresent();
        if (!stands || permits.isEnding(id)) {
            return StartRefusal.PERMIT_ENDED.code();
        }
        if (decided.lost()) {
            return HostRefusal.NOT_STORED.code();
        }
        if (isLate(wait, nowNs)) {
            return HostRefusal.NO_ANSWER_IN_TIME.code();
        }
        if (decided.version() <= agent.replica.storedVersion()) {
            admit(wait, decided.claim(), decided.spentBelow(), out);
        }
        return "";
    }

    /** Fit and armed: what this host holds of the VM decides what has to be written first. */
    private void decide(StartWait wait, long nowNs, Out out) {
        if (!isFirst(wait)) {
            return; // one after the other; libvirt does not start a VM twice at a time, but a caller may ask twice
        }
        VmId vm = wait.vm();
        List<Permit> own = agent.replica.ownPermits().stream()
                .filter(permit -> permit.vm().equals(vm))
                .toList();
        if (own.stream().anyMatch(permit -> permits.isEnding(permit.id()))) {
            return; // its end is being decided; then it is claimed anew
        }
        CellRecord record = agent.record().orElseThrow();
        if (isClaimed(record)) {
            refuse(wait, HostRefusal.BOOT_BARRIER.code(), "a fence claim on host " + agent.self() + " is open", out);
            return;
        }
        if (own.isEmpty() && isFull()) {
            String detail = "host " + agent.self() + " already has "
                    + agent.replica.capacity().hostVms() + " VMs, the most that its heartbeat can list";
            refuse(wait, HostRefusal.HOST_FULL.code(), detail, out);
            return;
        }
        if (migrations.isMove(wait, own)) {
            Optional<Refusal> no = migrations.decide(wait, own, nowNs);
            if (no.isEmpty()) {
                starts.put(wait.reply(), wait.asDeciding());
            } else if (!handover.delays(wait, no.get(), nowNs)) {
                refuse(wait, no.get().code(), no.get().detail(), out);
            }
            return;
        }
        decideStart(wait, own, record, nowNs, out);
    }

    private void decideStart(StartWait wait, List<Permit> own, CellRecord record, long nowNs, Out out) {
        VmId vm = wait.vm();
        Optional<Permit> granted = own.stream()
                .filter(permit -> permit.stage() == PermitStage.GRANTED
                        && permit.destinationIncarnation().equals(agent.local.requireIncarnation()))
                .findFirst();
        Optional<Refusal> held =
                granted.isPresent() ? rules.heldSince(granted.get(), nowNs) : rules.heldElsewhere(vm, ground(own));
        if (held.isPresent() ? handover.delays(wait, held.get(), nowNs) : handover.awaitsOwner(wait, nowNs)) {
            return;
        }
        if (held.isPresent()) {
            // A newer record, which is being read, may show the proof that the caller already knows of.
            String advice = agent.fencing.retryAdvice(vm, nowNs);
            if (advice.isEmpty() || agent.replica.heardVersion() <= record.version()) {
                refuse(wait, held.get().code(), held.get().detail() + advice, out);
            }
            return;
        }
        Optional<Permit> ordered = own.stream()
                .filter(permit -> permit.isHeldBy(agent.self(), agent.local.requireIncarnation())
                        && permits.isAt(permit.id(), LocalPermit.Stage.ORDERED))
                .findFirst();
        if (ordered.isPresent() && !beats.mayName(vm)) {
            admit(wait, ordered.get(), record.nextNumber(), out);
            return;
        }
        starts.put(wait.reply(), wait.asDeciding());
        if (granted.isPresent()) {
            agent.replica.submit(
                    new RecordChange.RedeemPermit(
                            granted.get().id(), vm, agent.self(), agent.local.requireIncarnation()),
                    new PermitRequest.StartWanted(
                            wait.reply(), vm, granted.get().requestId(), false),
                    nowNs);
        } else {
            claim(wait, own.isEmpty(), nowNs);
        }
    }

    /** Starts that are being decided count, or a burst would pass the limit. */
    private boolean isFull() {
        long coming = starts.values().stream()
                .filter(other -> other.deciding() && other.decided().isEmpty())
                .count();
        return Math.max(agent.replica.ownPermits().size(), agent.inventory.vms().size()) + coming
                >= agent.replica.capacity().hostVms();
    }

    /** Takes a VM claim for this start. A redeemed permit is not enough: the record must show each start by itself. */
    private void claim(StartWait wait, boolean first, long nowNs) {
        String claim = wait.claim(agent.local.requireIncarnation());
        agent.replica.submit(
                new RecordChange.TakeClaim(claim, wait.vm(), agent.self(), agent.local.requireIncarnation()),
                new PermitRequest.StartWanted(wait.reply(), wait.vm(), claim, first),
                nowNs);
    }

    /** The host whose word or proof a permit rests on: its newest beat may be older, as at the redemption. */
    private Optional<HostId> ground(List<Permit> own) {
        return own.stream()
                .filter(permit -> permit.isHeldBy(agent.self(), agent.local.requireIncarnation()) && !permit.isClaim())
                .map(Permit::lastHost)
                .findFirst();
    }

    private boolean isFirst(StartWait wait) {
        for (StartWait other : starts.values()) {
            if (other.vm().equals(wait.vm())) {
                return other.reply().equals(wait.reply());
            }
        }
        return false;
    }

    void decided(PermitRequest.StartWanted wanted, CellRecord record, long nowNs) {
        StartWait wait = starts.get(wanted.reply());
        record.permits().stream()
                .filter(permit ->
                        permit.requestId().equals(wanted.claim()) && permit.vm().equals(wanted.vm()))
                .filter(permit ->
                        agent.local.incarnation() != null && permit.isHeldBy(agent.self(), agent.local.incarnation()))
                .findFirst()
                .ifPresent(claim -> {
                    if (wait != null && !wanted.claim().equals(wait.claim(agent.local.requireIncarnation()))) {
                        claim(wait, false, nowNs);
                        return;
                    }
                    StartWait.Decided decided =
                            new StartWait.Decided(claim, wanted.first(), record.version(), record.nextNumber(), false);
                    if (wait == null) {
                        giveBack(decided, nowNs);
                    } else {
                        starts.put(wait.reply(), wait.as(decided));
                    }
                });
    }

    /**
     * Fails the starts whose record could not be stored on tmpfs. The next agent process would not know their VM
     * claims, so it would overlook a start that hangs, and lift the keeper's expiry.
     */
    void recordStored(EffectObservation.RecordStored stored) {
        if (stored.ok()) {
            return;
        }
        for (StartWait wait : List.copyOf(starts.values())) {
            wait.decided()
                    .filter(it -> it.version() > agent.replica.storedVersion())
                    .ifPresent(it -> starts.put(
                            wait.reply(),
                            wait.as(new StartWait.Decided(
                                    it.claim(), it.first(), it.version(), it.spentBelow(), true))));
        }
    }

    /** Gives up a VM claim under which the hook admitted no start. Any other permit may still be used, and stays. */
    private void giveBack(StartWait.Decided decided, long nowNs) {
        Permit late = decided.claim();
        boolean claim = late.isClaim() && decided.first();
        if (claim && !permits.isEnding(late.id())) {
            permits.end(late.id(), true, nowNs);
        } else if (late.isClaim()) {
            // In the place of a permit whose VM may be here after all: it ends like that of a VM that has.
            permits.of(late.id()).spend();
        }
    }

    private boolean isClaimed(CellRecord record) {
        return agent.local.incarnation() == null
                || record.standingClaimOn(agent.self(), agent.local.incarnation())
                        .isPresent()
                || record.isBarred(agent.self());
    }

    private void admit(StartWait wait, Permit claim, long spentBelow, Out out) {
        starts.remove(wait.reply());
        if (wait.way().incoming()) {
            out.event(new JournalEvent.StartAdmitted(wait.vm(), claim.id(), "migration"));
            out.command(new ReplyCommand.ReplyAdmitted(wait.reply(), wait.vm(), claim.id(), spentBelow));
            return;
        }
        ends.admitted(wait.vm(), wait.askedNs());
        long question = ends.allow(claim, out);
        out.event(new JournalEvent.StartAdmitted(wait.vm(), claim.id(), claim.isClaim() ? "claim" : "permit"));
        out.command(new ReplyCommand.ReplyAdmitted(wait.reply(), wait.vm(), claim.id(), spentBelow));
        out.command(new LocalCommand.ListVms(question));
    }

    void refused(PermitRequest.StartWanted wanted, RegisterOutcome.Refused refused, long nowNs, Out out) {
        StartWait wait = starts.get(wanted.reply());
        if (wait != null) {
            refuse(wait, refused.code(), refused.detail() + agent.fencing.retryAdvice(wait.vm(), nowNs), out);
        }
    }

    private void refuse(StartWait wait, String code, String detail, Out out) {
        starts.remove(wait.reply());
        out.event(new JournalEvent.StartRefused(wait.vm(), code, detail));
        out.command(new ReplyCommand.ReplyRefused(wait.reply(), code, detail, true));
    }
}
