package io.quorumfence.agent.journal;

import static io.quorumfence.agent.journal.EventSentence.because;
import static io.quorumfence.agent.journal.EventSentence.debug;
import static io.quorumfence.agent.journal.EventSentence.info;
import static io.quorumfence.agent.journal.EventSentence.warn;
import static io.quorumfence.model.message.Phrases.words;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.event.JournalEvent.AbsenceProven;
import io.quorumfence.model.event.JournalEvent.AttemptEnded;
import io.quorumfence.model.event.JournalEvent.ClaimDecided;
import io.quorumfence.model.event.JournalEvent.ClaimSeen;
import io.quorumfence.model.event.JournalEvent.ClaimTakenOver;
import io.quorumfence.model.event.JournalEvent.ClaimWithdrawn;
import io.quorumfence.model.event.JournalEvent.ConfirmationDropped;
import io.quorumfence.model.event.JournalEvent.DeathConfirmed;
import io.quorumfence.model.event.JournalEvent.DeviceDistrusted;
import io.quorumfence.model.event.JournalEvent.DistrustCleared;
import io.quorumfence.model.event.JournalEvent.HostLeftOff;
import io.quorumfence.model.event.JournalEvent.HostSuspected;
import io.quorumfence.model.event.JournalEvent.HostSwitchedOn;
import io.quorumfence.model.event.JournalEvent.LeaseRenewedByDevices;
import io.quorumfence.model.event.JournalEvent.MailboxRaised;
import io.quorumfence.model.event.JournalEvent.PowerAbandoned;
import io.quorumfence.model.event.JournalEvent.PowerAsked;
import io.quorumfence.model.event.JournalEvent.PowerIntended;
import io.quorumfence.model.event.JournalEvent.PowerTried;
import io.quorumfence.model.event.JournalEvent.PromiseMade;
import io.quorumfence.model.event.JournalEvent.PromiseReceived;
import io.quorumfence.model.event.JournalEvent.ShellLent;
import io.quorumfence.model.event.JournalEvent.SiblingAnswered;
import io.quorumfence.model.event.JournalEvent.SiblingAsked;
import io.quorumfence.model.event.JournalEvent.SshAttempted;
import io.quorumfence.model.event.JournalEvent.StandInIgnored;
import io.quorumfence.model.event.JournalEvent.SuspicionCleared;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.Phrases;
import org.slf4j.event.Level;

/** The sentences in which the log tells an operator how this host suspects and fences another one. */
final class FencingSentences {
    private FencingSentences() {}

    static void addTo(EventSentence.Table table) {
        claims(table);
        ssh(table);
        powerAndOperator(table);
    }

    private static void claims(EventSentence.Table table) {
        table.add(
                HostSuspected.class,
                e -> warn(
                        "{} is suspected: no heartbeat on storage for {} or on the network for {}.",
                        e.suspect(),
                        silence(e.storageSilentNs()),
                        silence(e.networkSilentNs())));
        table.add(SuspicionCleared.class, FencingSentences::cleared);
        table.add(AttemptEnded.class, FencingSentences::attemptEnded);
        table.add(ClaimDecided.class, e -> warn("This host is fencing {} (fence claim {}).", e.suspect(), e.token()));
        table.add(
                ClaimTakenOver.class,
                e -> warn(
                        "This host takes over the fencing of {} from {} (fence claim {}).",
                        e.suspect(),
                        e.from(),
                        e.token()));
        table.add(ClaimWithdrawn.class, e -> info("Fence claim {} on {} is withdrawn.", e.token(), e.suspect()));
        table.add(ClaimSeen.class, FencingSentences::claimSeen);
        table.add(
                MailboxRaised.class,
                e -> debug(
                        "Notified {} of fence claim {} on the storages, at stage {}.",
                        e.suspect(),
                        e.token(),
                        e.stage()));
        table.add(
                PromiseReceived.class,
                e -> debug("{} promised to stop renewing the suspect's lease (fence claim {}).", e.peer(), e.token()));
        table.add(
                PromiseMade.class,
                e -> debug("This host no longer renews the lease of {} (fence claim {}).", e.suspect(), e.token()));
        table.add(
                AbsenceProven.class,
                e -> warn(
                        "{} is fenced, and its VMs may start elsewhere. Proof by {}: {}.",
                        e.suspect(),
                        e.proof().rung().code(),
                        e.proof().evidence()));
    }

    private static void ssh(EventSentence.Table table) {
        table.add(SshAttempted.class, FencingSentences::sshAttempted);
        table.add(SiblingAsked.class, e -> debug("Asking {} to fence {} over SSH.", e.sibling(), e.suspect()));
        table.add(SiblingAnswered.class, FencingSentences::siblingAnswered);
        table.add(ShellLent.class, e -> debug("This host tries SSH fencing of {} for {}.", e.suspect(), e.claimer()));
    }

    private static void powerAndOperator(EventSentence.Table table) {
        table.add(
                PowerIntended.class,
                e -> debug("The cell record now allows powering off {} (fence claim {}).", e.suspect(), e.token()));
        table.add(PowerAsked.class, e -> warn("This host is powering off {} (attempt {}).", e.suspect(), e.attempt()));
        table.add(PowerTried.class, FencingSentences::powerTried);
        table.add(
                DeviceDistrusted.class,
                e -> warn(
                        "The fence device of {} reported it as off while it was running, and is no longer used.",
                        e.host()));
        table.add(
                DistrustCleared.class,
                e -> warn("{} allowed the use of the fence device of {} again{}.", e.by(), e.host(), because(e.why())));
        table.add(
                LeaseRenewedByDevices.class,
                e -> warn(
                        "This host keeps its lease without a majority, because fence devices report {} as off.",
                        Phrases.list(e.off())));
        table.add(HostSwitchedOn.class, FencingSentences::switchedOn);
        table.add(HostLeftOff.class, e -> warn("This host does not power {} on again: {}.", e.host(), e.why()));
        table.add(PowerAbandoned.class, e -> info("No power command for {} is under way any more.", e.suspect()));
        table.add(
                DeathConfirmed.class,
                e -> warn(
                        "{} confirmed that {} is dead{}{}.",
                        e.by(),
                        e.host(),
                        e.overridesStorm() ? ", overriding the storm guard" : "",
                        because(e.why())));
        table.add(StandInIgnored.class, e -> warn("{} has no agent and will be fenced: {}.", e.host(), e.why()));
        table.add(
                ConfirmationDropped.class,
                e -> warn(
                        "The confirmation by {} that {} is dead is dropped ({}): {}.",
                        e.by(),
                        e.host(),
                        e.code(),
                        e.why()));
    }

    private static String silence(long ns) {
        return Phrases.seconds(NANOSECONDS.toMillis(ns));
    }

    private static EventSentence cleared(SuspicionCleared e) {
        return e.why().equals("seen")
                ? info("{} sends heartbeats again and is no longer suspected.", e.suspect())
                : info("{} is no longer suspected: the cell record shows it as fenced.", e.suspect());
    }

    /** These recur with each heartbeat for as long as a failover waits. */
    private static EventSentence attemptEnded(AttemptEnded e) {
        String text = "This host does not fence " + e.suspect() + " now (" + e.code() + "): " + Phrases.ended(e.why());
        boolean isRoutine = CellRefusal.LOCK_HELD.is(e.code()) || CellRefusal.LEASE_RUNNING.is(e.code());
        return new EventSentence(isRoutine ? Level.DEBUG : Level.INFO, text);
    }

    private static EventSentence claimSeen(ClaimSeen e) {
        boolean isOpen = ClaimStage.valueOf(e.stage()).isOpen();
        return isOpen
                ? info("{} is being fenced (fence claim {}).", e.suspect(), e.token())
                : debug("Fence claim {} on {} is {}.", e.token(), e.suspect(), words(e.stage()));
    }

    /** The SSH adapter logs every attempt itself, so only a finding is worth a second line. */
    private static EventSentence sshAttempted(SshAttempted e) {
        return switch (e.verdict()) {
            case CONFIRMED_DEAD -> info("SSH fencing stopped the VMs of {} ({}).", e.suspect(), e.evidence());
            case STILL_ALIVE -> warn("SSH fencing found a VM still running on {} ({}).", e.suspect(), e.evidence());
            case AMBIGUOUS -> debug("SSH fencing of {} had no clear result ({}).", e.suspect(), e.evidence());
            case UNREACHABLE -> debug("SSH fencing cannot reach {} ({}).", e.suspect(), e.evidence());
        };
    }

    private static EventSentence siblingAnswered(SiblingAnswered e) {
        return debug("{} tried SSH fencing of {}: {} ({}).", e.sibling(), e.suspect(), words(e.answer()), e.detail());
    }

    private static EventSentence switchedOn(HostSwitchedOn e) {
        return e.accepted()
                ? warn("This host has powered {} on again ({}).", e.host(), e.evidence())
                : warn("This host could not power {} on again ({}). Power it on by hand.", e.host(), e.evidence());
    }

    private static EventSentence powerTried(PowerTried e) {
        String result = switch (e.answer()) {
            case OFF -> "report it as off";
            case ON -> "report it as on";
            case ACCEPTED -> "accepted the command to power it off";
            case UNKNOWN -> "gave no clear answer";
            case NOT_STARTED -> "could not be called";
        };
        return info("The fence devices of {} {} ({}).", e.suspect(), result, e.evidence());
    }
}
