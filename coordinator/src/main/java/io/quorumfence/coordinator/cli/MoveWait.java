package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.config.Spans;
import io.quorumfence.coordinator.view.Recovery;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --wait} of the commands that migrate VMs, and the wait for returns. Blocks. */
final class MoveWait {
    static final long LOOK_MS = 500;

    /** A host that has just booted needs some seconds to check the VMs' disks. */
    static final int BLOCKED_LOOKS = 30;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "how long to wait; default 60m. The migrations go on afterwards")
    private String wait = "60m";

    /**
     * How a wait has ended.
     *
     * @param open the VMs that are due and have not arrived
     */
    record Result(Recovery.CellRecovery cell, List<Recovery.AwayVm> open, int exit) {}

    /** Call it before the change, so that a wrong time changes nothing. */
    long endNs() {
        return System.nanoTime()
                + Spans.parse(wait)
                        .orElseThrow(() -> new CliFault(Exit.USAGE, "--wait must be a time such as 0s or 10m"))
                        .toNanos();
    }

    static Recovery.CellRecovery look(Qf qf, @Nullable String cell) {
        return Received.get(qf, "/v1/recovery" + Text.inCell(cell), Recovery.class)
                .value()
                .cells()
                .get(0);
    }

    static List<String> progress(Recovery.CellRecovery cell, List<Recovery.AwayVm> open) {
        return MigrationLines.among(
                cell, moving -> open.stream().anyMatch(vm -> vm.vm().equals(moving.vm())));
    }

    static Result await(Qf qf, @Nullable String cellId, Predicate<Recovery.AwayVm> which, long endNs)
            throws InterruptedException {
        ProgressPace progress = new ProgressPace();
        for (int blocked = 0; ; Thread.sleep(LOOK_MS)) {
            Recovery.CellRecovery cell = look(qf, cellId);
            List<Recovery.AwayVm> open =
                    Text.orNone(cell.away()).stream().filter(which).toList();
            blocked = cell.current() && open.stream().noneMatch(vm -> vm.state().equals("returning")) ? blocked + 1 : 0;
            if (open.isEmpty() && cell.current()) {
                return new Result(cell, open, Exit.OK);
            }
            if (blocked >= BLOCKED_LOOKS || System.nanoTime() >= endNs) {
                return new Result(cell, open, blocked >= BLOCKED_LOOKS ? Exit.REFUSED : Exit.PENDING);
            }
            progress.show(qf, progress(cell, open));
        }
    }
}
