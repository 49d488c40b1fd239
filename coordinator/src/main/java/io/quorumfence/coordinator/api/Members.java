package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.MemberAnswer;
import io.quorumfence.coordinator.agents.MemberWish;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostView;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.quorum.Quorum;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hosts that join a running cell or leave it: takes an operator's wish to an agent that answers (decision 0120). */
final class Members {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");

    private Members() {}

    static void change(RoutingContext request, GateLoop gate) throws BadBody {
        MemberWish wish = wish(request, Names.of(request, gate));
        CellView view = Records.only(request, gate);
        List<HostId> answering = Records.answering(view).stream()
                .filter(host -> !host.equals(wish.host()))
                .toList();
        Optional<Reply> no = refusal(wish, view, answering);
        if (no.isPresent()) {
            no.get().send(request);
            return;
        }
        gate.member(view.state().cell(), answering.get(0), wish)
                .onSuccess(answer -> {
                    LOG.warn(
                            "[member host={} wish={} by=\"{}\"] {}: {} {}",
                            wish.host(),
                            wish.add() ? "add" : "remove",
                            wish.by(),
                            answer.status(),
                            wish.why(),
                            answer.isDone() ? answer.state() : answer.code());
                    form(wish.host(), answer).send(request);
                })
                .onFailure(request::fail);
    }

    /** An agent that does not list the new host could decide nothing from then on, so all are asked before one is. */
    private static Optional<Reply> refusal(MemberWish wish, CellView view, List<HostId> answering) {
        if (answering.isEmpty()) {
            return Optional.of(Reply.refusal(503, ApiRefusal.NO_AGENTS, "no other agent of the cell answers"));
        }
        List<HostId> unaware = answering.stream()
                .filter(host -> view.answering(host)
                        .filter(status -> isNextFor(status, wish.host()))
                        .isEmpty())
                .toList();
        return wish.add() && !unaware.isEmpty()
                ? Optional.of(Reply.refusal(
                        409,
                        CellRefusal.NOT_CONFIGURED,
                        "agent.yaml on " + Phrases.some(unaware) + " does not list " + wish.host()
                                + " directly after the cell's members; add it there on every"
                                + " host, reload, and try again"))
                : Optional.empty();
    }

    /** At another place it is somebody else to that agent, which then reads the record no more. */
    private static boolean isNextFor(AgentStatus status, HostId host) {
        // Without the agent's own host; whoever has a record is one of its members.
        List<HostId> others = status.hosts().stream().map(HostView::host).toList();
        RecordView record = status.record();
        return others.contains(host)
                && (record == null
                        || record.members().contains(host)
                        || others.indexOf(host) + 1 == record.members().size());
    }

    private static MemberWish wish(RoutingContext request, Names names) throws BadBody {
        var body = Bodies.attributed(request, Requests.MemberChange.class);
        String wish = Bodies.line("wish", body.wish());
        if (!wish.equals("add") && !wish.equals("remove")) {
            throw new BadBody("wish must be add or remove, not '" + wish + "'");
        }
        boolean off = Boolean.TRUE.equals(body.off());
        if (off && wish.equals("add")) {
            throw new BadBody("off applies only to remove");
        }
        return new MemberWish(
                names.host("host", request.pathParam("host")),
                wish.equals("add"),
                off,
                body.by(),
                Bodies.line("why", body.why()));
    }

    private static Reply form(HostId host, MemberAnswer answer) {
        if (!answer.isDone()) {
            return Reply.relayed(answer.status(), answer.code(), answer.detail());
        }
        int hosts = answer.hosts();
        return Reply.json(
                200, new Receipts.Membership(host.value(), answer.state(), hosts, hosts - Quorum.blocking(hosts)));
    }
}
