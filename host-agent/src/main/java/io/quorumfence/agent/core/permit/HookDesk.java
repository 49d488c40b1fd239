package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Refusal;
import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.permit.PermitState.StartWait;
import io.quorumfence.agent.core.permit.PermitState.StartWait.Way;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.RequestObservation.ArrivalAsked;
import io.quorumfence.model.observation.RequestObservation.StartAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Answers libvirt's hook: may this VM start here, now? Yes only when this host is armed and the record shows a claim
 * of this life on the VM that was taken for this very start (decision 0052). Everything else is no, and a no changes
 * nothing.
 */
final class HookDesk {
    private static final long GLASS_TOLD_NS = 3_600_000 * Timing.MILLI;

    private HookDesk() {}

    static void asked(PermitState s, StartAsked asked, Out out) {
        Way way = asked.incoming() ? Way.migration(s.record(), asked.vm()) : Way.START;
        asked(s, new StartWait(asked.reply(), asked.vm(), asked.askedNs(), way), asked.remains(), out);
    }

    static void arrivalAsked(PermitState s, ArrivalAsked asked, Out out) {
        Way way = new Way(false, asked.reservation(), 0);
        asked(s, new StartWait(asked.reply(), asked.vm(), asked.askedNs(), way), asked.remains(), out);
    }

    private static void asked(PermitState s, StartWait wait, long remains, Out out) {
        if (s.config.hook().mode() == HookMode.OFF) {
            refuse(s, wait, HostRefusal.HOOK_OFF.code(), "this agent's hook.mode is off", out);
        } else if (remains != 0) {
            String detail = "qemu process " + remains + " belongs to this VM, or to a VM that cannot be identified";
            refuse(s, wait, HostRefusal.PROCESS_REMAINS.code(), detail, out);
        } else {
            s.starts.put(wait.reply(), wait);
        }
    }

    static void progress(PermitState s, long nowNs, Out out) {
        if (!s.starts.isEmpty()) {
            List.copyOf(s.starts.values()).forEach(wait -> judge(s, wait, nowNs, out));
        }
        if (!s.early.isEmpty() && s.local.life() != null && s.record().isPresent()) {
            List<LocalObservation.VmReleased> early = List.copyOf(s.early.values());
            s.early.clear();
            early.forEach(released -> VmEnds.released(s, released, out));
        }
        MoveDesk.expire(s, nowNs);
        if (!s.glass.isEmpty()) {
            s.glass.values().removeIf(glass -> nowNs > glass.untilNs());
        }
        if (s.config.hook().isAsked()) {
            RunningClaims.claimRunning(s, nowNs);
        }
    }

    private static void judge(PermitState s, StartWait wait, long nowNs, Out out) {
        if (wait.decided().isPresent()) {
            String no = finish(s, wait, wait.decided().get(), nowNs, out);
            if (!no.isEmpty()) {
                refuse(s, wait, no, "the host gave up its ownership of the VM before the start; try again", out);
                giveBack(s, wait.decided().get(), nowNs);
            }
            return;
        }
        boolean late = nowNs - wait.askedNs() > s.config.hook().answerNs();
        if (s.local.phase() == HostPhase.LATCHED || s.local.goesDown()) {
            String why = s.local.goesDown()
                    ? "host " + s.self() + " is being shut down"
                    : "host " + s.self() + " lost its lease and is fencing itself";
            refuse(s, wait, HostRefusal.AGENT_UNFIT.code(), why, out);
            return;
        }
        Optional<String> quarantine = s.quarantine.holds();
        if (quarantine.isPresent()) {
            String detail = "host " + s.self() + " waits for an operator's release: " + quarantine.get();
            refuse(s, wait, HostRefusal.QUARANTINE.code(), detail, out);
            return;
        }
        boolean fit = s.lease.lives(nowNs) && s.replica.isRead();
        // Of a VM that its host leaves alone the keeper promises nothing; its claim is taken all the same.
        boolean armed = s.lease.isArmed() || !s.policy.canArm() || s.replica.spares(wait.vm());
        if (late) {
            String code = fit
                    ? armed ? HostRefusal.NO_ANSWER_IN_TIME.code() : HostRefusal.NOT_ARMED_IN_TIME.code()
                    : HostRefusal.AGENT_UNFIT.code();
            String detail = fit
                    ? armed
                            ? "the quorum storages did not answer"
                            : "a majority did not learn that the watchdog is armed"
                    : "host " + s.self() + " did not get a lease";
            refuse(s, wait, code, detail + " in time; try again", out);
        } else if (!wait.deciding() && fit && armed) {
            decide(s, wait, nowNs, out);
        }
    }

    /** Decided: yes once it is kept. Gives the code of a refusal, empty when there is none (yet). */
    private static String finish(PermitState s, StartWait wait, StartWait.Decided decided, long nowNs, Out out) {
        boolean fit = s.lease.lives(nowNs) && s.quarantine.holds().isEmpty();
        if (!fit || isClaimed(s, s.record().orElseThrow())) {
            return HostRefusal.AGENT_UNFIT.code();
        }
        long id = decided.claim().id();
        boolean stands =
                s.record().orElseThrow().permit(id).filter(Permit::isOpen).isPresent();
        if (!stands || s.ending.contains(id)) {
            return StartRefusal.PERMIT_ENDED.code();
        }
        if (decided.lost()) {
            return HostRefusal.NOT_STORED.code();
        }
        if (nowNs - wait.askedNs() > s.config.hook().answerNs()) {
            return HostRefusal.NO_ANSWER_IN_TIME.code();
        }
        if (decided.version() <= s.replica.storedVersion()) {
            admit(s, wait, decided.claim(), decided.spentBelow(), out);
        }
        return "";
    }

    /** Fit and armed: what this host holds of the VM decides what has to be written first. */
    private static void decide(PermitState s, StartWait wait, long nowNs, Out out) {
        if (!isFirst(s, wait)) {
            return; // one after the other; libvirt does not start a VM twice at a time, but a caller may ask twice
        }
        VmId vm = wait.vm();
        List<Permit> own = s.replica.ownPermits().stream()
                .filter(permit -> permit.vm().equals(vm))
                .toList();
        if (own.stream().anyMatch(permit -> s.ending.contains(permit.id()))) {
            return; // its end is being decided; then it is claimed anew
        }
        CellRecord record = s.record().orElseThrow();
        if (isClaimed(s, record)) {
            refuse(s, wait, HostRefusal.BOOT_BARRIER.code(), "a fence claim on host " + s.self() + " is open", out);
            return;
        }
        if (own.isEmpty() && isFull(s)) {
            String detail = "host " + s.self() + " already has "
                    + s.replica.capacity().hostVms() + " VMs, the most that its heartbeat can list";
            refuse(s, wait, HostRefusal.HOST_FULL.code(), detail, out);
            return;
        }
        if (MoveDesk.isMove(s, wait, own)) {
            MoveDesk.decide(s, wait, own, nowNs, out);
            return;
        }
        Optional<Permit> granted = own.stream()
                .filter(permit -> permit.stage() == PermitStage.GRANTED
                        && permit.destinationIncarnation().equals(s.local.requireLife()))
                .findFirst();
        Optional<Refusal> held = granted.isPresent()
                ? GrantRules.heldSince(s, granted.get(), nowNs)
                : GrantRules.heldElsewhere(s, vm, ground(s, own));
        if (held.isPresent()) {
            // A newer record, which is being read, may show the proof that the caller already knows of.
            String advice = s.fencing.retryAdvice(vm, nowNs);
            if (advice.isEmpty() || s.replica.heardVersion() <= record.version()) {
                refuse(s, wait, held.get().code(), held.get().detail() + advice, out);
            }
            return;
        }
        s.starts.put(wait.reply(), wait.asDeciding());
        if (granted.isPresent()) {
            s.replica.submit(
                    new RecordChange.RedeemPermit(granted.get().id(), vm, s.self(), s.local.requireLife()),
                    new PermitRequest.StartWanted(
                            wait.reply(), vm, granted.get().requestId(), false),
                    nowNs);
        } else {
            claim(s, wait, own.isEmpty(), nowNs);
        }
    }

    /** Starts that are being decided count, or a burst would pass the limit. */
    private static boolean isFull(PermitState s) {
        long coming = s.starts.values().stream()
                .filter(other -> other.deciding() && other.decided().isEmpty())
                .count();
        return Math.max(s.replica.ownPermits().size(), s.inventory.vms().size()) + coming
                >= s.replica.capacity().hostVms();
    }

    /** A redeemed permit is the right to this, not to the start: of each start its own claim tells. */
    private static void claim(PermitState s, StartWait wait, boolean first, long nowNs) {
        String claim = claimOf(s, wait);
        s.replica.submit(
                new RecordChange.TakeClaim(claim, wait.vm(), s.self(), s.local.requireLife()),
                new PermitRequest.StartWanted(wait.reply(), wait.vm(), claim, first),
                nowNs);
    }

    static String claimOf(PermitState s, StartWait wait) {
        String kind = wait.way().incoming() ? Permit.MOVE_CLAIM : Permit.START_CLAIM;
        return kind + s.local.requireLife().counter() + "-" + wait.askedNs();
    }

    /** The host whose word or proof a permit rests on: its newest beat may be older, as at the redemption. */
    private static Optional<HostId> ground(PermitState s, List<Permit> own) {
        return own.stream()
                .filter(permit -> permit.isHeldBy(s.self(), s.local.requireLife()) && !permit.isClaim())
                .map(Permit::lastHost)
                .findFirst();
    }

    private static boolean isFirst(PermitState s, StartWait wait) {
        for (StartWait other : s.starts.values()) {
            if (other.vm().equals(wait.vm())) {
                return other.reply().equals(wait.reply());
            }
        }
        return false;
    }

    static void decided(PermitState s, PermitRequest.StartWanted wanted, CellRecord record, long nowNs) {
        StartWait wait = s.starts.get(wanted.reply());
        record.permits().stream()
                .filter(permit ->
                        permit.requestId().equals(wanted.claim()) && permit.vm().equals(wanted.vm()))
                .filter(permit -> s.local.life() != null && permit.isHeldBy(s.self(), s.local.life()))
                .findFirst()
                .ifPresent(claim -> {
                    if (wait != null && !wanted.claim().equals(claimOf(s, wait))) {
                        claim(s, wait, false, nowNs);
                        return;
                    }
                    StartWait.Decided decided =
                            new StartWait.Decided(claim, wanted.first(), record.version(), record.nextNumber(), false);
                    if (wait == null) {
                        giveBack(s, decided, nowNs);
                    } else {
                        s.starts.put(wait.reply(), wait.as(decided));
                    }
                });
    }

    /** A successor that knew of no claim would take a start that hangs for none, and lift the keeper's expiry. */
    static void recordStored(PermitState s, EffectObservation.RecordStored stored) {
        if (stored.ok()) {
            return;
        }
        for (StartWait wait : List.copyOf(s.starts.values())) {
            wait.decided()
                    .filter(it -> it.version() > s.replica.storedVersion())
                    .ifPresent(it -> s.starts.put(
                            wait.reply(),
                            wait.as(new StartWait.Decided(
                                    it.claim(), it.first(), it.version(), it.spentBelow(), true))));
        }
    }

    /** Nobody was told yes under it, so there is nothing it could stand for; a permit may still be used. */
    private static void giveBack(PermitState s, StartWait.Decided decided, long nowNs) {
        Permit late = decided.claim();
        boolean claim = late.isClaim() && decided.first();
        if (claim && !s.ending.contains(late.id())) {
            s.end(late.id(), true, nowNs);
        } else if (late.isClaim()) {
            // In the place of a permit whose VM may be here after all: it ends like that of a VM that has.
            s.seenRunning.add(late.id());
        }
    }

    private static boolean isClaimed(PermitState s, CellRecord record) {
        return s.local.life() == null
                || record.standingClaimOn(s.self(), s.local.life()).isPresent()
                || record.isBarred(s.self());
    }

    private static void admit(PermitState s, StartWait wait, Permit claim, long spentBelow, Out out) {
        s.starts.remove(wait.reply());
        if (wait.way().incoming()) {
            MoveDesk.admit(s, wait, claim, spentBelow, out);
            return;
        }
        s.admittedNs.put(wait.vm(), wait.askedNs());
        long question = PermitDesk.allow(s, claim, out);
        out.event(new JournalEvent.StartAdmitted(wait.vm(), claim.id(), "claim"));
        out.command(new ReplyCommand.ReplyAdmitted(wait.reply(), wait.vm(), claim.id(), spentBelow));
        out.command(new LocalCommand.ListVms(question));
    }

    static void refused(
            PermitState s, PermitRequest.StartWanted wanted, RegisterOutcome.Refused refused, long nowNs, Out out) {
        StartWait wait = s.starts.get(wanted.reply());
        if (wait != null) {
            refuse(s, wait, refused.code(), refused.detail() + s.fencing.retryAdvice(wait.vm(), nowNs), out);
        }
    }

    /** Before the list is judged: whether a sight of a VM whose start was allowed counts from now on. */
    static void listed(PermitState s, LocalObservation.VmsListed listed, Out out) {
        if (s.sightsFrom.isEmpty()) {
            return;
        }
        s.sightsFrom
                .keySet()
                .retainAll(s.replica.permits().stream().map(Permit::id).collect(Collectors.toSet()));
        if (listed.complete()) {
            s.sightsFrom.values().removeIf(question -> question <= listed.question());
        }
        if (listed.question() == 0) {
            // The answer may have been an incomplete one.
            s.sightsFrom.values().stream()
                    .max(Long::compare)
                    .ifPresent(question -> out.command(new LocalCommand.ListVms(question)));
        }
    }

    static void glassBroken(PermitState s, LocalObservation.GlassBroken broken, long nowNs, Out out) {
        s.glass.put(broken.vm(), new PermitState.Glass(broken.what(), nowNs + GLASS_TOLD_NS));
        out.event(new JournalEvent.StartForced(broken.vm(), broken.what()));
    }

    static void refuse(PermitState s, StartWait wait, String code, String detail, Out out) {
        s.starts.remove(wait.reply());
        out.event(new JournalEvent.StartRefused(wait.vm(), code, detail));
        out.command(new ReplyCommand.ReplyRefused(wait.reply(), code, detail, true));
    }

    static void alerts(PermitState s, List<StandingAlert> alerts) {
        s.glass.forEach((vm, glass) -> alerts.add(new StandingAlert(
                AlertCode.START_FORCED,
                AlertSubject.of(s.self(), List.of(vm)),
                "VM " + vm + " was started on " + s.self() + " through break-glass: " + glass.what() + ".")));
        s.refusedClaims.forEach((vm, no) -> alerts.add(new StandingAlert(
                StartRefusal.PERMIT_EXISTS.is(no.code()) ? AlertCode.VM_CLAIMED_ELSEWHERE : AlertCode.VM_UNCLAIMED,
                AlertSubject.of(s.self(), List.of(vm)),
                "VM " + vm + " runs on " + s.self() + ", which cannot record that it owns the VM (" + no.code() + "): "
                        + no.detail() + ".")));
    }
}
