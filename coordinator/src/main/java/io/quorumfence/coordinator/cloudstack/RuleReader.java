package io.quorumfence.coordinator.cloudstack;

import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Api;
import io.quorumfence.coordinator.core.cloudstack.CloudRules;
import io.quorumfence.coordinator.core.cloudstack.VmKind;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads CloudStack's settings and the user's permissions, and keeps each answer until {@link #forget}. */
final class RuleReader {
    private final ManagementApi api;
    private final Map<String, Future<CloudRules>> byZone = new HashMap<>();

    RuleReader(ManagementApi api) {
        this.api = api;
    }

    void forget() {
        byZone.clear();
    }

    Future<CloudRules> of(String zone) {
        return byZone.compute(zone, (key, known) -> known == null || known.failed() ? read(zone) : known);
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
