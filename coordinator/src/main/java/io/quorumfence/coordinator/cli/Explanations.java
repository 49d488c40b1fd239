package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.Claim;
import io.quorumfence.coordinator.protocol.Host;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.SelfFencing;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.protocol.VmStory;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.message.Phrases;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Words the state of a host or a VM for {@code qf explain}, so that an operator sees the cause and the next step. */
final class Explanations {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
    private static final int OBSERVERS_MAX = 5;

    private Explanations() {}

    static List<String> vm(VmStory story, ZoneId zone) {
        VmCondition vm = story.condition();
        List<String> lines = new ArrayList<>(List.of(story.headline()));
        if (!vm.reason().isEmpty()) {
            lines.add((VmStatus.isAboutRisk(vm.code()) ? "Risk: " : "Reason: ") + vm.reason());
        }
        lines.addAll(Text.next(vm.nextStep()));
        lines.addAll(alerts(vm.alerts()));
        HostCondition host = story.host();
        if (host != null && host.state() != HostState.UP) {
            lines.add(host.text());
        }
        Optional.ofNullable(host).flatMap(Explanations::suspension).ifPresent(lines::add);
        if (!story.failedStarts().isEmpty() && !story.historyTrouble().isEmpty()) {
            story.failedStarts()
                    .forEach(failed -> lines.add("It failed " + Phrases.count(failed.count(), "time") + " on "
                            + failed.host() + ": " + failed.reason()));
        }
        if (!story.steps().isEmpty()) {
            lines.addAll(List.of("", "What happened:"));
            story.steps()
                    .forEach(step -> lines.add(
                            "  " + TIME.format(Instant.ofEpochMilli(step.atMs()).atZone(zone)) + "  " + step.text()));
        }
        if (!story.historyTrouble().isEmpty()) {
            lines.add("The history could not be read: " + story.historyTrouble() + ".");
        }
        lines.add("");
        lines.add("Its UUID is " + vm.vm() + ". " + vmClass(story.vmClass()));
        if (host != null && vm.state() == VmState.RUNNING && host.selfFencing() == SelfFencing.UNAVAILABLE) {
            lines.add(cannotFenceItself(host.host(), ""));
        }
        return lines;
    }

    private static List<String> alerts(List<Alert> alerts) {
        List<String> lines = new ArrayList<>();
        for (Alert alert : alerts) {
            lines.add("Alert " + alert.code() + ": " + alert.line());
            lines.addAll(Text.indented(Text.next(alert.nextStep())));
        }
        return lines;
    }

    private static String vmClass(String vmClass) {
        return switch (vmClass) {
            case "ignore" -> "Its class is ignore: fencing does not stop it, and it gets no permit to start elsewhere.";
            case "leaving" -> "It is becoming protected again, and gets no permit until every host knows that.";
            case "best-effort" -> "Its class is best-effort: it is protected, and restarts after the other VMs.";
            default -> "It is protected: it starts elsewhere only once it is proven to have stopped.";
        };
    }

    static List<String> host(HostDetail detail) {
        Host host = detail.summary();
        HostCondition condition = host.condition();
        List<String> lines = new ArrayList<>();
        Optional.ofNullable(detail.incident()).ifPresent(incident -> lines.add(incident.headline()));
        lines.add(condition.text());
        lines.addAll(Text.next(condition.nextStep()));
        lines.addAll(alerts(condition.alerts()));
        if (host.presentVms().isPresent()) {
            lines.add("It has " + (Boolean.TRUE.equals(host.vmsComplete()) ? "" : "at least ")
                    + Phrases.count(host.presentVms().get().size(), "VM") + ". Its lease: " + HostScreens.lease(host)
                    + ".");
        }
        Text.orNone(detail.vmConditions()).stream()
                .filter(vm -> vm.state() == VmState.DOWN)
                .forEach(vm -> lines.add(vm.name() + " is down: " + vm.reason()));
        host.seenBy().stream()
                .sorted(Comparator.comparing(seen -> !seen.suspected()))
                .limit(OBSERVERS_MAX)
                .forEach(seen -> lines.add(observer(host, seen)));
        if (host.seenBy().size() > OBSERVERS_MAX) {
            lines.add("qf host show " + host.host() + " lists all "
                    + host.seenBy().size() + " peers.");
        }
        suspension(condition).or(() -> selfFencing(host)).ifPresent(lines::add);
        detail.claims().forEach(claim -> lines.add(claim(claim, detail)));
        return lines;
    }

    static String observer(Host host, Host.Sighting seen) {
        boolean isExplained =
                host.condition().state() == HostState.FENCED || host.condition().suspendedForMs() != null;
        return seen.who() + (seen.suspected() ? " suspects it." : " does not suspect it.") + " Last seen on storage: "
                + Text.age(seen.storageAgeMs()) + ", on the network: " + Text.age(seen.networkAgeMs()) + "."
                + Phrases.ended(
                        seen.suspected() && !isExplained
                                ? Text.after(" Its last fencing attempt: ", seen.lastRefusal())
                                : "");
    }

    static Optional<String> suspension(HostCondition host) {
        return host.suspendedForMs() == null
                ? Optional.empty()
                : Optional.of("A hold suspends the failover of " + host.host() + " until "
                        + Text.timeIn(host.suspendedForMs()) + ".");
    }

    /** Empty where there is nothing left to fence. */
    private static Optional<String> selfFencing(Host host) {
        HostCondition condition = host.condition();
        if (Set.of(HostState.FENCED, HostState.SHUT_DOWN, HostState.REMOVED, HostState.EXPECTED)
                .contains(condition.state())) {
            return Optional.empty();
        }
        return switch (condition.selfFencing()) {
            case READY ->
                Optional.of("It fences itself if its lease expires, so a failover does not need to reach it.");
            case IDLE -> Optional.of("It is idle. Self-fencing arms with its first protected VM.");
            case UNAVAILABLE ->
                Optional.of(cannotFenceItself(
                        host.host(), " (" + host.seenBy().get(0).timeRung().reason() + ")"));
            case UNKNOWN -> Optional.empty();
        };
    }

    private static String cannotFenceItself(String host, String why) {
        return host + " cannot fence itself" + why
                + ". A failover needs SSH fencing, power fencing or qf host confirm-dead.";
    }

    /** The proof of an earlier failure must not suggest that the host is fenced now. */
    static String claim(Claim claim, HostDetail host) {
        return host.life() != null
                        && claim.counter() < host.life().counter()
                        && claim.stage().equals("PROVEN")
                ? "Fence claim " + claim.token() + " is from before " + claim.suspect() + " last joined."
                : claim(claim);
    }

    static String claim(Claim claim) {
        return "Fence claim " + claim.token() + " on " + claim.suspect() + " (incarnation " + claim.counter() + ")"
                + Text.after(" by ", claim.claimer()) + " is " + Phrases.words(claim.stage())
                + Text.after(", method ", claim.rung()) + Phrases.ended(Text.after(": ", claim.evidence()))
                + (claim.evidence().isEmpty() ? "." : "");
    }
}
