package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.PermitAnswer;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.coordinator.render.VerdictViews;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a permit whose VM did not start: passes the request to an agent that can end it. */
final class PermitEnds {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");

    private PermitEnds() {}

    private record Wish(long permit, String by, boolean idle) {}

    static void end(RoutingContext request, GateLoop gate) throws BadBody {
        Wish wish = wish(request);
        CellView view = Records.only(request, gate);
        Optional<PermitView> known = view.record().stream()
                .flatMap(record -> record.permits().stream())
                .filter(permit -> permit.id() == wish.permit())
                .findFirst();
        if (known.isEmpty()) {
            String text = "the cell record has no permit " + wish.permit() + ": it has ended or never existed";
            Reply.refusal(404, ApiRefusal.UNKNOWN_PERMIT, text).send(request);
            return;
        }
        String reason = "by " + wish.by();
        gate.endPermit(view.state().cell(), view.enderOf(known.get()), wish.permit(), reason, wish.idle())
                .onSuccess(answer -> {
                    Reply reply = form(wish.permit(), answer);
                    LOG.warn(
                            "[permit-end permit={} vm={} by=\"{}\" idle={}] {}",
                            wish.permit(),
                            known.get().vm(),
                            wish.by(),
                            wish.idle(),
                            reply.status());
                    reply.send(request);
                })
                .onFailure(request::fail);
    }

    private static Wish wish(RoutingContext request) throws BadBody {
        var body = Bodies.attributed(request, Requests.PermitEnd.class);
        return new Wish(permitInPath(request), body.by(), Boolean.TRUE.equals(body.idle()));
    }

    static long permitInPath(RoutingContext request) throws BadBody {
        String permit = request.pathParam("permit");
        if (!permit.matches("[1-9][0-9]{0,17}")) {
            throw new BadBody("the permit in the path must be a positive whole number");
        }
        return Long.parseLong(permit);
    }

    private static Reply form(long permit, PermitAnswer answer) {
        if (answer instanceof PermitAnswer.Decided done) {
            return Reply.json(200, new Receipts.PermitChanged(VerdictViews.permit(done.permit())));
        }
        if (answer instanceof PermitAnswer.Rejected no) {
            // An agent says so when it has taken the wish.
            return no.isEnding()
                    ? Reply.json(202, new Receipts.PermitEnding(permit, no.detail()))
                    : Reply.relayed(no.retryable() ? 503 : 409, no.code(), no.detail());
        }
        if (answer instanceof PermitAnswer.NoAnswer none) {
            String doubt = none.mayHaveBeenDone() ? "; the permit may have ended anyway" : "";
            return Reply.refusal(503, ApiRefusal.AGENT_SILENT, none.why() + doubt);
        }
        return Reply.refusal(409, ApiRefusal.AGENT_TOO_OLD, ((PermitAnswer.NotKnown) answer).why());
    }
}
