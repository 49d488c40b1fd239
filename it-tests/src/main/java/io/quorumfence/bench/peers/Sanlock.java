package io.quorumfence.bench.peers;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.LabPlan;
import java.util.Map;

/** libvirt with a sanlock lease for each VM. The lockspace is on one storage, and wdmd fixes the watchdog at 60 s. */
record Sanlock(int ioTimeoutSeconds) implements HaSystem {
    private static final String SCRIPT = "peer-sanlock.sh";

    @Override
    public LabPlan plan() {
        return HaSystem.lab(Profile.NORMAL, Map.of("deadlines", Map.of("watchdog", "60s")), false);
    }

    @Override
    public void start(LiveCell cell) {
        PeerScript script = new PeerScript(cell.lab(), SCRIPT);
        script.format(ioTimeoutSeconds);
        script.start("", ioTimeoutSeconds);
    }

    @Override
    public boolean isReady(LiveCell cell) {
        return new PeerScript(cell.lab(), SCRIPT).isReady();
    }
}
