package io.quorumfence.lab.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.check.Evidence.PermitSeen;
import io.quorumfence.check.Evidence.Start;
import io.quorumfence.check.Evidence.View;
import io.quorumfence.lab.ground.LabPlan;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Observes automatic recovery in a live cell. */
public final class RecoveryWatch {
    private RecoveryWatch() {}

    /** What the first coordinator that answers says of each VM, by the lab's name for it, else by libvirt's. */
    public static Map<String, JsonNode> vms(LiveCell cell) {
        Map<String, JsonNode> vms = new HashMap<>();
        for (int n = 1; n <= cell.plan().coordinators() && vms.isEmpty(); n++) {
            cell.gate()
                    .coordinator(n)
                    .recovery()
                    .path("cells")
                    .path(0)
                    .path("vms")
                    .forEach(vm -> vms.put(
                            cell.plan()
                                    .vmOf(vm.path("vm").asText())
                                    .orElse(vm.path("name").asText()),
                            vm));
        }
        return vms;
    }

    /** Waits until the catalog has these VMs. */
    static void awaitKnown(LiveCell cell, Set<String> names) {
        LiveCell.await(
                () -> vms(cell).keySet().containsAll(names),
                Duration.ofSeconds(60),
                "recovery does not learn of " + names);
        // The agents copy the definitions from each other meanwhile, and write them to their disks.
        LiveCell.reached(() -> false, Duration.ofSeconds(2));
    }

    /**
     * One start for each permit that its destination showed as redeemed. A status is made after the one before it has
     * arrived, so the redemption lies after the arrival of the second status before.
     */
    static List<Start> starts(LabPlan plan, List<View> views) {
        Map<String, String> names = plan.vms().stream().collect(Collectors.toMap(plan::uuidOf, vm -> vm));
        Map<String, Start> starts = new LinkedHashMap<>();
        for (String host : plan.hosts()) {
            List<View> own =
                    views.stream().filter(view -> view.host().equals(host)).toList();
            for (int i = 0; i < own.size(); i++) {
                for (PermitSeen permit : own.get(i).permits()) {
                    if (permit.destination().equals(host) && permit.stage().equals("REDEEMED")) {
                        starts.putIfAbsent(
                                permit.id(),
                                new Start(
                                        names.getOrDefault(permit.vm(), permit.vm()),
                                        host,
                                        own.get(Math.max(0, i - 2)).atNs(),
                                        Start.BY_RECORD,
                                        false));
                    }
                }
            }
        }
        return List.copyOf(starts.values());
    }
}
