package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.Risks;
import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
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
    /** The page gets the risks every second; {@code /v1/recovery} has all VMs. */
    private static final int RISKS_MAX = 50;

    private RecoveryJson() {}

    static JsonObject cell(CellView view, Optional<RecoveryLoop> loop) {
        Optional<Planner> recovery = loop.map(RecoveryLoop::planner);
        JsonArray drained = new JsonArray();
        JsonArray vms = new JsonArray();
        recovery.ifPresent(planner -> {
            view.hosts().stream()
                    .flatMap(host -> planner.catalog().drain(host).stream())
                    .filter(Catalog.Drain::drained)
                    .forEach(drain -> drained.add(drain(drain, planner)));
            vms.addAll(vms(loop.orElseThrow().outlooks(), planner.catalog()));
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

    private static JsonObject drain(Catalog.Drain drain, Planner planner) {
        JsonObject json = JsonObject.of("host", drain.host().value(), "by", drain.by(), "why", drain.why());
        planner.shutOff(drain.host()).ifPresent(names -> json.put("shutOff", names));
        return json;
    }

    static JsonObject risks(Risks risks) {
        return JsonObject.of(
                "atRisk",
                risks.atRisk().size(),
                "accepted",
                risks.accepted(),
                "byOlderAgents",
                risks.byOlderAgents(),
                "vms",
                risks.atRisk().stream().limit(RISKS_MAX).map(RecoveryJson::vm).toList());
    }

    static JsonArray vms(List<VmOutlook> outlooks, Catalog catalog) {
        JsonArray all = new JsonArray();
        for (VmOutlook vm : outlooks) {
            JsonObject json = vm(vm);
            Optional.ofNullable(vm.destination()).ifPresent(host -> json.put("destination", host.value()));
            catalog.vm(vm.vm())
                    .ifPresent(entry -> json.put("memoryMiB", entry.profile().memoryMiB())
                            .put("policy", policy(catalog.policy(entry), catalog)));
            all.add(json);
        }
        return all;
    }

    private static JsonObject vm(VmOutlook vm) {
        return JsonObject.of(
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
    }

    static JsonObject policy(VmPolicy policy, Catalog catalog) {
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
                policy.maxRestartsOrDefault(),
                "acceptRisk",
                policy.acceptRiskOrDefault(),
                "after",
                policy.afterOrDefault().stream()
                        .map(catalog.dependencies()::shown)
                        .toList(),
                "afterTimeout",
                policy.afterTimeoutOrDefault(),
                "ready",
                policy.readyOrDefault(),
                "resetAfter",
                policy.resetAfterOrDefault());
    }
}
