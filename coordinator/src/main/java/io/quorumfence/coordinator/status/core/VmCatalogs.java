package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.protocol.VmCatalog;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The catalog as the API shows it. Pure. */
public final class VmCatalogs {
    private VmCatalogs() {}

    public static VmCatalog of(Catalog catalog) {
        Map<VmPolicy, List<String>> byPolicy = new LinkedHashMap<>();
        Map<String, List<String>> definedOn = new LinkedHashMap<>();
        List<VmId> stopped = catalog.stopped();
        Stream.concat(catalog.wanted().stream().map(VmEntry::vm), stopped.stream())
                .distinct()
                .flatMap(vm -> catalog.described(vm).stream())
                .forEach(entry -> byPolicy.computeIfAbsent(catalog.policy(entry), any -> new ArrayList<>())
                        .add(entry.vm().toString()));
        for (VmId vm : stopped) {
            List<String> hosts = catalog.usableCopies(vm).stream()
                    .map(copy -> copy.host().value())
                    .sorted()
                    .toList();
            if (hosts.size() > 1) {
                definedOn.put(vm.toString(), hosts);
            }
        }
        return new VmCatalog(
                byPolicy.entrySet().stream()
                        .map(same ->
                                new VmCatalog.SharedPolicy(PlannedVms.policy(same.getKey(), catalog), same.getValue()))
                        .toList(),
                catalog.wanted().stream()
                        .filter(VmEntry::isTransient)
                        .map(entry -> entry.vm().toString())
                        .toList(),
                definedOn);
    }
}
