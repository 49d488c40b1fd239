package io.quorumfence.coordinator.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.Policy;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.status.core.PlannedVms;
import io.quorumfence.coordinator.status.core.PolicyChanges;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Edit;
import io.quorumfence.model.recovery.VmPolicy;
import io.vertx.ext.web.RoutingContext;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Answers one call that shows or changes a VM's policy. Belongs to the gate's loop. */
final class PolicyApi {
    private final RoutingContext call;
    private final CellView view;
    private final RecoveryLoop loop;
    private final Catalog catalog;
    private final VmId vm;

    PolicyApi(RoutingContext call, CellView view, RecoveryLoop loop, VmId vm) {
        this.call = call;
        this.view = view;
        this.loop = loop;
        this.vm = vm;
        catalog = loop.planner().catalog();
    }

    void show() {
        Reply.ok(call, new Receipts.VmWithPolicy(vm.toString(), inForce()));
    }

    void change(Names names, Consumer<CellEvent> history) throws Refused {
        ObjectNode body = Bodies.tree(call);
        VmPolicy policy;
        try {
            policy = checked(body, names);
        } catch (Refused refused) {
            throw faultyField(body, names, refused)
                    .map(field -> refused.about(field))
                    .orElse(refused);
        }
        Policy before = inForce();
        boolean changes = !policy.equals(catalog.setByOperators(vm));
        Edit edit = new Edit(catalog.policyRows(vm, policy, System.currentTimeMillis()), List.of(), List.of());
        RecoveryApi.answer(
                call,
                loop.edit(edit).onSuccess(done -> told(before).ifPresent(history)),
                () -> new Receipts.VmWithPolicy(vm.toString(), inForce(), changes));
    }

    private VmPolicy checked(ObjectNode body, Names names) throws Refused {
        VmPolicy policy = PolicyBody.apply(body, vm, catalog, names, view.hosts());
        Optional<String> contradiction = loop.planner().contradiction(vm, policy);
        if (contradiction.isPresent()) {
            throw new Refused("the rules would contradict each other: " + contradiction.get());
        }
        return policy;
    }

    /** The field that gets the same refusal by itself. Empty if only several together do. */
    private Optional<String> faultyField(ObjectNode body, Names names, Refused refused) {
        return ApiJson.fields(VmPolicy.class).stream()
                .filter(body::has)
                .filter(field -> {
                    try {
                        checked(body.deepCopy().retain(field), names);
                        return false;
                    } catch (Refused alone) {
                        return alone.reply.equals(refused.reply);
                    }
                })
                .findFirst();
    }

    private Optional<CellEvent> told(Policy before) {
        // An event needs a host, also for a VM that none has published yet.
        HostId host = catalog.described(vm).map(entry -> entry.at().host()).orElse(Collections.min(view.hosts()));
        return PolicyChanges.told(Callers.name(call).orElse("An operator"), before, inForce())
                .map(text -> new CellEvent(CellEvent.POLICY_CHANGED, host, vm, text, List.of()));
    }

    private Policy inForce() {
        VmPolicy policy = catalog.described(vm).map(catalog::policy).orElseGet(() -> catalog.setByOperators(vm));
        return PlannedVms.policy(policy, catalog);
    }
}
