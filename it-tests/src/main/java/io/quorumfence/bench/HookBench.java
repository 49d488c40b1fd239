package io.quorumfence.bench;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.cell.RecoveryWatch;
import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.watch.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The time that libvirt spends in the enforcing hook to start a VM, on an armed host that keeps the catalog. */
@Command(
        name = "hook",
        description = "Milliseconds that the enforcing hook adds to a VM start on an armed host.",
        mixinStandardHelpOptions = true)
final class HookBench implements Callable<Integer> {
    private static final String HOST = "h1";
    private static final String FIRST_VM = "first-vm";
    private static final int WARM_UP = 2;
    private static final String TIMES = "/run/hook-times";
    /** Takes the hook's place, and notes the microseconds of each of libvirt's calls. */
    private static final String STOPWATCH = """
            #!/bin/bash
            began=${EPOCHREALTIME//[!0-9]}
            /etc/libvirt/timed-hook "$@"
            code=$?
            echo "$1 $2 $((${EPOCHREALTIME//[!0-9]} - began))" >>%s
            exit $code
            """.formatted(TIMES);

    @Option(names = "--starts", defaultValue = "30", description = "Default ${DEFAULT-VALUE}")
    private int starts;

    @Option(names = "--against", paramLabel = "COMMIT", description = "Also measure this release, and print the ratio.")
    private @Nullable String release;

    @Option(
            names = "--catalog",
            paramLabel = "VMS",
            description = "Also measure with this many more VMs in the catalog, and print the ratio.")
    private int catalogVms;

    /** The milliseconds of each start: in the hook, and in all of {@code virsh create}. */
    private record Series(List<Double> inHook, List<Double> whole) {
        Map<String, Object> figures() {
            Map<String, Object> figures = new LinkedHashMap<>();
            figures.put("medianMs", Figures.round(Figures.median(inHook)));
            figures.put("p90Ms", Figures.round(Figures.percentile(inHook, 90)));
            figures.put("worstMs", Figures.round(Collections.max(inHook)));
            figures.put("medianWholeStartMs", Figures.round(Figures.median(whole)));
            return figures;
        }

        double ratioTo(Series other) {
            return Math.round(100 * Figures.median(inHook) / Figures.median(other.inHook)) / 100.0;
        }
    }

    @Override
    public Integer call() {
        validate();
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "hook");
        figures.put("starts", starts);
        Series current;
        try (LiveCell cell = boot(plan())) {
            prepare(cell);
            current = measure(cell, "small");
            figures.putAll(current.figures());
            if (catalogVms > 0) {
                LargeCatalog.install(cell, FIRST_VM, catalogVms);
                Series large = measure(cell, "large");
                figures.put("catalogVms", catalogVms);
                figures.put("withCatalog", large.figures());
                figures.put("catalogRatio", large.ratioTo(current));
            }
        }
        if (release != null) {
            try (LiveCell cell = boot(plan().beginningOn(release))) {
                prepare(cell);
                Series released = measure(cell, "small");
                figures.put("release", release);
                figures.put("withRelease", released.figures());
                figures.put("releaseRatio", current.ratioTo(released));
            }
        }
        figures.put("loadAverage", Figures.load());
        Figures.print(figures);
        return 0;
    }

    private void validate() {
        if (starts < 1 || starts > 200) {
            throw new IllegalArgumentException("--starts must be from 1 to 200");
        }
        if (catalogVms < 0 || catalogVms > 10_000) {
            throw new IllegalArgumentException("--catalog must be from 0 to 10000");
        }
        if (release != null && !LabPlan.RELEASES.contains(release)) {
            throw new IllegalArgumentException("--against must be one of " + LabPlan.RELEASES);
        }
    }

    private static LabPlan plan() {
        return new LabPlan(
                Labs.freshId(),
                3,
                LabPlan.directories(3),
                Profile.NORMAL,
                Map.of("hook", Map.of("mode", "enforce")),
                Map.of(),
                1,
                List.of(),
                "off",
                Duration.ZERO,
                true,
                0,
                Map.of("mode", "manual"),
                Set.of());
    }

    private static LiveCell boot(LabPlan plan) {
        return LiveCell.boot(plan, Checkout.find().withPackagedJvm(), new Timeline(), System.err::println);
    }

    private static void prepare(LiveCell cell) {
        cell.awaitJoined();
        cell.stopWatching();
        start(cell, FIRST_VM); // arms the host
        LiveCell.await(
                () -> RecoveryWatch.vms(cell).containsKey(FIRST_VM),
                Duration.ofSeconds(60),
                "the agents keep no catalog");
        // A real coordinator does not share the host's processors. The agents keep their catalog without it.
        cell.lab().coordinators().kill(1);
        Box box = cell.lab().box(HOST);
        box.inside("sh", "-c", "mv \"$0\" /etc/libvirt/timed-hook && cat >\"$0\" && chmod 755 \"$0\"")
                .with("/etc/libvirt/hooks/qemu")
                .input(STOPWATCH)
                .check("cannot time the hook");
    }

    private Series measure(LiveCell cell, String prefix) {
        List<Double> inHook = new ArrayList<>();
        List<Double> whole = new ArrayList<>();
        Random pauses = new Random(1);
        for (int n = 0; n < WARM_UP + starts; n++) {
            // The previous VM's ownership ends meanwhile, and the starts fall on all phases of the heartbeat.
            LiveCell.reached(() -> false, Duration.ofMillis(pauses.nextInt(700, 1700)));
            String vm = prefix + n;
            double tookMs = start(cell, vm);
            if (n >= WARM_UP) {
                whole.add(tookMs);
                inHook.add(hookMillis(cell.lab().box(HOST), vm));
            }
            cell.lab().destroyVm(vm, HOST);
        }
        Series series = new Series(inHook, whole);
        System.err.println(prefix + " catalog: " + series.figures());
        return series;
    }

    /** Starts a VM on a new overlay of a common base image, and returns the milliseconds that virsh took. */
    private static double start(LiveCell cell, String vm) {
        cell.lab()
                .shell(HOST, """
        [ -e /qf/vm/base.qcow2 ] || qemu-img create -q -f qcow2 /qf/vm/base.qcow2 4M
        qemu-img create -q -f qcow2 -F qcow2 -b /qf/vm/base.qcow2 /qf/vm/%1$s.qcow2
        small-vm.sh %1$s %2$s /qf/vm/%1$s.qcow2 >/run/vm.xml
        """.formatted(vm, LargeCatalog.uuidOf(vm)), false)
                .check("cannot prepare " + vm);
        long beganNs = System.nanoTime();
        cell.lab()
                .box(HOST)
                .inside("virsh", "-c", "qemu:///system", "create", "/run/vm.xml", "--paused")
                .check("cannot start " + vm);
        return (System.nanoTime() - beganNs) / 1e6;
    }

    private static double hookMillis(Box box, String vm) {
        List<String> calls = box.inside("cat", TIMES)
                .check("libvirt did not call the hook")
                .lines()
                .filter(line -> line.startsWith(vm + " "))
                .toList();
        if (calls.isEmpty()) {
            throw new LabException("libvirt did not call the hook for " + vm);
        }
        return calls.stream()
                        .mapToLong(line -> Long.parseLong(line.split(" ", -1)[2]))
                        .sum()
                / 1000.0;
    }
}
