package io.quorumfence.lab.scenario;

import io.quorumfence.check.Evidence;
import io.quorumfence.check.Finding;
import io.quorumfence.check.Judge;
import io.quorumfence.check.VmStops;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.cell.RecoveryWatch;
import io.quorumfence.lab.ground.Durations;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.watch.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The step {@code checkpoint}: after the faults are healed, the cell must become whole again. It fails for a second
 * writer, a needless VM stop since the previous checkpoint, or a host or VM that does not come back. It starts only
 * those VMs that a step destroyed, as their owner would; all others are up to automatic recovery.
 */
final class Checkpoint {
    private static final Duration LOOK = Duration.ofMillis(250);
    /** How long the cell must stay whole. The VM catalog needs about that long to reach every host. */
    private static final Duration STABLE = Duration.ofSeconds(4);

    private final Stage stage;
    private final LiveCell cell;
    private int ownerStarts;
    private String lastRefusal = "";

    private Checkpoint(Stage stage) {
        this.stage = stage;
        this.cell = stage.cell();
    }

    static Action read(Yaml value, Cast cast) {
        Keys keys = value.keys("checkpoint");
        List<String> lost = keys.find("lost").map(cast::hosts).orElse(List.of());
        Duration within = Slack.addTo(keys.duration("within", Duration.ofSeconds(120)));
        keys.end();
        return (stage, step) -> new Checkpoint(stage).check(step, lost, within);
    }

    private long check(String step, List<String> lost, Duration within) {
        long beganNs = System.nanoTime();
        List<String> missing = awaitWhole(beganNs + within.toNanos());
        long nowNs = System.nanoTime();
        Evidence evidence = cell.evidence(0);
        List<String> failures = new ArrayList<>();
        Finding oneWriter = Objects.requireNonNull(Judge.judge(evidence, -1).get("I1"));
        if (oneWriter.isViolated()) {
            failures.add("second writer: " + oneWriter.why());
        }
        failures.addAll(
                VmStops.needless(evidence.writes(), evidence.presences(), stage.orders(), lost, stage.checkedNs()));
        if (!missing.isEmpty()) {
            failures.add("after " + Durations.show(within) + ", " + String.join(", ", missing) + explanation());
        }
        stage.checked(nowNs, Usage.of(cell.lab()));
        if (!failures.isEmpty()) {
            throw new LabException(String.join("; ", failures));
        }
        String took = Durations.show(Duration.ofNanos(nowNs - beganNs).minus(STABLE));
        cell.timeline().note("check", "", step + " held", "all hosts and VMs were back after " + took);
        return nowNs;
    }

    /** What is still missing at the deadline; empty once the cell has been whole for a while. */
    private List<String> awaitWhole(long deadlineNs) {
        long wholeSinceNs = System.nanoTime();
        while (true) {
            List<String> missing = missing();
            if (missing.isEmpty() && System.nanoTime() - wholeSinceNs >= STABLE.toNanos()) {
                return missing;
            }
            if (!missing.isEmpty()) {
                if (System.nanoTime() >= deadlineNs) {
                    return missing;
                }
                startDestroyedVms();
                wholeSinceNs = System.nanoTime();
            }
            PowerVerbs.sleep(LOOK);
        }
    }

    private List<String> missing() {
        List<String> missing = new ArrayList<>();
        if (!stage.isBackgroundDone()) {
            missing.add("a background step has not ended");
        }
        cell.plan().founders().stream()
                .filter(host -> !cell.hasJoined(host))
                .forEach(host -> missing.add(host + " has not joined or does not see all others"));
        cell.plan().vms().stream().filter(vm -> !runs(vm)).forEach(vm -> missing.add(vm + " does not run"));
        return missing;
    }

    /** A guest that has migrated writes under the name of the host on which it booted. */
    private boolean runs(String vm) {
        return cell.processes().hostOf(vm).isPresent()
                && (cell.lab().isIdle(vm)
                        || cell.plan().hosts().stream()
                                .anyMatch(host -> cell.disks().isWriting(vm, host)));
    }

    private void startDestroyedVms() {
        List<String> hosts = cell.plan().founders();
        if (!stage.isBackgroundDone() || !hosts.stream().allMatch(cell::hasJoined)) {
            return;
        }
        for (VmStops.Order order : stage.orders()) {
            boolean destroyed = order.kind() == VmStops.Kind.STOP && order.atNs() >= stage.checkedNs();
            if (destroyed && cell.processes().hostOf(order.vm()).isEmpty()) {
                try {
                    cell.gate().start(order.vm(), hosts.get(ownerStarts++ % hosts.size()), "", true);
                } catch (LabException e) {
                    lastRefusal = "; the last start by the owner failed: " + e.getMessage();
                }
                PowerVerbs.sleep(Duration.ofSeconds(1));
            }
        }
    }

    private String explanation() {
        StringBuilder text = new StringBuilder(lastRefusal);
        if (!cell.plan().recovery().isEmpty()) {
            RecoveryWatch.vms(cell).forEach((vm, shown) -> {
                if (cell.plan().vms().contains(vm) && !runs(vm)) {
                    text.append("; recovery shows ").append(shown);
                }
            });
        }
        return text.toString();
    }
}
