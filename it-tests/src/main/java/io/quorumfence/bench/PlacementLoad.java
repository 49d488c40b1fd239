package io.quorumfence.bench;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A planner before a large cell. It also runs on the classes of another build, if their signatures fit. */
final class PlacementLoad implements IntSupplier {
    private static final UUID BOOT = new UUID(0, 1);

    private final Planner planner = new Planner(
            new CellId("bench"), RecoverySettings.standard(RecoverySettings.Mode.RESTART), "p", GatePolicy.standard());
    private final List<HostId> hosts;
    private final CellFacts facts;
    private int plans;

    /** @param freeGiB what each host has left, on average */
    PlacementLoad(int hostCount, int vms, int freeGiB) {
        SplittableRandom random = new SplittableRandom(1);
        hosts = IntStream.range(0, hostCount).mapToObj(n -> new HostId("h" + n)).toList();
        Map<HostId, List<VmEntry>> byHost = IntStream.range(0, vms)
                .mapToObj(n -> vm(n, hosts.get(n % hostCount), random))
                .collect(Collectors.groupingBy(entry -> entry.at().host(), TreeMap::new, Collectors.toList()));
        Map<HostId, CellFacts.Host> states = new LinkedHashMap<>();
        byHost.forEach((host, entries) -> {
            states.put(
                    host,
                    new CellFacts.Host(
                            CellFacts.Health.FIT,
                            BOOT,
                            true,
                            entries.stream().map(VmEntry::vm).collect(Collectors.toSet())));
            long freeMiB = planner.settings().reserveMemoryMiB() + random.nextLong(2_048L * freeGiB);
            long usedMiB = entries.stream()
                    .mapToLong(entry -> entry.profile().memoryMiB())
                    .sum();
            RecoveryCalls.Feed feed = new RecoveryCalls.Feed(
                    RecoveryCalls.Cursor.START, new Catalog.Changes(entries, List.of(), List.of()));
            RecoveryCalls.Survey survey =
                    new RecoveryCalls.Survey(List.of(), List.of(), null, true, List.of(), null, null, null, null);
            planner.reported(
                    host,
                    new RecoveryCalls.Report(
                            feed,
                            new RecoveryCalls.Capacity("", usedMiB + freeMiB, freeMiB, List.of(), List.of(), survey),
                            null,
                            null,
                            null,
                            null),
                    0);
        });
        facts = new CellFacts(states, List.of(), 0, Set.of(), 0, Set.of(), false, Set.of(), 0, false, false);
    }

    /** Plans the loss of the next host, and returns how many VMs would stay down. */
    @Override
    public int getAsInt() {
        return (int) planner.planLoss(hosts.get(plans++ % hosts.size()), facts, 0).stream()
                .filter(vm -> vm.destination() == null)
                .count();
    }

    /** From 1 to 12 GiB, with three priorities. One VM in five has a twin on the next host that it keeps apart from. */
    private static VmEntry vm(int number, HostId host, SplittableRandom random) {
        VmPolicy policy = new VmPolicy(
                null, random.nextInt(3), null, number % 10 < 2 ? List.of("twins" + number / 10) : null, null);
        VmProfile profile = new VmProfile(
                "vm" + number, 1_024L * random.nextInt(1, 13), List.of(), policy, false, "", false, List.of());
        List<Part> parts = List.of(
                new Part("path /vm/" + number, Part.Use.DISK, List.of("nfs nas:/vm/" + number)),
                Part.of("network lan", Part.Use.PRESENT));
        return VmEntry.first(new VmId(new UUID(1, number)), new VmEntry.Location(host, BOOT, 1), profile)
                .described(profile, new Machine(host, "", parts, false, false, null, false, List.of()));
    }
}
