package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.PermitAnswer;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.render.VerdictViews;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a permit whose VM did not start: takes the wish to the destination's agent, which alone may end it. */
final class PermitEnds {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");
    private static final Set<String> FIELDS = ApiJson.fields(Requests.PermitEnd.class);
    private static final String FORM =
            "the body must be {\"by\": who}, with \"idle\": true if nothing is starting the VM on its destination";

    private PermitEnds() {}

    private record Wish(long permit, String by, boolean idle) {}

    static void end(RoutingContext request, GateLoop gate) {
        Optional<Wish> asked = WishBody.read(request, FIELDS, FORM, body -> wish(request, body));
        Optional<CellView> only = asked.isEmpty() ? Optional.empty() : Records.only(request, gate);
        if (only.isEmpty()) {
            return;
        }
        Wish wish = asked.get();
        Optional<PermitView> known = only.get().record().stream()
                .flatMap(record -> record.permits().stream())
                .filter(permit -> permit.id() == wish.permit())
                .findFirst();
        if (known.isEmpty()) {
            String text = "the cell record has no permit " + wish.permit() + ": it has ended or never existed";
            Reply.refusal(404, ApiRefusal.UNKNOWN_PERMIT, text).send(request);
            return;
        }
        String reason = "by " + wish.by();
        gate.endPermit(only.get().state().cell(), known.get().destination(), wish.permit(), reason, wish.idle())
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

    private static Wish wish(RoutingContext request, JsonObject body) throws BadBody {
        String permit = request.pathParam("permit");
        if (!permit.matches("[1-9][0-9]{0,17}")) {
            throw new BadBody("the permit in the path must be a positive whole number");
        }
        return new Wish(Long.parseLong(permit), Callers.by(request, body), body.getBoolean("idle", false));
    }

    private static Reply form(long permit, PermitAnswer answer) {
        if (answer instanceof PermitAnswer.Decided done) {
            return Reply.json(200, new Receipts.PermitChanged(VerdictViews.permit(done.permit())));
        }
        if (answer instanceof PermitAnswer.Rejected no) {
            // An agent says so when it has taken the wish; one of an earlier release with another status.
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
