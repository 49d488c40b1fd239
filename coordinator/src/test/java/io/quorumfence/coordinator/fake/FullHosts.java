package io.quorumfence.coordinator.fake;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** FAKE. Hosts of 512 GiB and 64 CPUs with many VMs of mixed sizes, whose agents report usage and migrate at once. */
public final class FullHosts implements AutoCloseable {
    private static final long TOTAL_MIB = 512 << 10;
    private static final long SYSTEM_MIB = 12 << 10;
    private static final int CPUS = 64;
    private static final List<String> ROLES = List.of("db", "web", "app", "ci", "mail", "cache", "dns");
    private static final List<Integer> SIZES_GIB = List.of(1, 1, 2, 2, 2, 2, 4, 4, 4, 8);

    public final FakeRecovery recovery;

    /** Not the fake agents' lists, which every peer would repeat in its status. */
    private final Map<VmId, HostId> hosts = new ConcurrentHashMap<>();

    private final Map<VmId, HostUsage.Vm> usage = new ConcurrentHashMap<>();

    /** The VMs of the second host are db-200, which is large, web-201, app-202 and so on. */
    public FullHosts(Rig rig, int vmsPerHost) {
        recovery = new FakeRecovery(rig);
        recovery.migrates = true;
        List<FakeAgent> agents = rig.cell.agents().stream()
                .sorted(Comparator.comparing(FakeAgent::host))
                .toList();
        for (FakeAgent agent : agents) {
            agent.calls.put(RecoveryCalls.POLL.path(), poll -> Optional.of(report(agent, poll)));
            agent.statusEdit = status -> status.put(
                    "vms",
                    vmsOf(agent)
                            .map(vm -> JsonObject.of(
                                    "vm", vm.toString(), "name", rig.cell.names.get(vm), "pid", 1, "state", "running"))
                            .toList());
        }
        Random random = new Random(1);
        for (int host = 0; host < agents.size(); host++) {
            for (int number = 0; number < vmsPerHost; number++) {
                long sizeMiB = 1_024L * (number == 0 ? 32 : SIZES_GIB.get(random.nextInt(SIZES_GIB.size())));
                VmProfile profile =
                        VmProfile.plain(ROLES.get(number % ROLES.size()) + "-" + (100 * (host + 1) + number), sizeMiB);
                String on = agents.get(host).host().value();
                VmId vm = recovery.publish(profile.name(), on, List.of(), entry -> entry.redefined(profile));
                int cpuPercent = random.nextInt(12) <= host % 4 ? random.nextInt(80, 250) : random.nextInt(20);
                usage.put(vm, new HostUsage.Vm(vm, sizeMiB * random.nextInt(70, 101) / 100, cpuPercent));
                rig.cell.names.put(vm, profile.name());
                hosts.put(vm, new HostId(on));
            }
        }
    }

    private Stream<VmId> vmsOf(FakeAgent agent) {
        return hosts.entrySet().stream()
                .filter(vm -> vm.getValue().equals(agent.host()))
                .map(Map.Entry::getKey);
    }

    /** Each agent sends only the entries of its own VMs, which keeps a large cell cheap. */
    private JsonObject report(FakeAgent agent, JsonObject poll) {
        RecoveryCalls.Feed whole = recovery.since(poll.getJsonObject("cursor").getLong("sequence"));
        Catalog.Changes all = whole.changes();
        List<VmEntry> own = all.vms().stream()
                .filter(entry -> entry.at().host().equals(agent.host()))
                .toList();
        own.forEach(entry -> hosts.put(entry.vm(), agent.host()));
        RecoveryCalls.Feed feed = new RecoveryCalls.Feed(
                whole.next(),
                new Catalog.Changes(own, all.policies(), all.drains(), all.sync(), all.starts(), all.origins()));
        List<HostUsage.Vm> vms =
                vmsOf(agent).flatMap(vm -> Stream.ofNullable(usage.get(vm))).toList();
        long usedMiB =
                SYSTEM_MIB + vms.stream().mapToLong(HostUsage.Vm::residentMiB).sum();
        int cpuPercent =
                Math.min(100, vms.stream().mapToInt(HostUsage.Vm::cpuPercent).sum() / CPUS);
        RecoveryCalls.Survey survey =
                RecoveryCalls.Survey.EMPTY.with(MigrationReport.EMPTY).with(new HostUsage(CPUS, cpuPercent, vms));
        return new JsonObject(Messages.toMap(new RecoveryCalls.Report(
                feed,
                new RecoveryCalls.Capacity("", TOTAL_MIB, TOTAL_MIB - usedMiB, List.of(), List.of(), survey),
                null,
                null,
                null,
                null)));
    }

    @Override
    public void close() {
        recovery.close();
    }
}
