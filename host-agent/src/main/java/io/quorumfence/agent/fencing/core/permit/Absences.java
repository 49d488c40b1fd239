package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.Quarantine;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.ReplyCommand.Absence;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.EffectObservation.BarrierStored;
import io.quorumfence.model.observation.LocalObservation.VmsListed;
import io.quorumfence.model.observation.RequestObservation.AbsenceAsked;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Answers whether a VM is absent from this host, which lets it start elsewhere without fencing. The host first bars
 * starts of the VM and only then lists its VMs, so that no start can slip in after the list.
 */
final class Absences {
    static final long ABSENCE_WAIT_NS = 3_000 * Timing.MILLI;

    /** So long a question after the VM waits for storages; a gate waits for 2 s, and lists take a part of that. */
    static final long WAIT_NS = 1_100 * Timing.MILLI;

    /** In the place of the number of the list that a question waits for: it waits for a storage. */
    private static final long FOR_STORAGE = -1;

    /** A host-says question: barrier first, then a fresh list. */
    private record AbsenceWait(ReplyId reply, VmId vm, long sinceNs, long question) {
        AbsenceWait asking(long other) {
            return new AbsenceWait(reply, vm, sinceNs, other);
        }
    }

    private final PermitContext agent;
    private final LocalPermits permits;
    private final VmEnds ends;
    private final HookStarts hook;

    private final Map<ReplyId, AbsenceWait> absences = new LinkedHashMap<>();

    Absences(PermitContext agent, LocalPermits permits, VmEnds ends, HookStarts hook) {
        this.agent = agent;
        this.permits = permits;
        this.ends = ends;
        this.hook = hook;
    }

    boolean isWaiting() {
        return !absences.isEmpty();
    }

    boolean isAsked(VmId vm) {
        return absences.values().stream().anyMatch(wait -> wait.vm().equals(vm));
    }

    /** Rule 10: the barrier first, then the list; what starts after the barrier needs a new permit. */
    void absenceAsked(AbsenceAsked asked, long nowNs, Out out) {
        if (!agent.local.isJoined() || !agent.replica.isRead()) {
            Replies.refuse(
                    asked.reply(),
                    HostRefusal.AGENT_UNFIT.code(),
                    "host " + agent.self() + " has not joined",
                    true,
                    out);
            return;
        }
        absences.put(asked.reply(), new AbsenceWait(asked.reply(), asked.vm(), nowNs, 0));
        out.command(new LocalCommand.StoreBarrier(asked.vm()));
    }

    void barrierStored(BarrierStored stored, long nowNs, Out out) {
        if (stored.ok()) {
            if (!stored.vm().equals(Quarantine.ANY)) { // that one stands since it was asked for, or was released since
                agent.barriers.add(stored.vm());
            }
            ends.barred(stored.vm(), out);
        }
        for (AbsenceWait wait : List.copyOf(absences.values())) {
            if (!wait.vm().equals(stored.vm()) || wait.question() != 0) {
                continue;
            }
            if (stored.ok()) {
                long question = agent.nextId();
                absences.put(wait.reply(), new AbsenceWait(wait.reply(), wait.vm(), nowNs, question));
                out.command(new LocalCommand.ListVms(question));
            } else {
                absences.remove(wait.reply());
                Replies.refuse(
                        wait.reply(),
                        HostRefusal.BARRIER_FAILED.code(),
                        "the start barrier could not be stored",
                        true,
                        out);
            }
        }
    }

    void listed(VmsListed listed, long nowNs, Out out) {
        for (AbsenceWait wait : List.copyOf(absences.values())) {
            boolean asked = wait.question() != 0 && wait.question() == listed.question();
            if (asked && !putsOff(wait, nowNs)) {
                absences.remove(wait.reply());
                say(wait, listed, out);
            }
        }
    }

    private void say(AbsenceWait wait, VmsListed listed, Out out) {
        boolean present = agent.inventory.lists(wait.vm());
        Optional<Permit> redeemed = agent.replica.ownRedeemed().stream()
                .filter(permit -> permit.vm().equals(wait.vm()) && !permits.isGivenUp(permit))
                .findFirst();
        Absence answer;
        String detail;
        if (present) {
            answer = Absence.PRESENT;
            detail = "listed as running here";
        } else if (!agent.inventory.showsEnds(agent.context.asksForEachStart())) {
            answer = Absence.UNKNOWN;
            detail = "the VM list is incomplete";
        } else if (agent.inventory.isUndescribed(wait.vm())) {
            answer = Absence.UNKNOWN;
            detail = "libvirt has not told which storages its last run wrote";
        } else if (listed.unnamed()) {
            answer = Absence.UNKNOWN;
            detail = "libvirt is starting a VM that it has not named yet";
        } else if (hook.isStarting(wait.vm())) {
            answer = Absence.UNKNOWN;
            detail = "a start of it is pending here";
        } else if (agent.disks.mayStillWrite(wait.vm()).isPresent()) {
            answer = Absence.UNKNOWN;
            detail = "its last writes may still be on their way to storage "
                    + agent.disks.mayStillWrite(wait.vm()).get();
        } else if (redeemed.isPresent()) {
            answer = Absence.UNKNOWN;
            detail = "permit " + redeemed.get().id() + " was redeemed here and has not ended yet";
        } else {
            answer = Absence.ABSENT;
            detail = "it is not here, and starts here only with a new permit";
        }
        out.event(new JournalEvent.HostSaid(wait.vm(), answer.name(), detail));
        out.command(new ReplyCommand.ReplyAbsence(
                wait.reply(), wait.vm(), agent.self(), agent.local.requireIncarnation(), answer, detail));
    }

    /** Whether the answer to a question after the VM is put off: a storage that does not hang answers in a moment. */
    private boolean putsOff(AbsenceWait wait, long nowNs) {
        boolean waits = isAwaited(wait, nowNs);
        if (waits) {
            absences.put(wait.reply(), wait.asking(FOR_STORAGE));
        }
        return waits;
    }

    private boolean isAwaited(AbsenceWait wait, long nowNs) {
        return nowNs - wait.sinceNs() < WAIT_NS
                && !agent.inventory.lists(wait.vm())
                && agent.disks.awaitsStorage(wait.vm());
    }

    /** With the last writes of a VM landed, a new list answers who asked, ends its permit and tells siblings. */
    void tell(long nowNs, Out out) {
        boolean landed = agent.disks.takeLanded(nowNs);
        List<AbsenceWait> due = absences.isEmpty()
                ? List.of()
                : absences.values().stream()
                        .filter(wait -> wait.question() == FOR_STORAGE && !isAwaited(wait, nowNs))
                        .toList();
        if (landed || !due.isEmpty()) {
            long question = agent.nextId();
            due.forEach(wait -> absences.put(wait.reply(), wait.asking(question)));
            out.command(new LocalCommand.ListVms(question));
        }
    }

    void progress(long nowNs, Out out) {
        tell(nowNs, out);
        for (AbsenceWait wait : List.copyOf(absences.values())) {
            if (nowNs - wait.sinceNs() > ABSENCE_WAIT_NS) {
                absences.remove(wait.reply());
                Replies.refuse(
                        wait.reply(),
                        HostRefusal.NO_ANSWER_IN_TIME.code(),
                        "the host could not list its VMs in time",
                        true,
                        out);
            }
        }
    }
}
