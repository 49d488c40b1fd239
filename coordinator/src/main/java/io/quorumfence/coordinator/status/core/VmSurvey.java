package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What only a look at every VM of the cell shows. There may be thousands, so it looks only every few seconds. */
final class VmSurvey {
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(3);
    private static final int ALERTS_MAX = 20;

    /** The need of a disk that qemu reaches by itself, such as {@code device rbd:pool/image}. */
    private static final Pattern NETWORK_DISK = Pattern.compile("device [a-z]+:");

    private record Named(VmId vm, String name, HostId host) {}

    private long nextNs = Long.MIN_VALUE;
    private long sequence = -1;
    private List<Alert> found = List.of();
    private List<Alert> alerts = List.of();
    private int onNetworkDisks;

    void next(CellView view, Optional<Planner> recovery) {
        if (view.nowNs() < nextNs) {
            return;
        }
        nextNs = view.nowNs() + PERIOD_NS;
        List<Alert> before = found;
        if (recovery.isEmpty()) {
            found = duplicates(listed(view));
        } else if (sequence != recovery.get().catalog().sequence()) {
            Catalog catalog = recovery.get().catalog();
            sequence = catalog.sequence();
            found = duplicates(defined(catalog));
            onNetworkDisks = (int)
                    catalog.wanted().stream().filter(VmSurvey::hasNetworkDisk).count();
        }
        // A VM that is replaced by one of its name may show beside that for a moment.
        alerts = found.stream()
                .filter(alert ->
                        before.stream().anyMatch(earlier -> earlier.vms().equals(alert.vms())))
                .toList();
    }

    /** One for each name that several VMs have. */
    List<Alert> alerts() {
        return alerts;
    }

    /** How many VMs have a disk of which no other host checks whether it reaches it. */
    int onNetworkDisks() {
        return onNetworkDisks;
    }

    private static boolean hasNetworkDisk(VmEntry entry) {
        return Stream.ofNullable(entry.machine())
                .flatMap(machine -> machine.parts().stream())
                .anyMatch(part -> part.use().isImage()
                        && NETWORK_DISK.matcher(part.need()).lookingAt());
    }

    private static Stream<Named> defined(Catalog catalog) {
        return Stream.concat(
                        catalog.wanted().stream(),
                        catalog.stopped().stream().flatMap(vm -> catalog.described(vm).stream()))
                .map(entry ->
                        new Named(entry.vm(), entry.profile().name(), entry.at().host()));
    }

    /** Without a catalog, only the running VMs are known. */
    private static Stream<Named> listed(CellView view) {
        return view.assessments().stream()
                .flatMap(host -> host.own().stream())
                .flatMap(own -> own.own().vms().stream().map(vm -> new Named(vm.vm(), vm.name(), own.host())));
    }

    private static List<Alert> duplicates(Stream<Named> vms) {
        Map<String, Map<VmId, Named>> byName = new HashMap<>();
        vms.filter(vm -> !vm.name().isEmpty())
                .forEach(vm -> byName.computeIfAbsent(vm.name(), name -> new TreeMap<>())
                        .putIfAbsent(vm.vm(), vm));
        return byName.entrySet().stream()
                .filter(alike -> alike.getValue().size() > 1)
                .sorted(Map.Entry.comparingByKey())
                .limit(ALERTS_MAX)
                .map(alike -> alert(alike.getKey(), alike.getValue().values()))
                .toList();
    }

    private static Alert alert(String name, Collection<Named> vms) {
        AlertCode code = AlertCode.VM_NAME_DUPLICATE;
        String text = vms.size() + " VMs are named " + name + ": "
                + Phrases.some(
                        vms.stream().map(vm -> vm.vm() + " on " + vm.host()).toList())
                + ".";
        List<VmRef> refs =
                vms.stream().map(vm -> new VmRef(vm.vm().toString(), name)).toList();
        return new Alert(code.code(), text, code.remedy(), null, refs, List.of());
    }
}
