package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.ConfirmAnswer;
import io.quorumfence.coordinator.agents.OperatorSays;
import io.quorumfence.coordinator.core.DeadHostCheck;
import io.quorumfence.coordinator.core.HangingHostCheck;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.store.History;
import io.quorumfence.coordinator.store.OperatorEntry;
import io.quorumfence.coordinator.view.Problem;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.ext.web.RoutingContext;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes an operator's confirmation or order to fence on to the agents. They decide whether it leads to a proof. */
final class ConfirmDead {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");
    private static final int BY_MAX = 40;
    private static final int WHY_MAX = 120;
    private static final int TAKEN = 202;
    private static final String CONFIRM = "confirm-dead";
    private static final String FENCE = "fence";

    private final GateLoop gate;
    private final History history;
    private final Clock wall = Clock.systemUTC();

    ConfirmDead(GateLoop gate, History history) {
        this.gate = gate;
        this.history = history;
    }

    void tell(RoutingContext request, OneHost one) throws BadBody {
        OperatorSays word = word(one.names(), one.host(), Bodies.attributed(request, Requests.Confirmation.class));
        CellId cell = one.view().state().cell();
        Optional<Reply> no = DeadHostCheck.objection(word.host(), word.counter(), word.bootId(), one.view())
                .map(why -> Reply.refusal(why.code() == ApiRefusal.NO_AGENTS ? 503 : 409, why.code(), why.detail()));
        if (no.isPresent()) {
            answer(request, CONFIRM, cell, word, no.get());
            return;
        }
        LOG.warn(
                "{} incarnation={} overrideStorm={}: {}",
                prefix(CONFIRM, word),
                word.counter(),
                word.overridesStorm(),
                word.why());
        gate.confirmDead(cell, peers(one), word)
                .onSuccess(answers -> answer(request, CONFIRM, cell, word, form(word, answers)))
                .onFailure(request::fail);
    }

    void fence(RoutingContext request, OneHost one) throws BadBody {
        var body = Bodies.attributed(request, Requests.HostFence.class);
        CellId cell = one.view().state().cell();
        var life = one.view().record().flatMap(record -> record.host(one.host()));
        OperatorSays order = new OperatorSays(
                one.host(),
                life.map(RecordView.RecordHost::counter).orElse(0L),
                life.map(RecordView.RecordHost::bootId).orElse(new UUID(0, 0)),
                body.by(),
                Bodies.line("why", body.why()),
                false);
        Optional<AgentStatus> own = one.view().answering(one.host());
        Optional<HangingHostCheck.Objection> no = own.flatMap(status -> HangingHostCheck.objection(status, one.view()));
        if (no.isPresent()) {
            answer(
                    request,
                    FENCE,
                    cell,
                    order,
                    Reply.refusal(409, no.get().code(), no.get().detail()));
            return;
        }
        gate.fence(cell, own.isPresent() ? List.of(one.host()) : peers(one), order)
                .onSuccess(answers -> answer(request, FENCE, cell, order, form(order, answers)))
                .onFailure(request::fail);
    }

    private static List<HostId> peers(OneHost one) {
        return one.view().hosts().stream()
                .filter(host ->
                        !host.equals(one.host()) && one.view().answering(host).isPresent())
                .toList();
    }

    /** A refused confirmation is recorded too. */
    private void answer(RoutingContext request, String what, CellId cell, OperatorSays word, Reply reply) {
        LOG.warn("{} {}: {}", prefix(what, word), reply.status(), ApiJson.text(reply.body()));
        Problem refused = reply.body() instanceof Problem problem ? problem : null;
        OperatorEntry entry = new OperatorEntry(
                what,
                cell,
                word.host(),
                word.counter(),
                word.by(),
                word.why(),
                refused == null ? "taken" : refused.code(),
                refused == null
                        ? "accepted by " + String.join(", ", ((Receipts.Confirmed) reply.body()).takenBy())
                        : refused.detail());
        history.add(entry, wall.millis());
        reply.send(request);
    }

    private static String prefix(String what, OperatorSays word) {
        return "[" + what + " suspect=" + word.host() + " by=\"" + word.by() + "\"]";
    }

    private static OperatorSays word(Names names, HostId host, Requests.Confirmation body) throws BadBody {
        if (!names.host("host", Bodies.line("host", body.host())).equals(host)) {
            throw new BadBody("field 'host' must repeat the host's name, " + host);
        }
        String by = body.by();
        String why = Bodies.line("why", body.why());
        if (by.length() > BY_MAX || why.length() > WHY_MAX) {
            throw new BadBody("by has at most " + BY_MAX + " characters and why " + WHY_MAX
                    + ": both are stored in the cell record");
        }
        if (body.counter() < 1) {
            throw new BadBody("field 'counter' must be `life.counter` of GET /v1/hosts/" + host);
        }
        UUID bootId;
        try {
            bootId = UUID.fromString(body.bootId().strip());
        } catch (IllegalArgumentException e) {
            throw new BadBody("field 'bootId' must be `life.bootId` of GET /v1/hosts/" + host);
        }
        return new OperatorSays(host, body.counter(), bootId, by, why, Boolean.TRUE.equals(body.overrideStorm()));
    }

    private static Reply form(OperatorSays word, List<ConfirmAnswer> answers) {
        List<String> taken = answers.stream()
                .filter(ConfirmAnswer::isTaken)
                .map(answer -> answer.agent().value())
                .toList();
        List<Receipts.AgentRefusal> refused = answers.stream()
                .filter(answer -> !answer.isTaken())
                .map(answer -> new Receipts.AgentRefusal(answer.agent().value(), answer.code(), answer.detail()))
                .toList();
        if (!taken.isEmpty()) {
            return Reply.json(TAKEN, new Receipts.Confirmed(word.host().value(), word.counter(), taken, refused));
        }
        return refused.stream()
                .findFirst()
                .map(first -> Reply.relayed(409, first.code(), "host " + first.agent() + ": " + first.detail()))
                .orElseGet(() -> Reply.refusal(409, ApiRefusal.NO_AGENTS, "no other agent of the cell answers"));
    }
}
