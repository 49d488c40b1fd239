package io.quorumfence.coordinator.cloudstack.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cloudstack.core.CloudCapacity.HostLoad;
import io.quorumfence.coordinator.cloudstack.core.CloudCapacity.Thresholds;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast.Affinity;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast.Restart;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Guests;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Each host has 10 GiB and 10 GHz. */
class CloudForecastTest {
    private final List<HostLoad> hosts = new ArrayList<>();
    private Map<String, Thresholds> thresholds = Map.of();

    private static CloudVm vm(long gib, long mhz, boolean isHa, String... groups) {
        CloudVm.Details details = new CloudVm.Details("", "", new CloudSize(gib << 30, mhz), Set.of(), Set.of(groups));
        return new CloudVm("Running", isHa, List.of(), "", VmKind.USER, "", false, CloudRules.Way.DIRECT, details);
    }

    private void host(String resourceState, CloudVm... vms) {
        Map<VmId, CloudVm> byId = new TreeMap<>();
        CloudSize allocated = CloudSize.ZERO;
        for (CloudVm vm : vms) {
            byId.put(new VmId(new UUID(hosts.size() + 1, byId.size())), vm);
            allocated = allocated.plus(Objects.requireNonNull(vm.details().size()));
        }
        String name = "h" + (hosts.size() + 1);
        Guests guests = new Guests(byId, Set.of(), Map.of());
        CloudHost host =
                new CloudHost(name, name, "", "c", "Up", resourceState, false, List.of(), List.of(), 0, guests);
        hosts.add(new HostLoad(host, new CloudSize(10L << 30, 10_000), allocated));
    }

    /** The destination or the problem of each VM of h1. */
    private List<String> withoutFirst() {
        List<CloudHost> listed = hosts.stream().map(HostLoad::host).toList();
        HostMapping mapping = new HostMapping(
                List.of(new HostId("h1")), (id, name) -> id.value().equals(name), listed);
        Map<String, Affinity> groups = Map.of("apart", Affinity.APART, "together", Affinity.TOGETHER);
        List<Restart> restarts = new CloudForecast(
                        new CloudCapacity(hosts, thresholds), mapping, groups, HostTags.NONE, List.of())
                .without(new HostId("h1"))
                .orElseThrow();
        return restarts.stream()
                .map(vm -> Objects.requireNonNullElse(vm.destination(), vm.problem()))
                .toList();
    }

    @Test
    void placesTheLargestVmFirstAndLeavesOutThoseWithoutHa() {
        host("Enabled", vm(2, 1, true), vm(5, 1, true), vm(3, 1, false));
        host("Enabled", vm(5, 1, true));
        host("Enabled", vm(8, 1, true));
        assertThat(withoutFirst()).containsExactly("h2", "", "h3");
    }

    @Test
    void freeMemoryOfSeveralHostsDoesNotAddUp() {
        host("Enabled", vm(5, 1, true));
        host("Enabled", vm(6, 1, true));
        host("Enabled", vm(6, 1, true));
        assertThat(withoutFirst()).singleElement().asString().contains("mem.overprovisioning.factor");
    }

    @Test
    void namesTheFactorForCpu() {
        host("Enabled", vm(1, 5_000, true));
        host("Enabled", vm(1, 6_000, true));
        assertThat(withoutFirst()).singleElement().asString().contains("cpu.overprovisioning.factor");
    }

    @Test
    void aDisabledHostCountsNeitherAsRoomNorForTheThreshold() {
        thresholds = Map.of("c", new Thresholds(0.85, 0.7));
        host("Enabled", vm(1, 2_000, true));
        host("Enabled", vm(1, 6_000, true));
        host("Disabled");
        assertThat(withoutFirst()).singleElement().asString().contains(CloudCapacity.CPU_THRESHOLD + " (0.7)");
    }

    @Test
    void keepsToStrictAffinityGroups() {
        host("Enabled", vm(2, 1, true, "apart"), vm(1, 1, true, "together", "loose"));
        host("Enabled", vm(1, 1, true, "apart"));
        host("Enabled", vm(5, 1, true, "apart", "together"));
        assertThat(withoutFirst()).containsExactly("Its affinity group allows no host that has room.", "h3");
    }
}
