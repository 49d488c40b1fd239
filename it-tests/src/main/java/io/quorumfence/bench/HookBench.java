package io.quorumfence.bench;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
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
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The time that libvirt spends in the enforcing hook while it starts a VM, on a host that is armed already. */
@Command(
        name = "hook",
        description = "Milliseconds that the enforcing hook adds to a VM start on an armed host.",
        mixinStandardHelpOptions = true)
final class HookBench implements Callable<Integer> {
    private static final String HOST = "h1";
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

    @Override
    public Integer call() {
        if (starts < 1 || starts > 200) {
            throw new IllegalArgumentException("--starts must be from 1 to 200");
        }
        List<String> vms =
                IntStream.rangeClosed(0, starts).mapToObj(n -> "v" + n).toList();
        LabPlan plan = new LabPlan(
                Labs.freshId(),
                3,
                LabPlan.directories(3),
                Profile.NORMAL,
                Map.of("hook", Map.of("mode", "enforce")),
                Map.of(),
                1,
                vms,
                "off",
                Duration.ZERO,
                true);
        Checkout checkout = Checkout.find().withPackagedJvm();
        try (LiveCell cell = LiveCell.boot(plan, checkout, new Timeline(), System.err::println)) {
            cell.awaitJoined();
            cell.lab().letIdle(Set.copyOf(vms));
            cell.startFirst(Map.of("v0", HOST)); // arms the host
            cell.stopWatching();
            measure(cell, vms.subList(1, vms.size()));
        }
        return 0;
    }

    private static void measure(LiveCell cell, List<String> vms) {
        Box box = cell.lab().box(HOST);
        box.inside("sh", "-c", "mv \"$0\" /etc/libvirt/timed-hook && cat >\"$0\" && chmod 755 \"$0\"")
                .with("/etc/libvirt/hooks/qemu")
                .input(STOPWATCH)
                .check("cannot time the hook");
        List<Double> inHook = new ArrayList<>();
        List<Double> whole = new ArrayList<>();
        for (String vm : vms) {
            // The previous VM's ownership ends meanwhile, and the starts fall on all phases of the heartbeat.
            LiveCell.reached(
                    () -> false, Duration.ofMillis(ThreadLocalRandom.current().nextInt(1500, 2500)));
            long beganNs = System.nanoTime();
            cell.lab().startVm(vm, HOST);
            whole.add((System.nanoTime() - beganNs) / 1e6);
            inHook.add(hookMillis(box, vm));
            cell.lab().destroyVm(vm, HOST);
        }
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "hook");
        figures.put("starts", vms.size());
        figures.put("medianMs", Figures.round(Figures.median(inHook)));
        figures.put("p90Ms", Figures.round(Figures.percentile(inHook, 90)));
        figures.put("worstMs", Figures.round(Collections.max(inHook)));
        figures.put("medianWholeStartMs", Figures.round(Figures.median(whole)));
        figures.put("loadAverage", Figures.load());
        Figures.print(figures);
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
