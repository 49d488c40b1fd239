package io.quorumfence.coordinator.cloudstack;

import io.quorumfence.coordinator.cloudstack.core.CloudCapacity;
import io.quorumfence.coordinator.cloudstack.core.CloudCapacity.Thresholds;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudRules;
import io.quorumfence.coordinator.cloudstack.core.CloudSize;
import io.quorumfence.coordinator.cloudstack.core.VmKind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads CloudStack's settings and the user's permissions, which decide how a dead host's VMs are restarted and how full
 * a cluster may get. It keeps each answer until {@link #forget}.
 */
final class RuleReader {
    private static final double DEFAULT_THRESHOLD = 0.85;

    private final ManagementApi api;
    private final Map<String, Future<CloudRules>> byZone = new HashMap<>();
    private final Map<String, Future<Optional<Thresholds>>> byCluster = new HashMap<>();
    private final Map<String, Future<Boolean>> zoneWide = new HashMap<>();
    private final Map<String, Future<Optional<JsonObject>>> byOffering = new HashMap<>();

    RuleReader(ManagementApi api) {
        this.api = api;
    }

    void forget() {
        Stream.of(byZone, byCluster, zoneWide, byOffering).forEach(Map::clear);
    }

    Future<CloudRules> of(String zone) {
        return kept(byZone, zone, () -> read(zone));
    }

    private static <T> Future<T> kept(Map<String, Future<T>> answers, String key, Supplier<Future<T>> read) {
        return answers.compute(key, (same, known) -> known == null || known.failed() ? read.get() : known);
    }

    /** Empty if they are switched off. CloudStack's defaults if the user may not read settings. */
    Future<Optional<Thresholds>> thresholds(String cluster) {
        return kept(byCluster, cluster, () -> {
            Future<Optional<String>> enabled = setting(Map.of("name", "cluster.threshold.enabled"));
            Future<Double> memory = threshold(CloudCapacity.MEMORY_THRESHOLD, cluster);
            Future<Double> cpu = threshold(CloudCapacity.CPU_THRESHOLD, cluster);
            return ManagementApi.ifRefused(
                    Future.all(enabled, memory, cpu)
                            .map(all -> Optional.of(new Thresholds(memory.result(), cpu.result()))
                                    .filter(any -> !enabled.result().orElse("").equalsIgnoreCase("false"))),
                    ManagementApi.Refused::isDenial,
                    Optional.of(new Thresholds(DEFAULT_THRESHOLD, DEFAULT_THRESHOLD)));
        });
    }

    private Future<Double> threshold(String name, String cluster) {
        return setting(Map.of("name", name, "clusterid", cluster))
                .map(value -> value.map(String::strip)
                        .filter(text -> text.matches("\\d*\\.?\\d+"))
                        .map(Double::parseDouble)
                        .orElse(DEFAULT_THRESHOLD));
    }

    /** Whether a VM may start in another cluster of the zone. True if CloudStack does not tell. */
    Future<Boolean> hasZoneWideStorage(String zone) {
        Map<String, String> filter = Map.of("zoneid", zone, "scope", "ZONE");
        return kept(
                zoneWide,
                zone,
                () -> ManagementApi.ifRefused(
                        api.list("listStoragePools", "storagepool", filter).map(pools -> !pools.isEmpty()),
                        any -> true,
                        true));
    }

    /** The size of the routers or system VMs with this offering. Empty if CloudStack does not tell. */
    Future<Optional<CloudSize>> systemSize(String offering) {
        return offering(offering, true).map(found -> found.flatMap(RuleReader::size));
    }

    /** Empty if CloudStack does not tell. */
    Future<Optional<JsonObject>> offering(String id, boolean isSystem) {
        Map<String, String> filter = Map.of("id", id, "issystem", String.valueOf(isSystem));
        return kept(
                byOffering,
                id,
                () -> ManagementApi.ifRefused(
                        api.list("listServiceOfferings", "serviceoffering", filter)
                                .map(found -> found.stream().findFirst()),
                        any -> true,
                        Optional.empty()));
    }

    /** Of a user's VM or an offering. */
    static Optional<CloudSize> size(JsonObject entry) {
        return Stream.of("memory", "cpunumber", "cpuspeed").allMatch(entry::containsKey)
                ? Optional.of(new CloudSize(
                        entry.getLong("memory") << 20, entry.getLong("cpunumber") * entry.getLong("cpuspeed")))
                : Optional.empty();
    }

    /** CloudStack's HA reads only the global value of force.ha, although a cluster can have its own. */
    private Future<CloudRules> read(String zone) {
        Future<Optional<String>> enabled = setting(Map.of("name", "vm.ha.enabled", "zoneid", zone));
        Future<Optional<String>> forced = setting(Map.of("name", "force.ha"));
        Future<Optional<String>> tag = setting(Map.of("name", "ha.tag"));
        Future<Boolean> common = mayCall("listEvents", Api.MARK.command());
        Map<VmKind, Future<Boolean>> kinds = new LinkedHashMap<>();
        for (VmKind kind : VmKind.values()) {
            kinds.put(kind, mayCall(kind.stop().command(), kind.start().command()));
        }
        Future<CloudRules> rules = Future.all(enabled, forced, tag, common, Future.all(List.copyOf(kinds.values())))
                .map(all -> new CloudRules(
                        !enabled.result().orElse("").equalsIgnoreCase("false"),
                        forced.result().orElse("").equalsIgnoreCase("true"),
                        !tag.result().orElse("").isBlank(),
                        kinds.entrySet().stream()
                                .filter(kind ->
                                        common.result() && kind.getValue().result())
                                .map(Map.Entry::getKey)
                                .collect(Collectors.toSet())));
        return ManagementApi.ifRefused(
                rules, ManagementApi.Refused::isDenial, new CloudRules(true, false, false, Set.of()));
    }

    /** listApis answers with an error for a command that the user's role lacks. */
    Future<Boolean> mayCall(String... commands) {
        return Future.all(Stream.of(commands)
                        .map(command -> api.list("listApis", "api", Map.of("name", command))
                                .map(found -> !found.isEmpty()))
                        .map(allowed -> ManagementApi.ifRefused(allowed, any -> true, false))
                        .toList())
                .map(all -> !all.list().contains(false));
    }

    /** Empty in a release without the setting. CloudStack matches a part of the name. */
    Future<Optional<String>> setting(Map<String, String> query) {
        return api.list("listConfigurations", "configuration", query)
                .map(found -> found.stream()
                        .filter(entry -> entry.getString("name", "").equals(query.get("name")))
                        .findFirst()
                        .map(entry -> entry.getString("value")));
    }
}
