package io.quorumfence.coordinator.status;

import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.VmRefs;
import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.protocol.VmStory;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.RecordMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tells what happened to one VM, from its condition and the event log. Pure. */
public final class VmStories {
    private static final int STEPS_MAX = 50;
    private static final Set<String> FAILURES = Set.of(
            "failed",
            "suspected",
            "vm-ended",
            RecoveryRefusal.START_FAILED.code(),
            "migration-failed",
            "vm-down",
            "request-failed",
            "refuse",
            "alert");

    private VmStories() {}

    /** The same for a VM that the catalog may have as stopped. */
    public static Optional<VmStory> of(
            VmId vm,
            CellPicture picture,
            Optional<VmEntry> entry,
            Optional<VmCondition> stopped,
            List<Event> events,
            String historyTrouble) {
        return stopped.filter(any -> !picture.vms().containsKey(vm))
                .or(() -> condition(vm, picture, entry, events))
                .map(condition -> {
                    HostCondition host = picture.hosts().get(new HostId(condition.host()));
                    return new VmStory(
                            picture.status().cell(),
                            headline(condition),
                            condition,
                            host,
                            vmClass(vm, picture.view()),
                            entry.stream()
                                    .flatMap(known -> known.failures().stream())
                                    .map(failure -> new VmStory.FailedStart(
                                            failure.host().value(),
                                            failure.kind()
                                                    .name()
                                                    .toLowerCase(Locale.ROOT)
                                                    .replace('_', '-'),
                                            failure.count(),
                                            failure.reason()))
                                    .toList(),
                            steps(condition, events, picture.names()),
                            historyTrouble);
                });
    }

    private static Optional<VmCondition> condition(
            VmId vm, CellPicture picture, Optional<VmEntry> entry, List<Event> events) {
        return Optional.ofNullable(picture.vms().get(vm))
                .or(() -> entry.map(known -> known.at().host().value())
                        .or(() -> Optional.ofNullable(
                                        picture.view().state().lastKnown().get(vm))
                                .map(seen -> seen.host().value()))
                        .or(() -> events.stream()
                                .filter(event -> event.vm() != null)
                                .map(Event::host)
                                .findFirst())
                        .map(host -> new VmCondition(
                                vm.toString(),
                                VmRefs.of(picture.names(), vm).name(),
                                VmState.STOPPED,
                                host,
                                null,
                                "",
                                "",
                                "",
                                List.of())));
    }

    public static String headline(VmCondition vm) {
        String host = vm.host();
        String target = vm.destination() == null ? "" : " on " + vm.destination();
        return vm.name()
                + switch (vm.state()) {
                    case RUNNING -> " is running on " + host + ".";
                    case PAUSED ->
                        " is on " + host
                                + (vm.cannotWrite() ? ", but cannot write." : ", but its guest is not running.");
                    case MIGRATING -> " is migrating from " + host + " to " + vm.destination() + ".";
                    case UNKNOWN -> " was last seen on " + host + ", and may still run there.";
                    case WAITING ->
                        " was on " + host + ", and can start" + (target.isEmpty() ? " elsewhere" : target) + " once "
                                + host + " is fenced.";
                    case RESTARTING -> " is being restarted" + target + ". It last ran on " + host + ".";
                    case DOWN -> " is down. It last ran on " + host + ".";
                    case STOPPED -> " is not running. Its last host was " + host + ".";
                };
    }

    private static String vmClass(VmId vm, CellView view) {
        CellState.Sighting seen = view.state().lastKnown().get(vm);
        return view.record()
                .flatMap(record -> record.exempt(vm))
                .map(RecordMessage.Exempt::vmClass)
                .orElse(seen != null && seen.isBestEffort() ? "best-effort" : "protected");
    }

    private static List<VmStory.Step> steps(VmCondition vm, List<Event> events, VmNames names) {
        List<Event> inOrder = new ArrayList<>(events);
        Collections.reverse(inOrder);
        inOrder.sort(Comparator.comparingLong(Event::atMs));
        List<Event> told = Stream.concat(
                        IncidentSummaries.around(inOrder, vm.state() == VmState.STOPPED ? "" : vm.host()),
                        inOrder.stream().filter(event -> event.vm() != null))
                .sorted(Comparator.comparingLong(Event::atMs))
                .toList();
        List<VmStory.Step> steps = new ArrayList<>();
        for (Event event : told) {

            sentence(event, names)
                    .filter(text -> steps.isEmpty()
                            || event.evidence().stream()
                                    .anyMatch(seen -> seen.who().equals(Evidence.CATALOG))
                            || !steps.get(steps.size() - 1).text().equals(text))
                    .ifPresent(text -> steps.add(
                            new VmStory.Step(event.atMs(), event.kind(), FAILURES.contains(event.kind()), text)));
        }
        return steps.subList(Math.max(0, steps.size() - STEPS_MAX), steps.size());
    }

    /** Waiting is told by the host's events, and a planner cancels its requests whenever it finds a better host. */
    private static Optional<String> sentence(Event event, VmNames names) {
        String text = Phrases.ended(names.in(event.text()));
        String destination = event.destination();
        return switch (event.kind()) {
            case "pending", "cancelled", "host-down", "host-up" -> Optional.empty();
            case "vm-ended" -> Optional.of(text).filter(any -> event.incident() == null);
            case "allow" ->
                Optional.of(destination == null ? text : "It got a permit to start on " + destination + ".");
            case "refuse" ->
                Optional.of(destination == null ? text : "A start on " + destination + " was refused: " + text);
            default -> Optional.of(text);
        };
    }
}
