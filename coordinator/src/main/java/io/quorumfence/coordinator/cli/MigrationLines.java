package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.MigrationProgress;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Words the progress of migrations and the estimates of their duration. */
final class MigrationLines {
    private MigrationLines() {}

    static List<String> of(@Nullable List<MigrationProgress> migrations) {
        return Text.orNone(migrations).stream().map(MigrationLines::line).toList();
    }

    /** The migrations from and to the host, and the time that its drain still needs if more VMs are to follow. */
    static List<String> ofHost(Recovery.CellRecovery cell, String host) {
        List<String> lines = new ArrayList<>(
                among(cell, vm -> vm.host().equals(host) || vm.destination().equals(host)));
        long leaving = cell.vms().stream()
                .filter(vm -> vm.host().equals(host)
                        && List.of("migrating", "waiting").contains(vm.state()))
                .count();
        if (leaving > lines.size()) {
            cell.drained().stream()
                    .filter(drain -> drain.host().equals(host))
                    .flatMap(drain -> Stream.ofNullable(drain.estimate()))
                    .forEach(left -> lines.add(Phrases.count(leaving, "VM") + " still to leave, in " + estimate(left)));
        }
        return lines;
    }

    static List<String> among(Recovery.CellRecovery cell, Predicate<MigrationProgress> which) {
        return of(cell.migrations().stream().filter(which).toList());
    }

    /** "about 39 min (256.0 GiB at 109.7 MiB/s, the link's speed)". */
    static String estimate(Recovery.Estimate estimate) {
        String basis = switch (estimate.basis()) {
            case "measured" -> "as last measured";
            case "link" -> "the link's speed";
            default -> "assumed";
        };
        return "about " + duration(estimate.durationMs()) + " (" + bytes(estimate.bytes()) + " at "
                + bytes(estimate.bytesPerSecond()) + "/s, " + basis + ")";
    }

    /** Operators plan a maintenance window with it, so hours keep their minutes. */
    static String duration(long ms) {
        long minutes = ms / 60_000;
        return minutes < 120 ? Phrases.roughly(ms) : minutes / 60 + " h " + minutes % 60 + " min";
    }

    private static String line(MigrationProgress vm) {
        long percent = 100 * Math.max(0, vm.totalBytes() - vm.remainingBytes()) / Math.max(1, vm.totalBytes());
        Long leftMs = vm.timeLeftMs();
        String status = vm.dirtyBytesPerSecond() == 0
                ? "time left unknown"
                : "not converging: the guest changes " + bytes(vm.dirtyBytesPerSecond()) + "/s";
        return vm.name() + " from " + vm.host() + " to " + vm.destination() + ": " + percent + " % of "
                + bytes(vm.totalBytes()) + ", " + bytes(vm.bytesPerSecond()) + "/s, "
                + (vm.throttlePercent() == 0 ? "not throttled" : "throttled by " + vm.throttlePercent() + " %") + ", "
                + (leftMs == null ? status : "about " + duration(leftMs) + " left");
    }

    private static String bytes(long bytes) {
        double mib = bytes / (double) (1 << 20);
        return String.format(Locale.ROOT, mib < 1_024 ? "%.1f MiB" : "%.1f GiB", mib < 1_024 ? mib : mib / 1_024);
    }
}
