package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.CoordinatorCount;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.RiskSummary;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code qf status}: the headline and its next step, then the details, then the next failure. */
final class StatusScreen {
    private static final String OLD_COORDINATOR = "The coordinator is older than this qf, so drains and the next"
            + " failure are not shown. Run qf status on its host.";
    private static final int GROUPS_MAX = 20;
    private static final int ALIKE_MAX = 3;
    private static final int HOSTS_MAX = 8;
    private static final int NAMED_MAX = 10;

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
        screen.lines.addAll(Text.indented(Text.next(cell.nextStep())));
        screen.lines.addAll(screen.cut(cell.summary().subList(1, cell.summary().size()), HOSTS_MAX));
        screen.section("Down:", screen.vms(state -> state == VmState.DOWN));
        screen.section("Would stay down:", screen.vms(state -> state == VmState.UNKNOWN));
        screen.section("Not restarted yet:", screen.vms(VmState::awaitsRestart));
        screen.section("Other VMs that need attention:", screen.vms(VmState::isPresent));
        screen.section("Migrating:", screen.cut(MigrationLines.of(cell.migrations()), HOSTS_MAX));
        screen.section("Hosts:", screen.hosts());
        screen.section("Alerts:", screen.alerts());
        screen.section("At risk if their host fails:", screen.atRisk(cell.risks()));
        screen.lines.add("");
        screen.lines.addAll(notes(cell.risks()));
        Stream.of(Objects.requireNonNullElse(cell.outlook(), OLD_COORDINATOR))
                .filter(outlook -> !outlook.equals(cell.headline()))
                .forEach(screen.lines::add);
        if (!cell.recovery().equals("restart")) {
            screen.lines.add("Recovery is " + cell.recovery()
                    + ": your cloud or an operator starts a failed host's VMs, which takes further time.");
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
                    + (first.state().isPresent() ? "on " : "was on ") + first.host() + "): "
                    + first.reason());
            body.addAll(Text.indented(Text.next(first.nextStep())));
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

    private List<String> hosts() {
        List<HostCondition> notUp = cell.hosts().stream()
                .filter(host -> host.state() != HostState.UP || !host.nextStep().isEmpty())
                .toList();
        List<String> body = new ArrayList<>();
        notUp.stream().limit(all ? notUp.size() : HOSTS_MAX).forEach(host -> {
            body.add(host.text());
            body.addAll(Text.indented(Text.next(host.nextStep())));
        });
        if (!all && notUp.size() > HOSTS_MAX) {
            body.add(more(notUp.size() - HOSTS_MAX));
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
            body.addAll(cut(alike.stream().map(Alert::lineWithCode).toList(), ALIKE_MAX));
            body.addAll(Text.indented(Text.next(alike.get(0).nextStep())));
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

    /** The running VMs that would not come back. */
    private List<String> atRisk(RiskSummary risks) {
        List<String> lines = new ArrayList<>();
        risks.vms().stream()
                .limit(all ? risks.vms().size() : NAMED_MAX)
                .forEach(vm -> lines.add(vm.name() + " (on " + vm.host() + "): " + Phrases.ended(vm.detail())));
        if (risks.atRisk() > lines.size()) {
            lines.add("and " + (risks.atRisk() - lines.size()) + " more; "
                    + ("off".equals(cell.recovery()) ? "qf plan --lose HOST" : "qf recovery") + " lists them");
        }
        if (risks.atRisk() > 0) {
            lines.addAll(Text.indented(Text.next(risks.nextStep())));
        }
        return lines;
    }

    private static List<String> notes(RiskSummary risks) {
        List<String> lines = new ArrayList<>();
        if (risks.accepted() > 0) {
            lines.add(
                    "The risk is accepted for " + Phrases.count(risks.accepted(), "VM") + " that would not come back.");
        }
        if (risks.byOlderAgents() > 0) {
            lines.add("Warning: older agents describe " + Phrases.count(risks.byOlderAgents(), "VM")
                    + ". Recovery compares their files by name only, and copies no UEFI variables or TPM state."
                    + " Upgrade the agents.");
        }
        return lines;
    }
}
