package io.quorumfence.coordinator.cli;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorumfence.coordinator.protocol.ClassList;
import io.quorumfence.coordinator.protocol.Host;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmListing;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.model.message.RecoveryRefusal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code qf vms}, which tell an operator where each known VM is. A migrating VM has one on each host. Pure.
 *
 * @param incomplete the hosts that may have VMs which are not listed
 */
record VmInventory(List<Row> vms, List<String> incomplete) {
    /** The state of a VM that only a silent host's last heartbeat lists. */
    private static final String LAST_SEEN = "last-seen";

    /**
     * Name and host are empty where they are not known.
     *
     * @param state libvirt's word, {@code last-seen}, {@code stopped} or {@code unlisted}
     * @param condition null on a migration's destination
     */
    record Row(
            String cell,
            String vm,
            String name,
            String host,
            String state,
            @JsonProperty("class") String vmClass,
            @JsonInclude(NON_NULL) @Nullable VmCondition condition) {}

    static VmInventory of(List<Hosts.CellHosts> cells, ClassList classes, List<VmListing.CellVms> conditions) {
        List<Row> rows = new ArrayList<>();
        List<String> incomplete = new ArrayList<>();
        for (Hosts.CellHosts cell : cells) {
            Map<String, VmCondition> byVm = new HashMap<>();
            conditions.stream()
                    .filter(one -> one.cell().equals(cell.cell()))
                    .forEach(one -> one.vms().forEach(vm -> byVm.put(vm.vm(), vm)));
            rows.addAll(rowsOf(cell, classesOf(cell.cell(), classes), byVm));
            cell.hosts().stream().filter(VmInventory::mayHaveMore).forEach(host -> incomplete.add(host.host()));
        }
        rows.sort(Comparator.comparing(Row::cell)
                .thenComparing(Row::host)
                .thenComparing(Row::name)
                .thenComparing(Row::vm));
        return new VmInventory(rows, incomplete);
    }

    private static boolean mayHaveMore(Host host) {
        return (host.presentVms().isEmpty() || !Boolean.TRUE.equals(host.vmsComplete()))
                && !Set.of("removed", "expected", "shut-down").contains(host.state());
    }

    private static Set<Row> rowsOf(
            Hosts.CellHosts cell, Map<String, String> classes, Map<String, VmCondition> conditions) {
        Set<Row> rows = new HashSet<>();
        RowMaker maker = (vm, name, host, state) -> {
            VmCondition condition = conditions.get(vm);
            boolean isHere = condition != null && condition.host().equals(host);
            rows.add(new Row(
                    cell.cell(),
                    vm,
                    name,
                    host,
                    state,
                    classes.getOrDefault(vm, "protected"),
                    isHere ? condition : null));
        };
        cell.hosts()
                .forEach(host -> host.presentVms()
                        .orElse(List.of())
                        .forEach(vm -> maker.add(vm.vm(), vm.name(), host.host(), vm.state())));
        Set<String> present = rows.stream().map(Row::vm).collect(Collectors.toSet());
        for (Host host : cell.hosts()) {
            if (host.presentVms().isEmpty() && mayHaveMore(host)) {
                Map<String, String> names = Objects.requireNonNullElse(host.lastVmNames(), Map.of());
                host.seenBy().stream()
                        .flatMap(seen -> seen.vms().stream())
                        .filter(vm -> !present.contains(vm) && !isStopped(conditions.get(vm)))
                        .forEach(vm -> maker.add(vm, names.getOrDefault(vm, ""), host.host(), LAST_SEEN));
            }
        }
        Set<String> unlisted = new HashSet<>(classes.keySet());
        unlisted.addAll(conditions.keySet());
        rows.forEach(row -> unlisted.remove(row.vm()));
        for (String vm : unlisted) {
            VmCondition condition = conditions.get(vm);
            maker.add(
                    vm,
                    condition == null ? "" : condition.name(),
                    condition == null ? "" : condition.host(),
                    isStopped(condition) ? VmState.STOPPED.word() : "unlisted");
        }
        return rows;
    }

    private static boolean isStopped(@Nullable VmCondition vm) {
        return vm != null && vm.state() == VmState.STOPPED;
    }

    private interface RowMaker {
        void add(String vm, String name, String host, String state);
    }

    private static Map<String, String> classesOf(String id, ClassList classes) {
        Map<String, String> byVm = new HashMap<>();
        classes.cells().stream().filter(cell -> cell.cell().equals(id)).forEach(cell -> {
            Text.orNone(cell.bestEffort()).forEach(vm -> byVm.put(vm.vm(), "best-effort"));
            cell.notProtected().forEach(vm -> byVm.put(vm.vm(), vm.vmClass()));
        });
        return byVm;
    }

    /** @param fenced hosts that need not list their VMs, because those are proven stopped */
    List<String> lines(Set<String> fenced) {
        Table table = new Table().row("CELL", "HOST", "NAME", "VM", "STATE", "CLASS");
        for (Row row : vms) {
            VmCondition condition = row.condition();
            String name = condition == null || condition.name().equals(row.vm) ? row.name : condition.name();
            table.row(
                    row.cell,
                    orDash(row.host),
                    orDash(name),
                    row.vm,
                    condition == null ? row.state : condition.stateText(),
                    row.vmClass);
        }
        List<String> lines = new ArrayList<>(vms.isEmpty() ? List.of("no host lists a VM") : table.lines());
        vms.stream()
                .flatMap(row -> Stream.ofNullable(row.condition()))
                .filter(vm -> RecoveryRefusal.DEFINITIONS_DIFFER.is(vm.code()))
                .forEach(vm -> lines.add("! " + vm.name() + ": " + vm.reason() + " " + vm.nextStep()));
        incomplete.stream()
                .filter(host -> !fenced.contains(host))
                .forEach(host -> lines.add("! host " + host + " has not reported a complete list of its VMs"));
        return lines;
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
