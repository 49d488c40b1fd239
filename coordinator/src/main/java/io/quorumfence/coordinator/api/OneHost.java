package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.ReleaseAnswer;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;

/** The host that a path names, in its cell. */
record OneHost(HostId host, CellView view, Names names) {
    private static final int TEXT_MAX = 200;

    /** Empty when the request was answered already: no such host, or in several cells. */
    static Optional<OneHost> of(RoutingContext request, GateLoop gate) {
        HostId host;
        try {
            host = Names.of(request, gate).host("host", request.pathParam("host"));
        } catch (BadBody e) {
            Reply.badRequest(String.valueOf(e.getMessage())).send(request);
            return Optional.empty();
        }
        List<CellView> views = Records.named(request, gate).stream()
                .filter(view -> view.hosts().contains(host))
                .toList();
        if (views.size() == 1) {
            return Optional.of(new OneHost(
                    host, views.get(0), Names.of(gate).in(views.get(0).state().cell())));
        }
        Reply refusal = views.isEmpty()
                ? Reply.refusal(404, ApiRefusal.UNKNOWN_HOST, "no cell here has host " + host)
                : Reply.badRequest("host " + host + " is in several cells; add ?cell=");
        refusal.send(request);
        return Optional.empty();
    }

    /** {@code {"by": who, "why": text}}: passes an operator's release to the host's agent. */
    static void release(RoutingContext request, GateLoop gate, OneHost one) {
        String by;
        String why;
        try {
            JsonObject body = request.body().asJsonObject();
            if (body == null || !ApiJson.fields(Requests.Release.class).containsAll(body.fieldNames())) {
                throw new BadBody("the body must be {\"by\": who releases it, \"why\": the reason}");
            }
            by = Callers.by(request, body);
            why = text(body, "why");
        } catch (BadBody e) {
            Reply.badRequest(String.valueOf(e.getMessage())).send(request);
            return;
        } catch (DecodeException | ClassCastException e) {
            Reply.badRequest("the body is not a JSON object").send(request);
            return;
        }
        gate.release(one.view().state().cell(), one.host(), by, why)
                .onSuccess(answer -> form(one.host(), answer).send(request))
                .onFailure(request::fail);
    }

    private static Reply form(HostId host, ReleaseAnswer answer) {
        return answer.isDone()
                ? Reply.json(200, new Receipts.Released(host.value(), true))
                : Reply.relayed(answer.status(), answer.code(), answer.detail());
    }

    static String text(JsonObject body, String name) throws BadBody {
        String text = body.getValue(name) instanceof String said ? said.strip() : "";
        if (text.isEmpty() || text.length() > TEXT_MAX || text.chars().anyMatch(Character::isISOControl)) {
            throw new BadBody(name + " must be one line of 1 to " + TEXT_MAX + " characters");
        }
        return text;
    }
}
