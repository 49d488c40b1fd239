package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Finding.No;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.RecordHost;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a start if the VM runs, or may run, on a host other than the named last one. A host's own recent list
 * outweighs what its peers read in its beats of the same incarnation. The beats of a fenced host do not count.
 */
final class Elsewhere {
    private Elsewhere() {}

    /** Refuses when somebody has seen the VM on another host. */
    static Optional<Finding> seen(StartQuestion question, CellView view, RecordMessage record) {
        List<Evidence> evidence = new ArrayList<>();
        for (HostId host : others(question, view)) {
            evidence.addAll(sightings(question.vm(), host, view, record));
        }
        if (evidence.isEmpty()) {
            return Optional.empty();
        }
        Evidence first = evidence.get(0);
        String text = "VM " + question.vm() + " was seen on host " + first.host() + " by " + first.who()
                + ", not on the named last host " + question.lastHost();
        return Optional.of(new No(Reason.VM_SEEN_ELSEWHERE, text, evidence));
    }

    /** Refuses when the list of another host is not known to be complete. */
    static Optional<Finding> possible(StartQuestion question, CellView view, RecordMessage record) {
        List<Evidence> evidence = others(question, view).stream()
                .flatMap(host -> gap(host, view, record).stream())
                .toList();
        if (evidence.isEmpty()) {
            return Optional.empty();
        }
        Evidence first = evidence.get(0);
        String text = "host " + first.host() + " may have VM " + question.vm() + ": " + first.saw();
        return Optional.of(new No(Reason.SILENT_HOST_MAY_HAVE_IT, text, evidence));
    }

    private static List<HostId> others(StartQuestion question, CellView view) {
        return view.hosts().stream()
                .filter(host -> !host.equals(question.lastHost()))
                .toList();
    }

    private static List<Evidence> sightings(VmId vm, HostId host, CellView view, RecordMessage record) {
        Optional<AgentStatus> own = view.recent(host);
        List<Evidence> found = new ArrayList<>();
        own.flatMap(status -> status.own().find(vm)).ifPresent(vmThere -> found.add(listed(host, vmThere)));
        if (isProvenGone(host, view, record)) {
            return found;
        }
        long sinceCounter = own.isPresent() ? own.get().counter() + 1 : newestCounter(host, view, record);
        view.viewsOf(host).stream()
                .filter(seen -> seen.view().counter() >= sinceCounter
                        && seen.view().vms().names(vm))
                .forEach(seen -> found.add(beatNames(seen, host)));
        return found;
    }

    private static Evidence listed(HostId host, StatusMessage.Vm vm) {
        return Evidence.of(host.value(), host, "lists the VM itself: " + vm.state() + ", pid " + vm.pid());
    }

    private static Evidence beatNames(ObserverView seen, HostId host) {
        return new Evidence(
                seen.observer().value(),
                host,
                "its last heartbeat lists the VM",
                "storage",
                seen.view().storageAgeMs());
    }

    private static Optional<Evidence> gap(HostId host, CellView view, RecordMessage record) {
        Optional<AgentStatus> own = view.recent(host);
        if (own.isPresent()) {
            return own.get().own().complete()
                    ? Optional.empty()
                    : Optional.of(Evidence.of(host.value(), host, "its agent cannot list all its VMs now"));
        }
        if (isProvenGone(host, view, record)
                || record.isOut(host)
                || !record.members().contains(host)
                || record.expected().contains(host)) {
            return Optional.empty(); // a host that has not joined the cell has never had a permit
        }
        long newest = newestCounter(host, view, record);
        Optional<ObserverView> best = view.viewsOf(host).stream()
                .filter(seen -> newest > 0 && seen.view().counter() == newest)
                .min(Comparator.comparingLong(seen -> age(seen.view())));
        if (best.isEmpty()) {
            return Optional.of(Evidence.of(
                    Evidence.COORDINATOR,
                    host,
                    "its agent does not answer (" + view.silence(host) + ") and no peer has its current VM list"));
        }
        ObserverView seen = best.get();
        return seen.view().vms().complete()
                ? Optional.empty()
                : Optional.of(new Evidence(
                        seen.observer().value(),
                        host,
                        "its last heartbeat has an incomplete VM list",
                        "storage",
                        seen.view().storageAgeMs()));
    }

    private static long age(HostView view) {
        Long age = view.storageAgeMs();
        return age == null ? Long.MAX_VALUE : age;
    }

    /**
     * Gone means: proven on the newest incarnation of which anybody knows. A later incarnation that beats is not
     * covered.
     */
    private static boolean isProvenGone(HostId host, CellView view, RecordMessage record) {
        return record.provenOnNewestIncarnation(host)
                .filter(claim -> claim.counter() >= newestCounter(host, view, record))
                .isPresent();
    }

    private static long newestCounter(HostId host, CellView view, RecordMessage record) {
        long joined = record.host(host).map(RecordHost::counter).orElse(0L);
        long beating = view.viewsOf(host).stream()
                .mapToLong(seen -> seen.view().counter())
                .max()
                .orElse(0L);
        return Math.max(joined, beating);
    }
}
