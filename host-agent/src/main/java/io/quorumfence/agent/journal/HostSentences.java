package io.quorumfence.agent.journal;

import static io.quorumfence.agent.journal.EventSentence.because;
import static io.quorumfence.agent.journal.EventSentence.debug;
import static io.quorumfence.agent.journal.EventSentence.error;
import static io.quorumfence.agent.journal.EventSentence.info;
import static io.quorumfence.agent.journal.EventSentence.warn;

import io.quorumfence.model.event.JournalEvent.AgentStarted;
import io.quorumfence.model.event.JournalEvent.AlertCleared;
import io.quorumfence.model.event.JournalEvent.AlertRaised;
import io.quorumfence.model.event.JournalEvent.AlertUndelivered;
import io.quorumfence.model.event.JournalEvent.ArmedChanged;
import io.quorumfence.model.event.JournalEvent.ExecuteObeyed;
import io.quorumfence.model.event.JournalEvent.HoldChanged;
import io.quorumfence.model.event.JournalEvent.HostActionDone;
import io.quorumfence.model.event.JournalEvent.HostJoined;
import io.quorumfence.model.event.JournalEvent.HostLeft;
import io.quorumfence.model.event.JournalEvent.HostReleased;
import io.quorumfence.model.event.JournalEvent.LeaseLost;
import io.quorumfence.model.event.JournalEvent.LeaseSafeAgain;
import io.quorumfence.model.event.JournalEvent.LeaseWarned;
import io.quorumfence.model.event.JournalEvent.MemberDecided;
import io.quorumfence.model.event.JournalEvent.ReactionChanged;
import io.quorumfence.model.event.JournalEvent.ReleaseAwaited;
import io.quorumfence.model.event.JournalEvent.RequestRefused;
import io.quorumfence.model.event.JournalEvent.SelfFenceEnded;
import io.quorumfence.model.event.JournalEvent.SelfFenceStarted;
import io.quorumfence.model.event.JournalEvent.StorageDropped;
import io.quorumfence.model.event.JournalEvent.StoragesClosed;
import io.quorumfence.model.event.JournalEvent.SwitchChanged;
import io.quorumfence.model.event.JournalEvent.VmsResumed;
import io.quorumfence.model.event.JournalEvent.WatchdogFound;
import io.quorumfence.model.event.JournalEvent.WatchdogMissing;
import io.quorumfence.model.event.JournalEvent.WouldHave;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.StartRefusal;
import org.slf4j.event.Level;

/** The sentences in which the log tells an operator of this host's membership, lease, self-fencing and alerts. */
final class HostSentences {
    private HostSentences() {}

    static void addTo(EventSentence.Table table) {
        membership(table);
        lease(table);
        selfFencing(table);
    }

    private static void membership(EventSentence.Table table) {
        table.add(
                AgentStarted.class,
                e -> info(
                        "{} is joining the cell as incarnation {}.",
                        e.host(),
                        e.life().counter()));
        table.add(
                HostJoined.class,
                e -> info(
                        "{} has joined the cell as incarnation {}.",
                        e.host(),
                        e.life().counter()));
        table.add(
                ReleaseAwaited.class,
                e -> warn(
                        "{} starts no VM until an operator runs qf host release {} --why TEXT: {}.",
                        e.host(),
                        e.host(),
                        e.why()));
        table.add(
                HostReleased.class,
                e -> info("{} was released by {} and may start VMs again{}.", e.host(), e.by(), because(e.why())));
        table.add(
                MemberDecided.class,
                e -> info("{} changed the membership of {} to {}{}.", e.by(), e.host(), e.state(), because(e.why())));
        table.add(
                StoragesClosed.class,
                e -> info(
                        "The cell changes its quorum storages to {}; failover pauses meanwhile.",
                        Phrases.list(e.next())));
        table.add(HostLeft.class, e -> info("{} has left the cell.", e.host()));
        table.add(RequestRefused.class, HostSentences::refused);
        table.add(
                StorageDropped.class,
                e -> warn("This host no longer uses quorum storage {}: {}.", e.storage(), e.why()));
        table.add(AlertRaised.class, e -> warn("Alert {}: {}", e.code(), e.text()));
        table.add(AlertCleared.class, e -> info("Alert {} is over.", e.code()));
        table.add(AlertUndelivered.class, e -> debug("Alert {} was not delivered: {}.", e.code(), e.detail()));
    }

    private static void lease(EventSentence.Table table) {
        table.add(
                LeaseWarned.class,
                e -> warn(
                        "{} cannot renew its lease, which expires in {}. Then {}. So far: {}.",
                        e.host(),
                        Phrases.seconds(e.remainingMs()),
                        e.then(),
                        e.planes()));
        table.add(
                HoldChanged.class,
                e -> e.forMs() == 0
                        ? info("{} released the hold of {}.", e.by(), e.host())
                        : warn("{} put {} on hold for {}.", e.by(), e.host(), Phrases.seconds(e.forMs())));
        table.add(LeaseSafeAgain.class, e -> info("{} has renewed its lease in time.", e.host()));
        table.add(LeaseLost.class, e -> error("{} lost its lease.", e.host()));
        table.add(WatchdogFound.class, HostSentences::watchdog);
        table.add(WatchdogMissing.class, e -> warn("{} has no working watchdog: {}.", e.host(), e.why()));
        table.add(
                ArmedChanged.class,
                e -> info("This host {} its watchdog: {}.", e.armed() ? "arms" : "disarms", e.why()));
    }

    private static void selfFencing(EventSentence.Table table) {
        table.add(SelfFenceStarted.class, e -> error("{} is fencing itself with action {}.", e.host(), e.action()));
        table.add(SelfFenceEnded.class, HostSentences::selfFenceEnded);
        table.add(
                ExecuteObeyed.class,
                e -> warn(
                        "{} has read fence claim {} and confirms to its peers that its VMs are stopped.",
                        e.host(),
                        e.token()));
        table.add(
                VmsResumed.class,
                e -> warn(
                        "{} has resumed its VMs after {}: a majority of the hosts confirms that it was not fenced.",
                        e.host(),
                        Phrases.seconds(e.frozenMs())));
        table.add(HostActionDone.class, HostSentences::actionDone);
        table.add(WouldHave.class, e -> warn("{} withholds the action '{}': {}.", e.host(), e.what(), e.why()));
        table.add(
                ReactionChanged.class,
                e -> warn("{} turned self-fencing {} for {}.", e.by(), e.on() ? "on" : "off", e.host()));
        table.add(
                SwitchChanged.class,
                e -> warn("{} {} Quorumfence on {}.", e.by(), e.disabled() ? "disabled" : "enabled", e.host()));
    }

    /** After a failed start, recovery asks to end the permit until the VM is verified gone. */
    private static EventSentence refused(RequestRefused e) {
        String text = "Refused the " + e.request() + " (" + e.code() + "): " + Phrases.ended(e.detail());
        boolean isRace = StartRefusal.PERMIT_REDEEMED.is(e.code()) || StartRefusal.PERMIT_EXISTS.is(e.code());
        return new EventSentence(isRace ? Level.DEBUG : Level.INFO, text);
    }

    private static EventSentence watchdog(WatchdogFound e) {
        String found = e.host() + " uses the watchdog " + e.identity() + " and asked for a timeout of "
                + Phrases.seconds(e.askedMs()) + (e.nowayout() ? "; it cannot be switched off." : ".");
        return e.lastResetByWatchdog() ? warn("{} The watchdog caused the last reboot.", found) : info("{}", found);
    }

    private static EventSentence selfFenceEnded(SelfFenceEnded e) {
        if (e.verifiedGone()) {
            return warn("{} has stopped all its protected VMs.", e.host());
        }
        return e.survivors().isEmpty()
                ? error("{} could not verify that its VMs are stopped.", e.host())
                : error("{} could not stop {}.", e.host(), Phrases.named("VM", e.survivors()));
    }

    private static EventSentence actionDone(HostActionDone e) {
        return e.ok()
                ? warn("{} ran its action {}{}.", e.host(), e.action(), because(e.detail()))
                : error("{} failed to run its action {}{}.", e.host(), e.action(), because(e.detail()));
    }
}
