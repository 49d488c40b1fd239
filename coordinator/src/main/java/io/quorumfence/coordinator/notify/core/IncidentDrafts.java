package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.status.core.VmConditions;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Drafts the messages about hosts that have failed or were shut down. */
final class IncidentDrafts {
    static final String FAILED = "host-failed";
    static final String SHUT_DOWN = "host-shut-down";

    private static final Duration HANDOVER = Duration.ofSeconds(2);
    /** At a shutdown, a host may give up its lease some storage writes before the record says why. */
    private static final Duration MAY_BE_SHUTDOWN = Duration.ofSeconds(20);

    private IncidentDrafts() {}

    static List<Draft> of(Moment now) {
        Map<Topic, Draft> drafts = new LinkedHashMap<>();
        for (Incident incident : now.cell().incidents()) {
            String id = incident.id();
            Topic failed = new Topic(FAILED, id, Severity.CRITICAL.word());
            Topic planned = new Topic(SHUT_DOWN, id, Severity.INFO.word());
            boolean wasPlanned = now.log().open(planned).isPresent();
            if (now.log().open(failed).isPresent() || !(incident.planned() || wasPlanned)) {
                drafts.put(failed, failure(failed, incident, now));
            } else if (wasPlanned
                    || !now.cell().isOnHold()
                    || now.cell().state(incident.host()) == HostState.SHUT_DOWN) {
                drafts.put(planned, shutdown(planned, incident, now));
            }
        }
        for (Notice told : now.log().open()) {
            if (!told.topic().incident().isEmpty() && !drafts.containsKey(told.topic())) {
                drafts.put(told.topic(), afterwards(told, now));
            }
        }

        return List.copyOf(drafts.values());
    }

    private static long sinceMs(Topic topic, Incident incident, Moment now) {
        return now.log()
                .open(topic)
                .map(told -> told.content().sinceMs())
                .orElse(now.wallMs() - Objects.requireNonNullElse(incident.agoMs(), 0L));
    }

    private static Draft shutdown(Topic topic, Incident incident, Moment now) {
        long sinceMs = sinceMs(topic, incident, now);
        String title = incident.host() + " was shut down";
        List<String> lines = List.of(
                title + when(incident, sinceMs, now) + ". This counts as planned work.",
                incident.vms().total() == 0
                        ? "It had no VMs."
                        : "It still had " + Phrases.count(incident.vms().total(), "VM") + ".");
        return new Draft(
                topic, new Content(Phase.BEGUN, sinceMs, List.of(incident.host()), List.of(), title, lines), HANDOVER);
    }

    private static String when(Incident incident, long sinceMs, Moment now) {
        return (incident.agoMs() == null ? " before " : " at ") + now.clock().apply(sinceMs);
    }

    private static Draft failure(Topic topic, Incident incident, Moment now) {
        String host = incident.host();
        Optional<Content> told = now.log().open(topic).map(Notice::content);
        List<String> ids = new ArrayList<>(told.map(Content::vms).orElse(List.of()));
        // Once a VM has been reported as running, its later troubles are not this incident's.
        if (told.filter(content -> content.phase() != Phase.BEGUN).isEmpty()) {
            ids.addAll(incident.vmIds());
        }
        List<VmCondition> vms = VmDrafts.among(ids, now.cell());
        List<VmCondition> down = vms.stream().filter(vm -> !VmDrafts.runs(vm)).toList();
        HostState state = now.cell().state(host);
        boolean isSettled = !Set.of(HostState.SUSPECTED, HostState.FENCING, HostState.LEASE_LOST, HostState.UNREACHABLE)
                        .contains(state)
                && down.stream().noneMatch(vm -> vm.state().awaitsRestart())
                // A guest's first write shows whether it can write. Its agent gives an idle one half a minute.
                && (!down.isEmpty() || Collections.disjoint(ids, now.cell().unwritten()));

        long sinceMs = sinceMs(topic, incident, now);
        List<String> lines = new ArrayList<>(List.of(Phrases.joined(
                incident.title() + when(incident, sinceMs, now) + ".",
                now.cell().host(host).map(HostCondition::text).orElse(""))));
        if (!isSettled && told.isEmpty()) {
            lines.add(affected(vms, incident));
            lines.add(Draft.nextStep(incident.nextStep()));
            String title = incident.title() + " with " + (vms.isEmpty() ? "no VMs" : Phrases.count(vms.size(), "VM"));
            return new Draft(
                    topic,
                    new Content(Phase.BEGUN, sinceMs, List.of(host), VmDrafts.ids(vms), title, lines),
                    mayBeShutdown(host, now.cell()) ? MAY_BE_SHUTDOWN : HANDOVER);
        }
        Long downMs = isSettled && incident.agoMs() != null ? incident.downMs() : null;
        lines.add(VmDrafts.running(vms, downMs == null ? " again" : " again after " + Phrases.roughly(downMs)));
        told.ifPresent(content -> lines.add(VmDrafts.givenUp(content.vms(), now.cell())));
        lines.addAll(VmDrafts.reasons(down));
        lines.add(Draft.nextStep(incident.nextStep()));
        int reported = told.map(content -> content.vms().size()).orElse(0);
        String title = incident.title() + ", " + outcome(vms, down, reported, isSettled);
        return new Draft(
                topic,
                new Content(
                        isSettled ? Phase.SETTLED : Phase.OVERDUE,
                        sinceMs,
                        List.of(host),
                        VmDrafts.ids(down),
                        title,
                        lines),
                !isSettled ? VmDrafts.OVERDUE : down.isEmpty() || told.isEmpty() ? HANDOVER : VmDrafts.STAYS_DOWN);
    }

    private static boolean mayBeShutdown(String host, CellReport cell) {
        return cell.state(host) != HostState.FENCED
                && cell.answering().contains(host)
                && cell.alerts().stream()
                        .noneMatch(alert -> AlertCode.LEASE_LOST.is(alert.code()) && host.equals(alert.host()));
    }

    private static String affected(List<VmCondition> vms, Incident incident) {
        Long inMs = incident.restartInMs();
        return Phrases.joined(
                vms.isEmpty()
                        ? "It had no VMs."
                        : "It ran "
                                + Phrases.some(
                                        vms.stream().map(VmCondition::name).toList()) + ".",
                inMs == null || vms.isEmpty() ? "" : "Restarts can begin in about " + Phrases.roughly(inMs) + ".",
                "The outcome follows in another message.");
    }

    private static String outcome(List<VmCondition> vms, List<VmCondition> down, int reported, boolean isSettled) {
        if (!down.isEmpty()) {
            return VmDrafts.areDown(down);
        }
        if (!isSettled) {
            return "fencing has not finished";
        }
        if (vms.isEmpty()) {
            return reported == 0 ? "no VM needs a restart" : VmDrafts.stayStopped(reported);
        }
        return VmDrafts.areRunning(vms.size()) + " again";
    }

    /** The status no longer has the incident. Its topic stays open until the host answers and its VMs run. */
    private static Draft afterwards(Notice told, Moment now) {
        Content before = told.content();
        String host = before.hosts().get(0);
        HostState state = now.cell().state(host);
        if (now.cell().hasIncident(host)) {
            return now.over(
                    told,
                    "an earlier outage of " + host + " is over",
                    List.of(now.ending(told), host + " came back, and is away again."),
                    VmDrafts.STAYS_DOWN);
        }
        if (state == HostState.UNREACHABLE || state == HostState.JOINING) {
            return new Draft(told.topic(), before, HANDOVER);
        }
        List<VmCondition> vms = VmDrafts.among(before.vms(), now.cell());
        List<VmCondition> down = vms.stream().filter(vm -> !VmDrafts.runs(vm)).toList();
        String title = host + (state == HostState.REMOVED ? " was removed from the cell" : " is back");
        List<String> lines = new ArrayList<>(List.of(
                title + ". It had been away since " + now.clock().apply(before.sinceMs()) + ".",
                VmDrafts.running(vms, ""),
                VmDrafts.givenUp(before.vms(), now.cell())));
        lines.addAll(VmDrafts.reasons(down));
        now.cell().host(host).ifPresent(condition -> lines.add(Draft.nextStep(condition.nextStep())));
        if (down.stream().allMatch(VmConditions::isLeftAlone)) {
            int stopped = before.vms().size() - vms.size() + down.size();
            return now.over(told, stopped == 0 ? title : title + ", " + VmDrafts.stayStopped(stopped), lines, HANDOVER);
        }
        return new Draft(
                told.topic(),
                new Content(
                        Phase.SETTLED,
                        before.sinceMs(),
                        before.hosts(),
                        VmDrafts.ids(down),
                        title + ", " + VmDrafts.areDown(down),
                        lines),
                VmDrafts.STAYS_DOWN);
    }
}
