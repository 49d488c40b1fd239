package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.gate.FenceLoop;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.HookSurvey;
import io.quorumfence.coordinator.gate.VerdictViews;
import io.quorumfence.coordinator.gate.core.FenceAnswer;
import io.quorumfence.coordinator.gate.core.FenceQuestion;
import io.quorumfence.coordinator.gate.core.FenceRequest;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.gate.core.Verdict.Pending;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.VmNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Clock;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes under {@code /v1/fence-requests}. Only an ALLOW has status 200 or 201. Belongs to the gate's loop. */
final class FenceRequests {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");
    private static final String PATH = "/v1/fence-requests";

    private final GateLoop gate;
    private final FenceLoop requests;
    private final HookSurvey hooks;
    private final VmNames vmNames;

    FenceRequests(Vertx vertx, GateLoop gate, History history, VmNames vmNames) {
        this.gate = gate;
        this.vmNames = vmNames;
        hooks = new HookSurvey(gate);
        requests = new FenceLoop(vertx, gate, request -> {
            history.addFenceVerdict(request, Clock.systemUTC().millis());
            FenceVerdict verdict = VerdictViews.fence(request);
            LOG.info(
                    "[fence-request suspect={} vm={}] {} {} request={}: {}",
                    request.question().host(),
                    Objects.toString(request.question().vm(), "-"),
                    verdict.verdict(),
                    request.code(),
                    request.progress().id(),
                    verdict.detail());
        });
        gate.listen(requests);
    }

    void route(Router router) {
        Bodies.post(router, PATH, this::ask);
        Bodies.get(router, PATH + "/:id", this::look);
    }

    private void ask(RoutingContext call) throws Refused {
        var body = Bodies.strict(call, Requests.Fence.class);
        CellId cell = StartRequestBody.cell(body.cell());
        Names names = Names.of(gate).in(cell);
        FenceQuestion question =
                new FenceQuestion(names.host(body.host()), body.vm() == null ? null : names.vm(body.vm()), cell);
        String id = StartRequestBody.requestId(body.requestId());
        answer(call, requests.ask(id, question, StartRequestBody.waitMs(body.waitFor())), 201);
    }

    private void look(RoutingContext call) throws Refused {
        long waitMs = StartRequestBody.waitMs(call.request().getParam("wait", "0s"));
        answer(call, requests.look(call.pathParam("id"), waitMs), 200);
    }

    private void answer(RoutingContext call, Future<FenceRequest> found, int whenAllowed) {
        Future<Reply> reply = found.compose(request -> Records.view(
                        gate, request.progress().cell())
                .map(hooks::allEnforce)
                .orElse(Future.succeededFuture(false))
                .map(enforce -> reply(request, enforce, whenAllowed)
                        .with("Location", PATH + "/" + request.progress().id())));
        GateApi.answer(call, reply, Function.identity());
    }

    private Reply reply(FenceRequest request, boolean hooksEnforce, int whenAllowed) {
        Verdict unproven = request.shown() instanceof FenceAnswer.Unproven open ? open.verdict() : null;
        Long deadlineInMs = unproven instanceof Pending pending
                ? Records.deadlineInMs(gate, request.progress().cell(), pending)
                : null;
        String vmName = Optional.ofNullable(request.question().vm())
                .flatMap(vmNames::of)
                .orElse(null);
        return Reply.json(
                unproven == null ? whenAllowed : unproven instanceof Pending ? 202 : 409,
                VerdictViews.fence(request, vmName, hooksEnforce, deadlineInMs));
    }
}
