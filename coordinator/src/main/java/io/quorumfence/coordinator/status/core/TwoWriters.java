package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellAlerts;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.VmRefs;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.DiskUsers;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what no hook has prevented: one VM that runs on two hosts, and two VMs that use one disk. */
final class TwoWriters {
    /** Hosts are polled at different moments, so both may list a VM as running just after its migration. */
    private static final long CONFIRM_NS = TimeUnit.MILLISECONDS.toNanos(2_500);

    private static final int ALERTS_MAX = 20;

    /** One side of a live migration is always paused. A "process" is a qemu that libvirt does not know. */
    private static final Set<String> EXECUTING = Set.of("running", "blocked", "process");

    /** @param polledNs when its host was asked */
    private record Copy(HostId host, String state, long polledNs) {
        boolean executes() {
            return EXECUTING.contains(state);
        }

        boolean isPaused() {
            return state.equals("paused");
        }
    }

    /** Without names, on which two hosts may disagree. */
    private record Case(List<VmId> vms, List<HostId> hosts, String disk) {}

    private record Finding(List<VmId> vms, List<Copy> copies, String disk, String text) {
        Case key() {
            return new Case(vms, copies.stream().map(Copy::host).toList(), disk);
        }
    }

    private final Map<Case, Long> sinceNs = new HashMap<>();
    private List<DiskUsers.Clash> clashes = List.of();
    private long clashesSequence = -1;

    List<Alert> next(CellView view, Optional<Planner> recovery, VmNames names) {
        Map<VmId, List<Copy>> copies = copies(view);
        List<Finding> found = new ArrayList<>();
        copies.forEach((vm, all) -> {
            if (all.size() > 1) {
                runsTwice(vm, all, view).ifPresent(found::add);
            }
        });
        recovery.ifPresent(planner -> clashes(planner.catalog())
                .forEach(clash -> sharesDisk(clash, copies).ifPresent(found::add)));
        sinceNs.keySet().retainAll(found.stream().map(Finding::key).collect(Collectors.toSet()));
        // An agent names its host when it has paused a VM, and none when it only repeats a coordinator's finding.
        List<Alert> paused = CellAlerts.raised(view, names).stream()
                .filter(alert -> AlertCode.TWO_WRITERS.is(alert.code()) && alert.host() != null)
                .toList();
        Stream<Alert> unpaused = found.stream()
                .filter(finding -> isConfirmed(finding, view.nowNs()))
                .filter(finding -> paused.stream()
                        .noneMatch(alert -> alert.vms().stream()
                                .map(VmRef::vm)
                                .toList()
                                .containsAll(
                                        finding.vms.stream().map(VmId::toString).toList())))
                .sorted(Comparator.comparing(Finding::text))
                .limit(ALERTS_MAX)
                .map(finding -> new Alert(
                        AlertCode.TWO_WRITERS.code(),
                        (finding.copies.stream().anyMatch(Copy::executes)
                                        ? "Data is being damaged now: "
                                        : "Data will be damaged when these paused VMs resume: ")
                                + finding.text + ".",
                        AlertCode.TWO_WRITERS.remedy(),
                        null,
                        finding.vms.stream().map(vm -> VmRefs.of(names, vm)).toList(),
                        List.of()));
        return Stream.concat(unpaused, paused.stream()).toList();
    }

    private boolean isConfirmed(Finding finding, long nowNs) {
        long firstNs = sinceNs.computeIfAbsent(finding.key(), key -> nowNs);
        return finding.copies.stream().allMatch(copy -> copy.polledNs - firstNs >= CONFIRM_NS);
    }

    private static Map<VmId, List<Copy>> copies(CellView view) {
        Map<VmId, List<Copy>> copies = new HashMap<>();
        view.state().agents().forEach((host, track) -> {
            AgentReport.Answered answer = track.lastAnswer();
            if (answer != null
                    && view.recent(host).filter(TwoWriters::hasTrueStates).isPresent()) {
                for (StatusMessage.Vm vm : answer.status().own().vms()) {
                    copies.computeIfAbsent(vm.vm(), id -> new ArrayList<>())
                            .add(new Copy(host, vm.state(), answer.startedNs()));
                }
            }
        });
        return copies;
    }

    /** An incomplete list repeats libvirt's last answer, and libvirt takes a frozen VM for a running one. */
    private static boolean hasTrueStates(AgentStatus status) {
        return status.own().complete()
                && status.alerts().stream().noneMatch(alert -> AlertCode.VMS_FROZEN.is(alert.code()));
    }

    private static Optional<Finding> runsTwice(VmId vm, List<Copy> all, CellView view) {
        List<Copy> running = all.stream().filter(Copy::executes).distinct().toList();
        List<String> writers = running.stream()
                .map(copy -> named(
                        view.recent(copy.host)
                                .flatMap(status -> status.own().find(vm))
                                .map(StatusMessage.Vm::name)
                                .filter(name -> !name.isEmpty())
                                .orElseGet(vm::toString),
                        copy.host))
                .toList();
        return running.size() < 2
                ? Optional.empty()
                : Optional.of(
                        new Finding(List.of(vm), running, "", Phrases.list(writers) + " are running copies of one VM"));
    }

    /** A paused VM counts too: it would resume on a disk that has changed under it. */
    private static Optional<Finding> sharesDisk(DiskUsers.Clash clash, Map<VmId, List<Copy>> copies) {
        List<Copy> both = Stream.of(clash.writer(), clash.other())
                .flatMap(entry -> copies.getOrDefault(entry.vm(), List.of()).stream()
                        .filter(copy -> copy.host.equals(entry.at().host()))
                        .limit(1))
                .toList();
        if (both.size() < 2
                || !(both.stream().anyMatch(Copy::executes) || both.stream().allMatch(Copy::isPaused))) {
            return Optional.empty();
        }
        String writer =
                named(clash.writer().profile().name(), clash.writer().at().host());
        String other = named(clash.other().profile().name(), clash.other().at().host());
        return Optional.of(new Finding(
                List.of(clash.writer().vm(), clash.other().vm()),
                both,
                clash.disk(),
                clash.bothWrite()
                        ? writer + " and " + other + " both write " + clash.disk()
                        : writer + " writes " + clash.disk() + ", a backing file of " + other));
    }

    private List<DiskUsers.Clash> clashes(Catalog catalog) {
        if (clashesSequence != catalog.sequence()) {
            clashesSequence = catalog.sequence();
            clashes = catalog.diskUsers().clashes(entry -> entry.state() == VmEntry.State.RUNNING);
        }
        return clashes;
    }

    private static String named(String name, HostId host) {
        return "VM " + name + " on " + host;
    }
}
