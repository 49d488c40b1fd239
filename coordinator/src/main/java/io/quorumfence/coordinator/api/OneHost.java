package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.ReleaseAnswer;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** The host that a path names, in its cell. */
record OneHost(HostId host, CellView view, Names names) {
    /** Answers a request about one host, unless it throws. */
    interface HostEndpoint {
        void serve(RoutingContext request, OneHost one) throws BadBody;
    }

    /** Refuses a host that is in no cell or in several. */
    static Bodies.Endpoint endpoint(GateLoop gate, HostEndpoint endpoint) {
        return request -> {
            HostId host = Names.of(request, gate).host("host", request.pathParam("host"));
            List<CellView> views = Records.named(request, gate).stream()
                    .filter(view -> view.hosts().contains(host))
                    .toList();
            if (views.size() > 1) {
                throw new BadBody("host " + host + " is in several cells; add ?cell=");
            } else if (views.isEmpty()) {
                Reply.refusal(404, ApiRefusal.UNKNOWN_HOST, "no cell here has host " + host)
                        .send(request);
            } else {
                Names names = Names.of(gate).in(views.get(0).state().cell());
                endpoint.serve(request, new OneHost(host, views.get(0), names));
            }
        };
    }

    /** {@code {"by": who, "why": text}}: passes an operator's release to the host's agent. */
    static void release(RoutingContext request, GateLoop gate, OneHost one) throws BadBody {
        var body = Bodies.attributed(request, Requests.Release.class);
        gate.release(one.view().state().cell(), one.host(), body.by(), Bodies.line("why", body.why()))
                .onSuccess(answer -> form(one.host(), answer).send(request))
                .onFailure(request::fail);
    }

    private static Reply form(HostId host, ReleaseAnswer answer) {
        return answer.isDone()
                ? Reply.json(200, new Receipts.Released(host.value(), true))
                : Reply.relayed(answer.status(), answer.code(), answer.detail());
    }
}
