package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Recovery;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --wait} of the commands that migrate VMs, and their look at recovery. */
final class MoveWait {

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "how long to wait; default 60m. The migrations go on afterwards")
    private String wait = "60m";

    /** Call it before the change, so that a wrong time changes nothing. */
    long limitNs() {
        return StopOptions.nanos("--wait", wait);
    }

    static Recovery.CellRecovery look(Qf qf, @Nullable String cell) {
        return qf.read("/v1/recovery" + Text.inCell(cell), Recovery.class)
                .cells()
                .get(0);
    }
}
