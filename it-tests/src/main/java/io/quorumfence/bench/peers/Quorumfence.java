package io.quorumfence.bench.peers;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Bmcs;
import io.quorumfence.lab.ground.LabPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Quorumfence with automatic recovery and the enforcing hook. */
record Quorumfence(boolean tuned, boolean bmc) implements HaSystem {
    @Override
    public LabPlan plan() {
        Map<String, Object> settings = new HashMap<>(Map.of("hook", Map.of("mode", "enforce")));
        if (tuned) {
            // The fast profile's lease of 6 s guarantees only outages below 5 s.
            settings.put("deadlines", Map.of("self", "7s"));
        }
        if (bmc) {
            List<Map<String, Object>> hosts = HOME_OF_VM.values().stream()
                    .sorted()
                    .map(Quorumfence::device)
                    .toList();
            settings.put("power", tuned ? Map.of("hosts", hosts, "flight", "1s") : Map.of("hosts", hosts));
        }
        return HaSystem.lab(tuned ? Profile.FAST : Profile.NORMAL, settings, true);
    }

    private static Map<String, Object> device(String host) {
        Map<String, Object> device = Map.of(
                "agent", "fence_ipmilan",
                "passwordFile", "/etc/quorumfence/bmc",
                "parameters", Bmcs.fenceParameters(host));
        return Map.of("host", host, "levels", List.of(Map.of("devices", List.of(device))));
    }

    @Override
    public void start(LiveCell cell) {
        cell.awaitJoined();
        cell.startFirst(HOME_OF_VM);
    }

    @Override
    public boolean isReady(LiveCell cell) {
        return cell.plan().hosts().stream().allMatch(cell::hasJoined);
    }
}
