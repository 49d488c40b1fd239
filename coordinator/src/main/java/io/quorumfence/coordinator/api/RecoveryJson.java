package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmPolicy;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The public form of recovery's state. Coordinators never hold a VM's definition, so none can appear here. */
final class RecoveryJson {
    private RecoveryJson() {}

    static JsonObject cell(CellView view, Optional<Planner> recovery) {
        JsonArray drained = new JsonArray();
        JsonArray vms = new JsonArray();
        recovery.ifPresent(planner -> {
            view.hosts().stream()
                    .flatMap(host -> planner.catalog().drain(host).stream())
                    .filter(Catalog.Drain::drained)
                    .forEach(drain -> drained.add(
                            JsonObject.of("host", drain.host().value(), "by", drain.by(), "why", drain.why())));
            vms.addAll(vms(planner.outlooks(), planner.catalog()));
        });
        String mode = recovery.map(planner -> planner.settings().mode().name().toLowerCase(Locale.ROOT))
                .orElse("off");
        return JsonObject.of(
                "cell",
                view.state().cell().value(),
                "mode",
                mode,
                "current",
                recovery.map(Planner::isCurrent).orElse(true),
                "drained",
                drained,
                "vms",
                vms);
    }

    static JsonArray vms(List<VmOutlook> outlooks, Catalog catalog) {
        JsonArray all = new JsonArray();
        for (VmOutlook vm : outlooks) {
            JsonObject json = JsonObject.of(
                    "vm",
                    vm.vm().toString(),
                    "name",
                    vm.name(),
                    "host",
                    vm.host().value(),
                    "state",
                    vm.phase().word(),
                    "code",
                    vm.code(),
                    "detail",
                    vm.detail());
            Optional.ofNullable(vm.destination()).ifPresent(host -> json.put("destination", host.value()));
            catalog.vm(vm.vm())
                    .ifPresent(entry -> json.put("memoryMiB", entry.profile().memoryMiB())
                            .put("policy", policy(catalog.policy(entry))));
            all.add(json);
        }
        return all;
    }

    static JsonObject policy(VmPolicy policy) {
        return JsonObject.of(
                "restart",
                policy.restartOrDefault(),
                "priority",
                policy.priorityOrDefault(),
                "hosts",
                policy.hostsOrDefault().stream().map(HostId::value).toList(),
                "apart",
                policy.apartOrDefault(),
                "maxRestarts",
                policy.maxRestartsOrDefault());
    }
}
