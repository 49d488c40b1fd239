package io.quorumfence.coordinator.cloudstack;

import static io.quorumfence.coordinator.cloudstack.CloudStackCalls.text;

import io.quorumfence.coordinator.cloudstack.core.CloudCapacity;
import io.quorumfence.coordinator.cloudstack.core.CloudCapacity.HostLoad;
import io.quorumfence.coordinator.cloudstack.core.CloudCapacity.Thresholds;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.ReadSnapshot;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast.Affinity;
import io.quorumfence.coordinator.cloudstack.core.CloudHost;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Guests;
import io.quorumfence.coordinator.cloudstack.core.CloudPool;
import io.quorumfence.coordinator.cloudstack.core.CloudSize;
import io.quorumfence.coordinator.cloudstack.core.CloudSnapshot;
import io.quorumfence.coordinator.cloudstack.core.CloudVm;
import io.quorumfence.coordinator.cloudstack.core.HostMapping;
import io.quorumfence.coordinator.cloudstack.core.HostTags;
import io.quorumfence.coordinator.cloudstack.core.StartSeries;
import io.quorumfence.coordinator.cloudstack.core.VmKind;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads what CloudStack can take: before starts, and for the forecast. */
record CapacityReader(CloudStackCalls calls) {
    private static final Map<String, Affinity> STRICT =
            Map.of("host affinity", Affinity.TOGETHER, "host anti-affinity", Affinity.APART);

    /** The order of the requests is what {@link CloudSnapshot} promises. */
    Future<CloudSnapshot> snapshot(ReadSnapshot asked) {
        StartSeries series = asked.overtaken();
        Future<Long> next =
                series == null ? Future.succeededFuture(asked.nextStart()) : unused(series, asked.nextStart(), 1);
        Future<Map<VmId, CloudVm>> vms = next.compose(found -> vms(asked.vms()));
        Future<Map<String, Thresholds>> thresholds = thresholds(asked.clusters());
        return Future.all(vms, thresholds)
                .compose(both -> calls.listHosts("capacity"))
                .compose(listed -> reachable(listed, asked.clusters()))
                .map(hosts ->
                        hosts.stream().map(host -> load(host, Guests.NONE)).toList())
                .map(hosts ->
                        new CloudSnapshot(next.result(), vms.result(), new CloudCapacity(hosts, thresholds.result())));
    }

    /** The first unused number. Numbers are used without gaps, so the step doubles until it goes too far. */
    private Future<Long> unused(StartSeries series, long from, long step) {
        Future<JsonObject> job =
                calls.api().request("queryAsyncJobResult", Map.of("jobid", series.job(from + step - 1)));
        return ManagementApi.ifRefused(job.map(true), any -> true, false).compose(exists -> {
            if (exists) {
                return unused(series, from + step, 2 * step);
            }
            return step == 1 ? Future.succeededFuture(from) : unused(series, from, 1);
        });
    }

    private Future<Map<VmId, CloudVm>> vms(Map<VmId, VmKind> kinds) {
        Map<VmId, CloudVm> vms = new HashMap<>();
        List<Future<?>> lists = new ArrayList<>();
        for (VmKind kind : VmKind.values()) {
            List<VmId> ids =
                    kinds.keySet().stream().filter(vm -> kinds.get(vm) == kind).toList();
            lists.add(calls.entries(kind, ids)
                    .compose(found -> Future.all(found.entrySet().stream()
                            .map(vm -> calls.plain(kind, vm.getValue()).map(read -> vms.put(vm.getKey(), read)))
                            .toList())));
        }
        return Future.all(lists).map(vms);
    }

    /** The hosts of these clusters, and those of other clusters that share a zone-wide storage with them. */
    private Future<List<JsonObject>> reachable(List<JsonObject> hosts, Set<String> clusters) {
        Set<String> own = new TreeSet<>();
        Set<String> shared = new TreeSet<>();
        hosts.forEach(host -> (isIn(host, clusters) ? own : shared).add(text(host, "zoneid")));
        shared.retainAll(own);
        Set<String> wide = new HashSet<>();
        return Future.all(shared.stream()
                        .map(zone -> calls.rules().hasZoneWideStorage(zone).map(has -> has && wide.add(zone)))
                        .toList())
                .map(all -> hosts.stream()
                        .filter(host -> isIn(host, clusters) || wide.contains(text(host, "zoneid")))
                        .toList());
    }

    private static boolean isIn(JsonObject host, Set<String> clusters) {
        return clusters.contains(host.getString("clusterid", ""));
    }

    private Future<Map<String, Thresholds>> thresholds(Set<String> clusters) {
        Map<String, Thresholds> thresholds = new HashMap<>();
        return Future.all(clusters.stream()
                        .sorted()
                        .map(cluster -> calls.rules()
                                .thresholds(cluster)
                                .map(found -> found.map(limits -> thresholds.put(cluster, limits))))
                        .toList())
                .map(thresholds);
    }

    private static HostLoad load(JsonObject entry, Guests guests) {
        CloudHost host = CloudStackCalls.host(entry, List.of(), List.of(), guests);
        List<Long> numbers = Stream.of(
                        "memorywithoverprovisioning", "cpuwithoverprovisioning", "memoryallocated", "cpuallocatedvalue")
                .filter(entry::containsKey)
                // The totals are decimals in a string, in the server's locale.
                .map(field -> (long)
                        Double.parseDouble(entry.getValue(field).toString().replace(',', '.')))
                .toList();
        return numbers.size() < 4
                ? new HostLoad(host, CloudSize.ZERO, CloudSize.ZERO)
                : new HostLoad(
                        host,
                        new CloudSize(numbers.get(0), numbers.get(1)),
                        new CloudSize(numbers.get(2), numbers.get(3)));
    }

    /** Reads the cell's clusters with all their VMs, one host after another to spare the server. */
    Future<CloudForecast> forecast(Function<List<CloudHost>, HostMapping> pairing) {
        return calls.listHosts("capacity").compose(listed -> {
            Set<String> clusters = pairing.apply(listed.stream()
                            .map(host -> load(host, Guests.NONE).host())
                            .toList())
                    .clusters();
            List<HostLoad> loads = new ArrayList<>();
            Future<?> read = Future.succeededFuture();
            for (JsonObject host : listed) {
                if (isIn(host, clusters)) {
                    read = read.compose(before -> withGuests(host)).map(loads::add);
                }
            }
            Future<Map<String, Thresholds>> thresholds = read.compose(all -> thresholds(clusters));
            Future<Map<String, Affinity>> groups = thresholds.compose(before -> strictGroups(loads));
            Future<HostTags> tags = groups.compose(before -> hostTags(listed, loads));
            Future<List<CloudPool>> pools = new PoolReader(calls.api()).read(listed, clusters);
            return Future.join(tags, pools)
                    .map(both -> new CloudForecast(
                            new CloudCapacity(loads, thresholds.result()),
                            pairing.apply(loads.stream().map(HostLoad::host).toList()),
                            groups.result(),
                            tags.result(),
                            pools.result()));
        });
    }

    /** A host whose tag is a rule in JavaScript counts as taking any VM. */
    private Future<HostTags> hostTags(List<JsonObject> listed, List<HostLoad> hosts) {
        Map<String, Set<String>> ofHosts = listed.stream()
                .filter(host -> !host.getBoolean("istagarule", false))
                .collect(Collectors.toMap(host -> text(host, "id"), CapacityReader::tags));
        if (ofHosts.values().stream().allMatch(Set::isEmpty)) {
            return Future.succeededFuture(HostTags.NONE);
        }
        Map<String, Set<String>> ofOfferings = new HashMap<>();
        return Future.all(hosts.stream()
                        .flatMap(load -> load.host().guests().vms().values().stream())
                        .map(vm -> calls.rules()
                                .offering(vm.details().offering(), vm.kind() != VmKind.USER)
                                .map(found ->
                                        ofOfferings.put(vm.details().offering(), tags(found.orElse(new JsonObject())))))
                        .toList())
                .map(all -> new HostTags(ofOfferings, ofHosts));
    }

    /** Of a host or an offering. CloudStack's database ignores their case. */
    private static Set<String> tags(JsonObject entry) {
        return Stream.of(
                        entry.getString("hosttags", "").toLowerCase(Locale.ROOT).split(","))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .collect(Collectors.toSet());
    }

    private Future<HostLoad> withGuests(JsonObject host) {
        return calls.guests(text(host, "id"), List.of())
                .compose(guests -> guests.unread().isEmpty()
                        ? Future.succeededFuture(load(host, guests))
                        : Future.failedFuture("the VMs of " + host.getString("name") + " cannot be listed"));
    }

    private Future<Map<String, Affinity>> strictGroups(List<HostLoad> hosts) {
        Map<String, Affinity> groups = new HashMap<>();
        boolean hasGroups = hosts.stream()
                .flatMap(load -> load.host().guests().vms().values().stream())
                .anyMatch(vm -> !vm.details().groups().isEmpty());
        if (!hasGroups) {
            return Future.succeededFuture(groups);
        }
        return calls.api()
                .listIfAllowed("listAffinityGroups", "affinitygroup", Map.of("listall", "true", "projectid", "-1"))
                .map(listed -> {
                    for (JsonObject group : listed) {
                        groups.compute(text(group, "id"), (id, none) -> STRICT.get(group.getString("type", "")));
                    }
                    return groups;
                });
    }
}
