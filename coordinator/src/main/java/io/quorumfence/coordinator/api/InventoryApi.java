package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.StoredVm;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The routes that list and discard stopped VMs. Belongs to the gate's loop. */
final class InventoryApi {
    private InventoryApi() {}

    /** Whether the caller has asked for the stopped VMs too. */
    static boolean wantsStopped(RoutingContext request) throws BadBody {
        String text = Objects.requireNonNullElse(request.queryParams().get("stopped"), "false");
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1", "" -> true;
            case "false", "no", "0" -> false;
            default -> throw new BadBody("stopped must be true or false");
        };
    }

    /** Only for a VM that {@code virsh undefine} cannot reach. */
    static void discard(RoutingContext call, RecoveryLoop loop, VmId vm) {
        List<StoredVm.Copy> copies = loop.planner().catalog().usableCopies(vm);
        List<HostId> holders = copies.stream()
                .filter(copy -> copy.presence() != StoredVm.Presence.ERASED)
                .map(StoredVm.Copy::host)
                .filter(loop.planner().reporting()::contains)
                .toList();
        if (copies.isEmpty()) {
            Reply.refusal(409, RecoveryRefusal.NO_DEFINITION, "the catalog does not have it as a stopped VM")
                    .send(call);
        } else if (!holders.isEmpty()) {
            Reply.refusal(
                            409,
                            ApiRefusal.VM_STOPPED,
                            "it is defined on " + Phrases.some(holders) + "; run virsh undefine there")
                    .send(call);
        } else {
            loop.discard(vm)
                    .map(done -> Reply.json(200, new Receipts.VmWithPolicy(vm.toString(), null)))
                    .otherwise(cause -> Reply.refusal(
                            503, ApiRefusal.NO_AGENTS, "no agent confirmed the change: " + cause.getMessage()))
                    .onSuccess(reply -> reply.send(call));
        }
    }
}
