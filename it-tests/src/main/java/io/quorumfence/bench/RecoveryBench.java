package io.quorumfence.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.check.Evidence;
import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.cell.RecoveryWatch;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.watch.Timeline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Automatic recovery of many idle VMs, beside plain {@code virsh create} of the same VMs on the same hosts. */
@Command(
        name = "recovery",
        description = "Seconds from the proof until the first and the last VM of a dead host are back, beside virsh.",
        mixinStandardHelpOptions = true)
final class RecoveryBench implements Callable<Integer> {
    private static final String LOST = "h1";
    /** The gate's default throttle for each destination. */
    private static final int CONCURRENCY = 10;

    private static final Duration LIMIT = Duration.ofMinutes(5);

    @Option(names = "--vms", defaultValue = "50", description = "Idle VMs; default ${DEFAULT-VALUE}")
    private int count;

    @Option(names = "--stopped", defaultValue = "0", description = "Shut-off VMs, spread over the hosts; default none")
    private int stopped;

    @Override
    public Integer call() {
        if (count < 1 || count > 200) {
            throw new IllegalArgumentException("--vms must be from 1 to 200");
        }
        if (stopped < 0 || stopped > 10_000) {
            throw new IllegalArgumentException("--stopped must be from 0 to 10000");
        }
        List<String> vms =
                IntStream.rangeClosed(1, count).mapToObj(n -> "v" + n).toList();
        LabPlan plan = planWithRecovery(3, 3, Profile.FAST, vms);
        Checkout checkout = Checkout.find();
        try (LiveCell cell = LiveCell.boot(plan, checkout, new Timeline(), line -> {})) {
            try {
                cell.awaitJoined();
                defineStopped(cell);
                cell.lab().letIdle(Set.copyOf(vms));
                cell.startFirst(vms.stream().collect(Collectors.toMap(vm -> vm, vm -> LOST)));
                Figures.print(measure(cell));
            } finally {
                cell.lab().collect(checkout.home().resolve("target/bench-runs/recovery-" + plan.id()));
            }
        }
        return 0;
    }

    /** Real domains with a disk each. Returns when the coordinator lists them all. */
    private void defineStopped(LiveCell cell) {
        List<String> hosts = cell.plan().hosts();
        for (int i = 0; i < Math.min(hosts.size(), stopped); i++) {
            String script = """
        mkdir -p /run/stopped /qf/vm/stopped
        xml=$(small-vm.sh off@ fd000000-0000-4000-8000-0000000@ /qf/vm/stopped/@.qcow2)
        for n in $(seq %d %d %d); do
            : >/qf/vm/stopped/$n.qcow2
            echo "${xml//@/$n}" >/run/stopped/$n.xml
            echo "define /run/stopped/$n.xml"
        done | virsh -q >/dev/null
        """.formatted(10_000 + i, hosts.size(), 9_999 + stopped);
            cell.lab().shell(hosts.get(i), script, false).within(LIMIT).check("cannot define the stopped VMs");
        }
        BooleanSupplier areListed = () -> cell.gate()
                        .coordinator(1)
                        .read("/v1/vms?stopped=true")
                        .at("/cells/0/vms")
                        .size()
                == stopped;
        LiveCell.await(
                () -> areListed.getAsBoolean() || LiveCell.reached(() -> false, Duration.ofSeconds(5)),
                LIMIT.multipliedBy(2),
                "the coordinator does not list the stopped VMs");
    }

    private Map<String, Object> measure(LiveCell cell) {
        cell.lab().powerOff(LOST);
        long firstBackNs = awaitBack(cell, 1);
        long allBackNs = awaitBack(cell, count);
        long proofNs = cell.agents().views().stream()
                .filter(view -> view.claims().stream().anyMatch(Evidence.ClaimSeen::isProven))
                .mapToLong(Evidence.View::atNs)
                .min()
                .orElseThrow();
        long firstQemuNs = cell.processes().presences().stream()
                .filter(process -> !process.host().equals(LOST))
                .mapToLong(Evidence.Presence::fromNs)
                .min()
                .orElseThrow();
        Map<String, List<String>> placed = back(cell)
                .collect(Collectors.groupingBy(
                        vm -> vm.path("host").asText(),
                        Collectors.mapping(vm -> vm.path("name").asText(), Collectors.toList())));
        forEachVm(cell, placed, "virsh dumpxml --migratable {} >/run/{}.xml && virsh destroy {}");
        LiveCell.await(
                () -> cell.record().orElseThrow().permits().stream()
                        .allMatch(permit -> permit.stage().equals("ENDED")),
                LIMIT,
                "the permits do not end");
        long virshNs = forEachVm(cell, placed, "exec virsh create --paused /run/{}.xml");
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "recovery");
        figures.put("vms", count);
        figures.put("stopped", stopped);
        figures.put("concurrency", CONCURRENCY * placed.size());
        figures.put("firstQemuSeconds", Figures.round((firstQemuNs - proofNs) / 1e9));
        figures.put("firstBackSeconds", Figures.round((firstBackNs - proofNs) / 1e9));
        figures.put("allBackSeconds", Figures.round((allBackNs - proofNs) / 1e9));
        figures.put("virshSeconds", Figures.round(virshNs / 1e9));
        figures.put("ratio", Figures.round((double) (allBackNs - proofNs) / virshNs));
        figures.put("loadAverage", Figures.load());
        return figures;
    }

    private static long awaitBack(LiveCell cell, int wanted) {
        long endNs = System.nanoTime() + LIMIT.toNanos();
        while (back(cell).count() < wanted) {
            if (LiveCell.reached(() -> System.nanoTime() >= endNs, Duration.ofMillis(200))) {
                throw new LabException("fewer than " + wanted + " VMs came back");
            }
        }
        return System.nanoTime();
    }

    /** The VMs whose start libvirt has completed on another host. */
    private static Stream<JsonNode> back(LiveCell cell) {
        return RecoveryWatch.vms(cell).values().stream()
                .filter(vm -> vm.path("state").asText().equals("running")
                        && !vm.path("host").asText().equals(LOST));
    }

    /** Runs the command for each VM on its host, all hosts at once. Returns the nanoseconds taken. */
    private static long forEachVm(LiveCell cell, Map<String, List<String>> placed, String command) {
        long begunNs = System.nanoTime();
        placed.entrySet().stream()
                .map(host -> CompletableFuture.runAsync(
                        () -> cell.lab()
                                .box(host.getKey())
                                .inside(
                                        "env",
                                        "LIBVIRT_DEFAULT_URI=qemu:///system",
                                        "xargs",
                                        "-P",
                                        CONCURRENCY,
                                        "-I{}",
                                        "sh",
                                        "-c",
                                        command)
                                .input(String.join("\n", host.getValue()))
                                .within(LIMIT)
                                .check("virsh failed on " + host.getKey()),
                        task -> new Thread(task, "virsh").start()))
                .toList()
                .forEach(CompletableFuture::join);
        return System.nanoTime() - begunNs;
    }

    static LabPlan planWithRecovery(int hosts, int storages, Profile profile, List<String> vms) {
        return new LabPlan(
                        Labs.freshId(),
                        hosts,
                        LabPlan.directories(storages),
                        profile,
                        Map.of(),
                        Map.of(),
                        1,
                        vms,
                        "off",
                        Duration.ZERO,
                        true)
                .recovering(LabPlan.RESTART);
    }
}
