package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.AgentCalls;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.PermitAnswer;
import io.quorumfence.coordinator.core.Verdict;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.coordinator.render.VerdictViews;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Redeems a permit at its destination's agent, for a caller that holds no certificate of the cell. */
public final class PermitRedemption {

    private final GateLoop gate;
    private final AgentCalls calls;

    public PermitRedemption(GateLoop gate, AgentCalls calls) {
        this.gate = gate;
        this.calls = calls;
    }

    public void mount(Router router) {
        Bodies.post(router, "/v1/permits/:permit/redeem", this::redeem);
    }

    private void redeem(RoutingContext request) throws BadBody {
        long id = PermitEnds.permitInPath(request);
        var body = Bodies.read(request, Requests.Redemption.class);
        VmId vm = Names.of(request, gate).vm("vm", Bodies.line("vm", body.vm()));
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
                return gate.address(view.state().cell(), found.get().destination())
                        .map(agent -> calls.redeem(agent, id, vm).map(PermitRedemption::reply))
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
                .filter(asked -> view.state().cell().equals(asked.cell()))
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
        if (answer instanceof PermitAnswer.NoAnswer none) {
            return Reply.refusal(503, ApiRefusal.AGENT_SILENT, none.why() + "; redeeming again is safe");
        }
        return answer instanceof PermitAnswer.Rejected no
                ? Reply.relayed(no.retryable() ? 503 : 409, no.code(), no.detail())
                : Reply.refusal(409, ApiRefusal.AGENT_TOO_OLD, ((PermitAnswer.NotKnown) answer).why());
    }
}
