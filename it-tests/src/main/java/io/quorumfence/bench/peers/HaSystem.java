package io.quorumfence.bench.peers;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An HA system on three lab hosts with one VM each. Methods block. */
interface HaSystem {
    Map<String, String> HOME_OF_VM = Map.of("v1", "h1", "v2", "h2", "v3", "h3");

    LabPlan plan();

    /** Starts the system on a booted lab, and each VM on its home host. */
    void start(LiveCell cell);

    /** Whether the system sees all hosts as healthy and has nothing left to do. */
    boolean isReady(LiveCell cell);

    /** The lab that all systems get. A fenced host stays off. */
    static LabPlan lab(Profile profile, Map<String, Object> settings, boolean agents) {
        return new LabPlan(
                        Labs.freshId(),
                        HOME_OF_VM.size(),
                        LabPlan.directories(3),
                        profile,
                        settings,
                        Map.of(),
                        agents ? 1 : 0,
                        List.of("v1", "v2", "v3"),
                        "off",
                        Duration.ZERO,
                        agents)
                .recovering(LabPlan.RESTART);
    }
}
