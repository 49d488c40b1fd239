package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Alert;
import io.quorumfence.coordinator.view.CellStatus;
import io.quorumfence.coordinator.view.CoordinatorCount;
import io.quorumfence.coordinator.view.Failover;
import io.quorumfence.coordinator.view.Health;
import io.quorumfence.coordinator.view.HostCondition;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.coordinator.view.VmState;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code qf status}: the incident first, then what needs an operator, then the next failure. */
final class StatusScreen {
    private static final int GROUPS_MAX = 20;
    private static final int ALIKE_MAX = 3;
    private static final int HOSTS_MAX = 8;

    private final CellStatus cell;
    private final boolean all;
    private final List<String> lines = new ArrayList<>();

    private StatusScreen(CellStatus cell, boolean all) {
        this.cell = cell;
        this.all = all;
    }

    /** @param all no list is cut short */
    static List<String> of(CellStatus cell, boolean all) {
        StatusScreen screen = new StatusScreen(cell, all);
        screen.lines.add(
                verdict(cell.verdict(), cell.cell()) + ": " + cell.summary().get(0));
        screen.lines.addAll(screen.cut(cell.summary().subList(1, cell.summary().size()), HOSTS_MAX));
        screen.section("Down:", screen.vms(state -> state == VmState.DOWN));
        screen.section("Would stay down:", screen.vms(state -> state == VmState.UNKNOWN));
        screen.section(
                "Not restarted yet:", screen.vms(state -> state == VmState.RESTARTING || state == VmState.WAITING));
        screen.section("Other VMs that need attention:", screen.vms(state -> state.compareTo(VmState.UNKNOWN) < 0));
        screen.section("Migrating:", screen.cut(MigrationLines.of(cell.migrations()), HOSTS_MAX));
        screen.section("Hosts:", screen.hosts());
        screen.section("Alerts:", screen.alerts());
        screen.section(
                "At risk if their host fails:", RiskLines.atRisk(cell.risks(), all, !"off".equals(cell.recovery())));
        screen.lines.add("");
        screen.lines.addAll(RiskLines.notes(cell.risks()));
        screen.lines.addAll(failover(cell.failover()));
        if (!cell.recovery().equals("restart")) {
            screen.lines.add("Recovery is " + cell.recovery()
                    + ": only your cloud or an operator restarts a failed host's VMs.");
        }
        Stream.ofNullable(cell.coordinators()).map(StatusScreen::coordinators).forEach(screen.lines::add);
        return screen.lines;
    }

    static String verdict(Health verdict, String cell) {
        return verdict.name() + "  cell " + cell;
    }

    private void section(String heading, List<String> body) {
        if (!body.isEmpty()) {
            lines.add("");
            lines.add(heading);
            lines.addAll(Text.indented(body));
        }
    }

    private List<String> cut(List<String> items, int most) {
        return all || items.size() <= most
                ? items
                : Stream.concat(items.stream().limit(most), Stream.of(more(items.size() - most)))
                        .toList();
    }

    private static String more(int count) {
        return "and " + count + " more; qf status --all lists them";
    }

    /** VMs with the same host, reason and next step share an entry. */
    private List<String> vms(Predicate<VmState> which) {
        Map<List<String>, List<VmCondition>> groups = new LinkedHashMap<>();
        cell.vms().stream()
                .filter(vm -> which.test(vm.state()))
                .forEach(vm -> groups.computeIfAbsent(
                                List.of(vm.host(), vm.reason(), vm.nextStep()), key -> new ArrayList<>())
                        .add(vm));
        List<String> body = new ArrayList<>();
        int shown = 0;
        for (List<VmCondition> group :
                groups.values().stream().limit(all ? groups.size() : GROUPS_MAX).toList()) {
            VmCondition first = group.get(0);
            shown += group.size();
            body.add(group.stream().map(VmCondition::name).collect(Collectors.joining(", ")) + " ("
                    + (first.state().compareTo(VmState.UNKNOWN) < 0 ? "on " : "was on ") + first.host() + "): "
                    + first.reason());
            body.addAll(next(first.nextStep()));
        }
        int listed = groups.values().stream().mapToInt(List::size).sum();
        if (listed > shown) {
            body.add(more(listed - shown));
        }
        if (which.test(VmState.DOWN) && cell.vmCounts().down() > listed) {
            body.add("and " + (cell.vmCounts().down() - listed) + " more; qf vms names them");
        }
        return body;
    }

    static List<String> next(String step) {
        return step.isEmpty() ? List.of() : List.of("  Next: " + step);
    }

    private List<String> hosts() {
        List<HostCondition> notUp = cell.hosts().stream()
                .filter(host -> host.state() != HostState.UP || !host.nextStep().isEmpty())
                .toList();
        List<String> body = new ArrayList<>();
        notUp.stream().limit(all ? notUp.size() : HOSTS_MAX).forEach(host -> {
            body.add(host.text());
            body.addAll(next(host.nextStep()));
        });
        if (!all && notUp.size() > HOSTS_MAX) {
            body.add(more(notUp.size() - HOSTS_MAX));
        }
        cell.hosts().stream()
                .filter(HostCondition::drainedForReboot)
                .forEach(host -> body.add(host.host() + " is drained until qf cell reboot has finished with it."));
        List<String> drained = cell.hosts().stream()
                .filter(host -> host.drained() && !host.drainedForReboot())
                .map(HostCondition::host)
                .toList();
        if (!drained.isEmpty()) {
            body.add(Phrases.some(drained) + Phrases.agreeing(drained.size(), " is", " are")
                    + " drained until qf host resume.");
        }
        return body;
    }

    /** One storage that fails raises the same alert on every host. */
    private List<String> alerts() {
        Map<String, List<Alert>> byCode = new LinkedHashMap<>();
        cell.alerts()
                .forEach(alert -> byCode.computeIfAbsent(alert.code(), code -> new ArrayList<>())
                        .add(alert));
        List<String> body = new ArrayList<>();
        byCode.forEach((code, alike) -> {
            body.addAll(cut(
                    alike.stream()
                            .map(alert -> alert.line() + " [" + code + "]")
                            .toList(),
                    ALIKE_MAX));
            body.addAll(next(alike.get(0).nextStep()));
        });
        return body;
    }

    static String coordinators(CoordinatorCount count) {
        String running = (count.down().isEmpty() ? "" : count.running() + " of ")
                + Phrases.count(count.listed(), "coordinator")
                + Phrases.agreeing(count.running(), " is", " are") + " running"
                + (count.down().isEmpty() ? "." : "; none answers on " + Phrases.some(count.down()) + ".");
        return count.tooFew()
                ? "warning: " + running + " That is too few for two host failures"
                        + (count.down().isEmpty() ? "; add coordinators with qf cell apply." : ".")
                : running;
    }

    static List<String> failover(Failover outlook) {
        if (outlook.suspendedForMs() != null) {
            return List.of("The hold ends at " + Text.timeIn(outlook.suspendedForMs())
                    + ". qf cell hold --release ends it sooner on the hosts that answer.");
        }
        int survives = outlook.survives();
        String count = survives == 0
                ? "The cell would not recover from another host failure by itself"
                : "The cell survives " + survives + " more host " + Phrases.agreeing(survives, "failure", "failures")
                        + (survives == 1 ? "" : " in turn, or " + outlook.survivesAtOnce() + " at once");
        Long expectedMs = outlook.expectedMs();
        return List.of(Phrases.joined(
                count + (survives < 2 ? ": " + outlook.limit() + "." : "."),
                expectedMs == null || survives == 0 ? "" : duration(expectedMs, outlook.imageLockMs())));
    }

    private static String duration(long permitMs, @Nullable Long imageLockMs) {
        return "A failover takes about "
                + (imageLockMs == null
                        ? ""
                        : Phrases.roughly(imageLockMs) + " for VMs whose image locks NFS must free, and otherwise ")
                + Phrases.roughly(permitMs) + ".";
    }
}
