package io.quorumfence.coordinator.recovery.core.forecast;

import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Counts the VMs that each host's loss would leave down, so that {@code qf cell balance} can make room for them. */
final class LossFit {
    /** Stands for a loss that no arrangement of the other hosts' VMs could make fit. */
    static final int HOPELESS = 100_000;

    private final TrialCell trial;
    private final List<VmEntry> restarted;
    private final Map<VmId, HostId> planned = new HashMap<>();

    LossFit(TrialCell trial) {
        this.trial = trial;
        restarted = trial.pass.inOrder(entry -> trial.pass.runs(entry) && !trial.pass.isLeftAlone(entry));
    }

    /** The sum of {@link #shortfall(HostId)} over all hosts. */
    long shortfall() {
        Map<Optional<HostId>, List<VmEntry>> byHost =
                restarted.stream().collect(Collectors.groupingBy(entry -> trial.cell.hostOf(entry.vm())));
        return trial.pass.placer.available().stream()
                .mapToLong(host -> shortfall(host, byHost.getOrDefault(Optional.of(host), List.of())))
                .sum();
    }

    /** How many VMs would stay down. In a cell that is simply too full, migrations for one VM less are not worth it. */
    int shortfall(HostId lost) {
        return shortfall(lost, vmsOn(lost));
    }

    /** The VMs that would stay down, but for those whose risk is accepted. */
    List<VmEntry> stranded(HostId lost) {
        return stranded(lost, vmsOn(lost));
    }

    private int shortfall(HostId lost, List<VmEntry> vms) {
        long freeMiB = trial.pass.placer.available().stream()
                .filter(host -> !host.equals(lost))
                .mapToLong(host -> Math.max(0, trial.cell.memory(host).uncommittedMiB()))
                .sum();
        long neededMiB = vms.stream()
                .filter(entry ->
                        trial.pass.counts(entry) && HugePages.neededBy(entry).isEmpty())
                .mapToLong(entry -> entry.profile().memoryMiB())
                .sum();
        return neededMiB > freeMiB ? HOPELESS : stranded(lost, vms).size();
    }

    /**
     * One migration changes little, so the destinations of the previous plan are tried first, which is much quicker.
     */
    private List<VmEntry> stranded(HostId lost, List<VmEntry> vms) {
        Map<VmId, HostId> found = trial.place(vms.stream()
                .map(entry -> Demand.elsewhere(entry, VmFailure.Kind.START, lost)
                        .keeping(Optional.ofNullable(planned.get(entry.vm()))))
                .toList());
        planned.putAll(found);
        return vms.stream()
                .filter(entry -> !found.containsKey(entry.vm()) && trial.pass.counts(entry))
                .toList();
    }

    private List<VmEntry> vmsOn(HostId host) {
        return restarted.stream()
                .filter(entry -> trial.cell.hostOf(entry.vm()).equals(Optional.of(host)))
                .toList();
    }
}
