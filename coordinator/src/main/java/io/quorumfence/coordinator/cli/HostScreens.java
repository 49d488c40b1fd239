package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Host;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.Permit;
import io.quorumfence.coordinator.protocol.UsageReport;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Hosts in detail, for {@code qf hosts}, {@code qf status --all} and {@code qf host show}. */
final class HostScreens {
    private HostScreens() {}

    static List<String> cell(Hosts.CellHosts cell) {
        List<String> lines = new ArrayList<>(StatusScreen.of(cell.status(), true));
        lines.add("");
        lines.addAll(table(cell));
        lines.add("");
        lines.add("A round on the quorum storages takes "
                + Text.span(cell.failover().storageRoundMs()) + ".");
        lines.add(
                cell.recordVersion() == null
                        ? "No agent shows the cell record."
                        : "The cell record is at version " + cell.recordVersion() + ".");
        lines.addAll(cluster(cell.hosts()));
        cell.claims().forEach(claim -> lines.add(Explanations.claim(claim)));
        lines.addAll(unusedPermits(cell.permits(), cell.hosts()));
        return lines;
    }

    static List<String> table(Hosts.CellHosts cell) {
        Table table = new Table()
                .row("HOST", "STATE", "VMS", "LEASE", "SEEN ON STORAGE", "SEEN ON NETWORK", "SELF-FENCING", "VERSION");
        for (Host host : cell.hosts()) {
            table.row(
                    host.host(),
                    state(host) + drain(host.condition()),
                    vms(host),
                    host.leaseRemainingMs() == null || host.presentVms().isEmpty()
                            ? "-"
                            : Text.span(host.leaseRemainingMs()),
                    youngest(host, Host.Sighting::storageAgeMs),
                    youngest(host, Host.Sighting::networkAgeMs),
                    selfFencing(host),
                    Objects.requireNonNullElse(host.version(), "-"));
        }
        List<String> lines = new ArrayList<>(table.lines());
        List<UsageReport.HostLoad> loads = Text.orNone(cell.usage());
        if (!loads.isEmpty()) {
            lines.add("");
            lines.addAll(loads(loads));
        }
        return lines;
    }

    private static List<String> loads(List<UsageReport.HostLoad> loads) {
        Table table = new Table().row("HOST", "MEMORY IN USE", "CONFIGURED FOR VMS", "CPU LOAD");
        for (UsageReport.HostLoad load : loads) {
            table.row(
                    load.host(),
                    gibibytes(load.totalMiB() - load.availableMiB()) + " of " + gibibytes(load.totalMiB()) + " GiB",
                    load.configuredMiB() < 1_024
                            ? load.configuredMiB() + " MiB"
                            : gibibytes(load.configuredMiB()) + " GiB",
                    load.cpus() == null ? "-" : load.cpuPercent() + " % of " + Phrases.count(load.cpus(), "CPU"));
        }
        return table.lines();
    }

    private static String gibibytes(long sizeMiB) {
        return String.format(Locale.ROOT, "%.1f", sizeMiB / 1_024.0);
    }

    private static String state(Host host) {
        return host.condition().state().word();
    }

    private static String drain(HostCondition host) {
        return switch (Objects.requireNonNullElse(host.drain(), host.drained() ? "takes no VMs" : "")) {
            case "" -> "";
            case HostCondition.BLOCKED -> ", drain blocked";
            default -> ", " + host.drain();
        };
    }

    private static String youngest(Host host, Function<Host.Sighting, @Nullable Long> age) {
        return Text.age(host.seenBy().stream()
                .map(age)
                .filter(Objects::nonNull)
                .min(Long::compare)
                .orElse(null));
    }

    private static String vms(Host host) {
        if (host.presentVms().isPresent()) {
            return host.presentVms().get().size() + (Boolean.TRUE.equals(host.vmsComplete()) ? "" : " or more");
        }
        return String.valueOf(host.condition().vms());
    }

    private static String selfFencing(Host host) {
        HostCondition condition = host.condition();
        if (condition.state() == HostState.FENCED || condition.state() == HostState.SHUT_DOWN) {
            return "-";
        }
        return switch (condition.selfFencing()) {
            case READY -> condition.suspendedForMs() == null ? "ready" : "failover suspended";
            case IDLE -> "arms with its first VM";
            case UNAVAILABLE -> "no: " + host.seenBy().get(0).timeRung().reason();
            case UNKNOWN -> "unknown";
        };
    }

    /** Every running VM has a redeemed permit, which tells an operator nothing. */
    private static List<String> unusedPermits(List<Permit> permits, List<Host> hosts) {
        Map<String, String> names = new HashMap<>();
        Set<String> running = new HashSet<>();
        for (Host host : hosts) {
            Optional.ofNullable(host.lastVmNames()).ifPresent(names::putAll);
            Text.orNone(host.vms()).forEach(vm -> {
                names.put(vm.vm(), vm.name());
                running.add(host.host() + vm.vm());
            });
        }
        Set<String> answering = hosts.stream()
                .filter(host -> host.vms() != null)
                .map(Host::host)
                .collect(Collectors.toSet());
        return permits.stream()
                .filter(permit -> permit.stage().equals("GRANTED")
                        || (permit.stage().equals("REDEEMED")
                                && answering.contains(permit.destination())
                                && !running.contains(permit.destination() + permit.vm())))
                .map(permit -> "Permit " + permit.id() + " to start " + Text.vm(permit.vm(), names.get(permit.vm()))
                        + " on " + permit.destination() + " is " + Phrases.words(permit.stage()) + " (request "
                        + permit.requestId() + ").")
                .toList();
    }

    static List<String> show(HostDetail detail) {
        Host host = detail.summary();
        List<String> lines = new ArrayList<>();
        lines.add(state(host).toUpperCase(Locale.ROOT) + "  host " + host.host() + " of cell " + detail.cell());

        lines.add("  " + host.condition().text());
        lines.addAll(Text.indented(Text.indented(Text.next(host.condition().nextStep()))));
        host.condition().alerts().forEach(alert -> lines.add("  ! " + alert.text() + " [" + alert.code() + "]"));
        Explanations.suspension(host.condition()).ifPresent(line -> lines.add("  " + line));
        lines.add("  agent: " + host.agent() + Text.after(", ", host.agentDetail()));
        Optional.ofNullable(detail.own()).ifPresent(own -> lines.addAll(Text.indented(own(host, own))));
        lines.addAll(Text.indented(cluster(List.of(host))));
        lines.addAll(vmLines(detail));
        lines.add("As its peers see it:");
        host.seenBy().forEach(seen -> lines.add("  " + sighting(seen)));
        detail.claims().forEach(claim -> lines.add(Explanations.claim(claim, detail)));
        lines.addAll(unusedPermits(detail.permits(), List.of(host)));
        return lines;
    }

    private static List<String> own(Host host, HostDetail.OwnReport own) {
        List<String> lines = new ArrayList<>();
        lines.add("incarnation: " + host.counter() + ", " + Phrases.words(String.valueOf(host.phase())) + ", boot id "
                + own.bootId());
        lines.add("lease: " + lease(host) + Text.after(", last renewed over ", host.leaseRenewedBy()));
        lines.add("self-fencing: " + terms(own.terms()) + (own.keeper().alive() ? "" : "; the keeper is NOT running"));
        own.storages()
                .forEach(worker -> lines.add("storage " + worker.id() + ": " + worker.state() + ", last answer "
                        + Text.age(worker.lastOkAgeMs()) + Text.after(", ", worker.detail())));
        return lines;
    }

    static String lease(Host host) {
        return Boolean.TRUE.equals(host.leaseLive()) && host.leaseRemainingMs() != null
                ? Text.span(host.leaseRemainingMs()) + " left"
                : "none";
    }

    private static String terms(StatusMessage.@Nullable Terms terms) {
        return terms == null
                ? "unknown"
                : terms.action() + " within " + Text.span(terms.actMs()) + " after a lease of "
                        + Text.span(terms.selfMs())
                        + "; watchdog " + terms.watchdog() + ", " + Text.span(terms.watchdogMs())
                        + (terms.armed() ? ", armed" : ", not armed");
    }

    private static List<String> vmLines(HostDetail detail) {
        Table table = new Table();
        detail.vmConditions().forEach(vm -> table.row(vm.name(), vm.stateText(), vm.vm()));
        List<String> lines = new ArrayList<>(Text.indented(table.lines()));
        lines.add(
                0,
                "VMs: " + lines.size()
                        + (Boolean.FALSE.equals(detail.summary().vmsComplete())
                                ? " or more; its agent cannot list them all"
                                : ""));
        return lines;
    }

    private static String sighting(Host.Sighting seen) {
        String networks = seen.planes().entrySet().stream()
                .map(plane -> ", network " + plane.getKey() + " " + Text.age(plane.getValue()))
                .collect(Collectors.joining());
        Host.FencingWork work = seen.work();
        Long opensInMs = seen.timeRung().opensInMs();
        return seen.who() + ": on storage " + Text.age(seen.storageAgeMs()) + networks
                + (seen.suspected() ? "; SUSPECTS it" : "")
                + (seen.suspected() && opensInMs != null && opensInMs > 0
                        ? "; watchdog deadline in " + Text.span(opensInMs)
                        : "")
                + (work == null
                        ? ""
                        : "; fencing it, stage " + Phrases.words(work.stage()) + Text.after(", SSH: ", work.ssh())
                                + Text.after(", ", work.detail()));
    }

    /** One line for each distinct list of Hazelcast members, so that a split shows, and one for each held lock. */
    static List<String> cluster(List<Host> hosts) {
        Map<String, List<String>> reporters = new LinkedHashMap<>();
        List<String> locks = new ArrayList<>();
        for (Host host : hosts) {
            Host.Cluster cluster = host.cluster();
            if (cluster == null) {
                continue;
            }
            String name = host.host();
            String members = String.join(", ", cluster.hosts());
            reporters
                    .computeIfAbsent(members.isEmpty() ? "not joined" : members, key -> new ArrayList<>())
                    .add(name);
            cluster.locksHeld().forEach(suspect -> locks.add(name + " holds the lock for fencing " + suspect));
        }
        List<String> lines = new ArrayList<>();
        reporters.forEach((members, names) -> lines.add("Hazelcast members: " + members
                + (reporters.size() > 1 ? " (as seen by " + String.join(", ", names) + ")" : "")));
        lines.addAll(locks);
        return lines;
    }
}
