package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.TrustAnswer;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.store.History;
import io.quorumfence.coordinator.store.OperatorEntry;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.util.List;

/** Tells every agent of a cell that a host's fence devices may be trusted again. Belongs to the gate's loop. */
record DeviceTrustApi(GateLoop gate, History history) {
    void trust(RoutingContext request, OneHost one) throws BadBody {
        var body = Bodies.attributed(request, Requests.DeviceTrust.class);
        String why = Bodies.line("why", body.why());
        CellId cell = one.view().state().cell();
        List<HostId> removed =
                one.view().record().map(record -> record.removed()).orElse(List.of());
        List<HostId> peers = one.view().hosts().stream()
                .filter(host -> !host.equals(one.host()) && !removed.contains(host))
                .toList();
        gate.trustDevices(cell, peers, one.host(), body.by(), why)
                .onSuccess(answers -> {
                    Receipts.DeviceTrust receipt = receipt(one.host(), answers);
                    String result = receipt.missed().isEmpty()
                            ? "taken"
                            : receipt.missed().get(0).code();
                    history.add(
                            new OperatorEntry(
                                    "trust-device", cell, one.host(), 0, body.by(), why, result, detail(receipt)),
                            Instant.now().toEpochMilli());
                    Reply.json(200, receipt).send(request);
                })
                .onFailure(request::fail);
    }

    private static Receipts.DeviceTrust receipt(HostId host, List<TrustAnswer> answers) {
        return new Receipts.DeviceTrust(
                host.value(),
                answers.stream()
                        .filter(TrustAnswer::wasDistrusted)
                        .map(answer -> answer.agent().value())
                        .toList(),
                answers.stream()
                        .filter(answer -> !answer.isSettled())
                        .map(answer ->
                                new Receipts.AgentRefusal(answer.agent().value(), answer.code(), answer.detail()))
                        .toList());
    }

    private static String detail(Receipts.DeviceTrust receipt) {
        List<String> missed =
                receipt.missed().stream().map(Receipts.AgentRefusal::agent).toList();
        return "cleared on " + (receipt.clearedOn().isEmpty() ? "no host" : Phrases.list(receipt.clearedOn()))
                + (missed.isEmpty() ? "" : "; not reached: " + Phrases.list(missed));
    }
}
