package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** The host and cell that a route under {@code /v1/hosts/} acts on, so that all refuse a wrong name alike. */
record OneHost(HostId host, CellView view, Names names) {
    /** Answers a request about one host, unless it throws. */
    interface HostEndpoint {
        void serve(RoutingContext request, OneHost one) throws Refused;
    }

    /** Refuses a host that is in no cell or in several. */
    static Bodies.Endpoint endpoint(GateLoop gate, HostEndpoint endpoint) {
        return request -> {
            HostId host = Names.of(request, gate).host(request.pathParam("host"));
            List<CellView> views = Records.named(request, gate).stream()
                    .filter(view -> view.hosts().contains(host))
                    .toList();
            if (views.size() > 1) {
                throw new Refused("host " + host + " is in several cells; add ?cell=");
            } else if (views.isEmpty()) {
                throw new Refused(404, ApiRefusal.UNKNOWN_HOST, "no cell here has host " + host);
            }
            Names names = Names.of(gate).in(views.get(0).state().cell());
            endpoint.serve(request, new OneHost(host, views.get(0), names));
        };
    }
}
