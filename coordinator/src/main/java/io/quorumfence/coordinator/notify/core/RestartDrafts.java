package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.status.core.VmConditions;
import io.quorumfence.model.message.Severity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Drafts the message about restarts that no other message explains, as after a blackout or a crash of QEMU. */
final class RestartDrafts {
    static final Topic RESTARTED = new Topic("vms-restarted", "", Severity.WARNING.word());

    /** Longer than any delay of the draft. */
    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(4);

    /** @param host where the VM had stopped */
    private record Stop(String host, long seenNs) {}

    private final Map<String, Stop> stops = new HashMap<>();
    private final Set<String> explained = new HashSet<>();

    void observe(Moment now, long nowNs) {
        for (VmCondition vm : now.cell().vms()) {
            if (vm.state() == VmState.RESTARTING || vm.state() == VmState.DOWN) {
                stops.put(vm.vm(), new Stop(vm.host(), nowNs));
            }
            // If it runs again, its owner has started it.
            if (VmConditions.isLeftAlone(vm)) {
                explained.add(vm.vm());
            }
        }
        Set<String> hosts = new HashSet<>();
        now.cell().incidents().stream().filter(Incident::planned).forEach(incident -> hosts.add(incident.host()));
        for (Notice told : now.log().open()) {
            if (!told.topic().incident().isEmpty()) {
                hosts.addAll(told.content().hosts());
            } else if (told.topic().severity().equals(Severity.CRITICAL.word())) {
                explained.addAll(told.content().vms());
            }
        }
        stops.values().removeIf(stop -> nowNs - stop.seenNs() > KEPT_NS);
        explained.addAll(stoppedOn(hosts::contains));
        explained.addAll(now.cell().plannedStops());
        explained.retainAll(stops.keySet());
    }

    Optional<Draft> of(Moment now) {
        List<VmCondition> vms = VmDrafts.among(stoppedOn(host -> !now.cell().hasIncident(host)), now.cell());
        List<VmCondition> back = vms.stream().filter(VmDrafts::runs).toList();
        Optional<Notice> told = now.log().open(RESTARTED);
        if (back.isEmpty()) {
            return told.map(notice ->
                    now.over(notice, "no further VM was restarted", List.of(now.ending(notice)), VmDrafts.STAYS_DOWN));
        }
        String title = back.size() == 1 ? back.get(0).name() + " was restarted" : back.size() + " VMs were restarted";
        List<String> lines = List.of(
                VmDrafts.running(back, " again"),
                "No failure of a host was reported. The cause may be a blackout, a quick reset or a crash of the VM.",
                Draft.nextStep("Check the uptime of the hosts, and run qf explain vm with the name of a VM."));
        Content content = told.map(Notice::content)
                .filter(known -> Set.copyOf(known.vms()).containsAll(VmDrafts.ids(back)))
                .orElseGet(() ->
                        new Content(Phase.BEGUN, now.sinceMs(RESTARTED), List.of(), VmDrafts.ids(back), title, lines));
        boolean isComplete =
                told.isEmpty() && vms.stream().noneMatch(vm -> vm.state().awaitsRestart());
        return Optional.of(new Draft(RESTARTED, content, isComplete ? VmDrafts.STAYS_DOWN : VmDrafts.OVERDUE));
    }

    /** The VMs whose stop on one of these hosts is not explained. */
    private List<String> stoppedOn(Predicate<String> hosts) {
        return stops.entrySet().stream()
                .filter(stop -> !explained.contains(stop.getKey())
                        && hosts.test(stop.getValue().host()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
