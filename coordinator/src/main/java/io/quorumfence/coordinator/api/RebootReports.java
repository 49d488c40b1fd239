package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.store.EventLog;
import io.quorumfence.coordinator.view.RebootState;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.message.Phrases;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Puts the reports of {@code qf cell reboot} into the history, from which every coordinator reads them. */
final class RebootReports {
    private RebootReports() {}

    static void note(RoutingContext request, OneHost one, Consumer<EventLog.Event> history) throws BadBody {
        Requests.RebootReport body = Bodies.read(request, Requests.RebootReport.class);
        RebootState state = RebootState.of(body.state())
                .orElseThrow(() -> new BadBody("state must be one of "
                        + Stream.of(RebootState.values()).map(RebootState::word).toList()));
        String lead = switch (state) {
            case REBOOT_RUNNING -> "qf cell reboot is at " + one.host();
            case REBOOT_HALTED -> "qf cell reboot has halted at " + one.host();
            case REBOOT_ENDED -> "qf cell reboot has ended";
        };
        history.accept(new EventLog.Event(
                state.word(), one.host(), lead + ": " + Phrases.ended(Bodies.line("text", body.text()))));
        Reply.json(200, new Receipts.RebootNoted(one.host().value(), state.word()))
                .send(request);
    }
}
