package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.VerdictViews;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the redemption or the end of a permit on to an agent, for callers that hold no certificate of the cell.
 * Belongs to the gate's loop.
 */
public final class PermitApi {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");

    private final GateLoop gate;

    public PermitApi(GateLoop gate) {
        this.gate = gate;
    }

    public void mount(Router router) {
        Bodies.post(router, "/v1/permits/:permit/redeem", this::redeem);
        Bodies.post(router, "/v1/permits/:permit/end", this::end);
    }

    private void redeem(RoutingContext request) throws Refused {
        long id = permitInPath(request);
        var body = Bodies.read(request, Requests.Redemption.class);
        VmId vm = Names.of(request, gate).vm(Bodies.line("vm", body.vm()));
        redeem(Records.named(request, gate), id, vm)
                .onSuccess(reply -> reply.send(request))
                .onFailure(request::fail);
    }

    /** Permit numbers repeat between cells; the number and the VM together select the cell. */
    private Future<Reply> redeem(List<CellView> cells, long id, VmId vm) {
        for (CellView view : cells) {
            Optional<PermitView> found = permits(view)
                    .filter(permit -> permit.id() == id && permit.vm().equals(vm))
                    .findFirst();
            if (found.isPresent()) {
                return gate.address(view.cell(), found.get().destination())
                        .map(agent -> gate.calls().redeem(agent, id, vm).map(PermitApi::reply))
                        .orElseGet(() -> Future.succeededFuture(
                                Reply.refusal(503, ApiRefusal.AGENT_SILENT, "the destination is not configured here")));
            }
        }
        // Another coordinator may have granted it since the last poll.
        boolean mayBeNew = cells.stream().anyMatch(view -> recorded(view).allMatch(permit -> permit.id() < id));
        String detail = "this coordinator knows no permit " + id + " for VM " + vm + (mayBeNew ? " yet" : "");
        return Future.succeededFuture(Reply.refusal(mayBeNew ? 503 : 409, ApiRefusal.UNKNOWN_PERMIT, detail));
    }

    /** Includes permits that this coordinator has just granted, which no polled record shows yet. */
    private Stream<PermitView> permits(CellView view) {
        Stream<PermitView> granted = Stream.concat(
                        gate.state().active().values().stream(), gate.state().settled().values().stream())
                .filter(asked -> view.cell().equals(asked.cell()))
                .flatMap(asked ->
                        asked.shown() instanceof Verdict.Allow allow ? Stream.of(allow.permit()) : Stream.empty());
        return Stream.concat(recorded(view), granted);
    }

    private static Stream<PermitView> recorded(CellView view) {
        return view.record().stream().flatMap(record -> record.permits().stream());
    }

    private static Reply reply(PermitAnswer answer) {
        if (answer instanceof PermitAnswer.Decided decided) {
            return decided.permit().stage() == PermitStage.REDEEMED
                    ? Reply.json(200, new Receipts.PermitChanged(VerdictViews.permit(decided.permit())))
                    : Reply.refusal(409, StartRefusal.PERMIT_ENDED, "the permit has ended");
        }
        return refusal(answer, "; redeeming again is safe");
    }

    /** For a permit whose VM did not start. */
    private void end(RoutingContext request) throws Refused {
        var body = Bodies.attributed(request, Requests.PermitEnd.class);
        long id = permitInPath(request);
        boolean idle = Boolean.TRUE.equals(body.idle());
        CellView view = Records.only(request, gate);
        Optional<PermitView> known =
                recorded(view).filter(permit -> permit.id() == id).findFirst();
        if (known.isEmpty()) {
            String text = "the cell record has no permit " + id + ": it has ended or never existed";
            throw new Refused(404, ApiRefusal.UNKNOWN_PERMIT, text);
        }
        String reason = "by " + body.by();
        gate.endPermit(view.cell(), view.enderOf(known.get()), id, reason, idle)
                .onSuccess(answer -> {
                    Reply reply = form(id, answer);
                    LOG.warn(
                            "[permit-end permit={} vm={} by=\"{}\" idle={}] {}",
                            id,
                            known.get().vm(),
                            body.by(),
                            idle,
                            reply.status());
                    reply.send(request);
                })
                .onFailure(request::fail);
    }

    private static long permitInPath(RoutingContext request) throws Refused {
        String permit = request.pathParam("permit");
        if (!permit.matches("[1-9][0-9]{0,17}")) {
            throw new Refused("the permit in the path must be a positive whole number");
        }
        return Long.parseLong(permit);
    }

    private static Reply form(long permit, PermitAnswer answer) {
        if (answer instanceof PermitAnswer.Decided done) {
            return Reply.json(200, new Receipts.PermitChanged(VerdictViews.permit(done.permit())));
        }
        // An agent says so when it has taken the wish.
        if (answer instanceof PermitAnswer.Rejected no && no.isEnding()) {
            return Reply.json(202, new Receipts.PermitEnding(permit, no.detail()));
        }
        boolean isInDoubt = answer instanceof PermitAnswer.NoAnswer none && none.mayHaveBeenDone();
        return refusal(answer, isInDoubt ? "; the permit may have ended anyway" : "");
    }

    /** @param advice what to add if the agent gave no answer */
    private static Reply refusal(PermitAnswer answer, String advice) {
        if (answer instanceof PermitAnswer.NoAnswer none) {
            return Reply.refusal(503, ApiRefusal.AGENT_SILENT, none.why() + advice);
        }
        return answer instanceof PermitAnswer.Rejected no
                ? Reply.relayed(no.retryable() ? 503 : 409, no.code(), no.detail())
                : Reply.refusal(409, ApiRefusal.AGENT_TOO_OLD, ((PermitAnswer.NotKnown) answer).why());
    }
}
