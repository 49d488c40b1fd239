package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.host.Quarantine;
import io.quorumfence.agent.core.permit.PermitState.AbsenceWait;
import io.quorumfence.model.Permit;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.ReplyCommand.Absence;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.EffectObservation.BarrierStored;
import io.quorumfence.model.observation.LocalObservation.VmsListed;
import io.quorumfence.model.observation.RequestObservation.AbsenceAsked;
import java.util.List;
import java.util.Optional;

/** Answers whether a VM is absent from this host: the start barrier first, then a fresh list. */
final class Absences {
    static final long ABSENCE_WAIT_NS = 3_000 * Timing.MILLI;

    /** So long a question after the VM waits for storages; a gate waits for 2 s, and lists take a part of that. */
    static final long WAIT_NS = 1_100 * Timing.MILLI;

    /** In the place of the number of the list that a question waits for: it waits for a storage. */
    private static final long FOR_STORAGE = -1;

    private Absences() {}

    /** Rule 10: the barrier first, then the list; what starts after the barrier needs a new permit. */
    static void absenceAsked(PermitState s, AbsenceAsked asked, long nowNs, Out out) {
        if (!s.local.isJoined() || !s.replica.isRead()) {
            PermitDesk.refuse(
                    asked.reply(), HostRefusal.AGENT_UNFIT.code(), "host " + s.self() + " has not joined", true, out);
            return;
        }
        s.absences.put(asked.reply(), new AbsenceWait(asked.reply(), asked.vm(), nowNs, 0));
        out.command(new LocalCommand.StoreBarrier(asked.vm()));
    }

    static void barrierStored(PermitState s, BarrierStored stored, long nowNs, Out out) {
        if (stored.ok()) {
            if (!stored.vm().equals(Quarantine.ANY)) { // that one stands since it was asked for, or was released since
                s.barriers.add(stored.vm());
            }
            VmEnds.barred(s, stored.vm(), out);
        }
        for (AbsenceWait wait : List.copyOf(s.absences.values())) {
            if (!wait.vm().equals(stored.vm()) || wait.question() != 0) {
                continue;
            }
            if (stored.ok()) {
                long question = s.nextId();
                s.absences.put(wait.reply(), new AbsenceWait(wait.reply(), wait.vm(), nowNs, question));
                out.command(new LocalCommand.ListVms(question));
            } else {
                s.absences.remove(wait.reply());
                PermitDesk.refuse(
                        wait.reply(),
                        HostRefusal.BARRIER_FAILED.code(),
                        "the start barrier could not be stored",
                        true,
                        out);
            }
        }
    }

    static void listed(PermitState s, VmsListed listed, long nowNs, Out out) {
        for (AbsenceWait wait : List.copyOf(s.absences.values())) {
            boolean asked = wait.question() != 0 && wait.question() == listed.question();
            if (asked && !putsOff(s, wait, nowNs)) {
                s.absences.remove(wait.reply());
                say(s, wait, listed, out);
            }
        }
    }

    private static void say(PermitState s, AbsenceWait wait, VmsListed listed, Out out) {
        boolean present = s.inventory.lists(wait.vm());
        Optional<Permit> redeemed = s.replica.ownRedeemed().stream()
                .filter(permit -> permit.vm().equals(wait.vm()) && !Reports.isGivenUp(s, permit))
                .findFirst();
        Absence answer;
        String detail;
        if (present) {
            answer = Absence.PRESENT;
            detail = "listed as running here";
        } else if (!listed.complete()) {
            answer = Absence.UNKNOWN;
            detail = "the VM list is incomplete";
        } else if (listed.unnamed()) {
            answer = Absence.UNKNOWN;
            detail = "libvirt is starting a VM that it has not named yet";
        } else if (s.starts.values().stream().anyMatch(start -> start.vm().equals(wait.vm()))) {
            answer = Absence.UNKNOWN;
            detail = "a start of it is pending here";
        } else if (s.disks.mayStillWrite(wait.vm()).isPresent()) {
            answer = Absence.UNKNOWN;
            detail = "its last writes may still be on their way to storage "
                    + s.disks.mayStillWrite(wait.vm()).get();
        } else if (redeemed.isPresent()) {
            answer = Absence.UNKNOWN;
            detail = "permit " + redeemed.get().id() + " was redeemed here and has not ended yet";
        } else {
            answer = Absence.ABSENT;
            detail = "it is not here, and starts here only with a new permit";
        }
        out.event(new JournalEvent.HostSaid(wait.vm(), answer.name(), detail));
        out.command(new ReplyCommand.ReplyAbsence(
                wait.reply(), wait.vm(), s.self(), s.local.requireLife(), answer, detail));
    }

    /** Whether the answer to a question after the VM is put off: a storage that does not hang answers in a moment. */
    private static boolean putsOff(PermitState s, AbsenceWait wait, long nowNs) {
        boolean waits = isAwaited(s, wait, nowNs);
        if (waits) {
            s.absences.put(wait.reply(), wait.asking(FOR_STORAGE));
        }
        return waits;
    }

    private static boolean isAwaited(PermitState s, AbsenceWait wait, long nowNs) {
        return nowNs - wait.sinceNs() < WAIT_NS && !s.inventory.lists(wait.vm()) && s.disks.awaitsStorage(wait.vm());
    }

    /** With the last writes of a VM landed, a new list answers who asked, ends its permit and tells siblings. */
    static void tell(PermitState s, long nowNs, Out out) {
        boolean landed = s.disks.takeLanded(nowNs);
        List<AbsenceWait> due = s.absences.isEmpty()
                ? List.of()
                : s.absences.values().stream()
                        .filter(wait -> wait.question() == FOR_STORAGE && !isAwaited(s, wait, nowNs))
                        .toList();
        if (landed || !due.isEmpty()) {
            long question = s.nextId();
            due.forEach(wait -> s.absences.put(wait.reply(), wait.asking(question)));
            out.command(new LocalCommand.ListVms(question));
        }
    }

    static void progress(PermitState s, long nowNs, Out out) {
        tell(s, nowNs, out);
        for (AbsenceWait wait : List.copyOf(s.absences.values())) {
            if (nowNs - wait.sinceNs() > ABSENCE_WAIT_NS) {
                s.absences.remove(wait.reply());
                PermitDesk.refuse(
                        wait.reply(),
                        HostRefusal.NO_ANSWER_IN_TIME.code(),
                        "the host could not list its VMs in time",
                        true,
                        out);
            }
        }
    }
}
