package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.VmIntent;
import java.util.HashSet;
import java.util.Set;

/** Records for {@code qf explain} what operators asked of VMs and what failed. {@link VmRuns} adds what was done. */
final class IntentEvents {
    private final IncidentTracker tracker;
    private final Set<String> open = new HashSet<>();
    private long sequence;

    IntentEvents(IncidentTracker tracker) {
        this.tracker = tracker;
    }

    /** A new process tells the intents of a whole day again, and the history knows them by their ids. */
    void next(Planner planner, long nowMs, long nowNs) {
        if (planner.intents().sequence() == sequence) {
            return;
        }
        for (IntentBook.Aged row : planner.intents().book().since(sequence, nowNs)) {
            VmIntent intent = row.intent();
            planner.catalog()
                    .described(intent.vm())
                    .ifPresent(entry -> tell(intent, entry.at().host(), nowMs));
        }
        sequence = planner.intents().sequence();
    }

    private void tell(VmIntent intent, HostId host, long nowMs) {
        VmIntent.Author author = intent.author();
        boolean isNamed = !author.by().equals("unknown");
        if (open.add(intent.id())) {
            String text = (isNamed ? author.by() : "An operator") + " asked to " + wish(intent)
                    + (author.why().isEmpty() ? "" : " (" + author.why() + ")") + ".";
            tracker.emit(
                    Kind.REQUESTED,
                    host,
                    intent.vm(),
                    null,
                    text,
                    "intent " + intent.id(),
                    Math.min(author.atMs(), nowMs));
        }
        if (intent.hasEnded()) {
            open.remove(intent.id());
        }
        if (intent.stage() == VmIntent.Stage.FAILED) {
            String text = "The request" + (isNamed ? " of " + author.by() : "") + " to " + wish(intent)
                    + " was not carried out: " + Phrases.ended(intent.result().detail());
            tracker.emit(
                    Kind.REQUEST_FAILED, host, intent.vm(), null, text, "the failure of intent " + intent.id(), null);
        }
    }

    private static String wish(VmIntent intent) {
        HostId host = intent.wish().host();
        return switch (intent.goal()) {
            case START -> host == null ? "start it" : "start it on " + host;
            case SHUT_DOWN -> "shut it down";
            case STOP -> "stop it";
            case MIGRATE -> "migrate it to " + host;
            case BALANCE -> "balance the cell by migrating it to " + host;
            case MOVE -> host == null ? "move its definition" : "move its definition to " + host;
        };
    }
}
