package io.quorumfence.coordinator.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.coordinator.core.FenceAnswer;
import io.quorumfence.coordinator.core.FenceQuestion;
import io.quorumfence.coordinator.core.FenceRequest;
import io.quorumfence.coordinator.core.Verdict;
import io.quorumfence.coordinator.core.Verdict.Pending;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.render.VerdictViews;
import io.quorumfence.coordinator.shell.FenceLoop;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.shell.HookSurvey;
import io.quorumfence.coordinator.store.History;
import io.quorumfence.coordinator.view.FenceVerdict;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.VmNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.time.Clock;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes under {@code /v1/fence-requests}. Only an ALLOW has status 200 or 201. Belongs to the gate's loop. */
final class FenceRequests {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");
    private static final String PATH = "/v1/fence-requests";
    private static final Set<String> FIELDS = ApiJson.fields(Requests.Fence.class);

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

    void route(Router router, long bodyMax) {
        router.post(PATH)
                .consumes("application/json")
                .handler(BodyHandler.create(false).setBodyLimit(bodyMax))
                .handler(this::ask);
        router.get(PATH + "/:id").handler(this::look);
    }

    private void ask(RoutingContext call) {
        try {
            JsonNode body = StartRequestBody.tree(GateApi.bytes(call));
            StartRequestBody.only(body, FIELDS);
            CellId cell = StartRequestBody.cell(body);
            Names names = Names.of(gate).in(cell);
            FenceQuestion question = new FenceQuestion(
                    names.host("host", StartRequestBody.text(body, "host")),
                    body.hasNonNull("vm") ? names.vm("vm", StartRequestBody.text(body, "vm")) : null,
                    cell);
            String id = Objects.requireNonNullElseGet(
                    StartRequestBody.requestId(body), () -> UUID.randomUUID().toString());
            answer(call, requests.ask(id, question, StartRequestBody.waitMs(body)), 201);
        } catch (BadBody e) {
            Reply.badRequest(String.valueOf(e.getMessage())).send(call);
        }
    }

    private void look(RoutingContext call) {
        try {
            long waitMs = StartRequestBody.waitMs(call.request().getParam("wait", "0s"));
            answer(call, requests.look(call.pathParam("id"), waitMs), 200);
        } catch (BadBody e) {
            Reply.badRequest(String.valueOf(e.getMessage())).send(call);
        }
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
