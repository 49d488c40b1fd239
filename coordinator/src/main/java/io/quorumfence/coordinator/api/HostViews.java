package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.gate.VerdictViews;
import io.quorumfence.coordinator.gate.core.LostVms;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Claim;
import io.quorumfence.coordinator.protocol.Host;
import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.Live;
import io.quorumfence.coordinator.protocol.Permit;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.status.CellChanges;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Hosts with their evidence: what each says of itself, who sees it, and what the record holds. Pure. */
final class HostViews {
    private static final long NS_PER_MS = 1_000_000;

    private HostViews() {}

    static Hosts.CellHosts cell(CellPicture picture, Optional<Planner> recovery) {
        CellView view = picture.view();
        CellStatus status = picture.status();
        return new Hosts.CellHosts(
                status.cell(),
                status.verdict(),
                picture.problems(),
                status.failover(),
                status.risks(),
                view.record().map(RecordMessage::version).orElse(null),
                view.hosts().stream().map(host -> summary(host, picture)).toList(),
                claims(view, claim -> true),
                permits(view, permit -> true),
                status,
                recovery.map(planner -> HostLoads.of(planner, view, host -> false))
                        .orElse(null));
    }

    static HostDetail host(HostId host, CellPicture picture) {
        CellView view = picture.view();
        LostVms lost = LostVms.of(host, view);
        return new HostDetail(
                summary(host, picture),
                picture.status().cell(),
                picture.status().failover(),
                incarnation(host, view).orElse(null),
                new HostDetail.LostVmList(lost.code(), lost.text(), texts(lost.vms())),
                view.recent(host).map(HostViews::own).orElse(null),
                claims(view, claim -> claim.suspect().equals(host)),
                permits(
                        view,
                        permit -> permit.destination().equals(host)
                                || permit.lastHost().equals(host)),
                picture.status().incidents().stream()
                        .filter(one -> one.host().equals(host.value()))
                        .findFirst()
                        .orElse(null),
                picture.vms().values().stream()
                        .filter(vm -> vm.host().equals(host.value()))
                        .toList());
    }

    /** The newest one in the record: the one that an operator would confirm dead. */
    private static Optional<HostDetail.Incarnation> incarnation(HostId host, CellView view) {
        return view.record()
                .flatMap(record -> record.host(host))
                .map(entry -> new HostDetail.Incarnation(
                        entry.counter(), Objects.toString(entry.bootId(), null), entry.gone()));
    }

    /** The released field {@code state}, which says "leaving" whatever else is the matter. */
    private static String state(HostAssessment host) {
        if (host.isLeaving() && host.state() != HostState.REMOVED) {
            return HostState.LEAVING.word();
        }
        return switch (host.state()) {
            case REMOVED, EXPECTED, LEAVING, SHUT_DOWN, SUSPECTED ->
                host.state().word();
            case FENCED -> "proven-gone";
            case FENCING -> "claimed";
            case CUT_OFF -> HostState.SUSPECTED.word();
            case UP, JOINING, AWAITING_RELEASE, LEASE_LOST, AGENT_AWAY, UNREACHABLE ->
                host.own()
                        .map(status -> status.phase().name().toLowerCase(Locale.ROOT))
                        .orElse("silent");
        };
    }

    private static Host summary(HostId host, CellPicture picture) {
        CellView view = picture.view();
        Optional<AgentStatus> own = view.recent(host);
        AgentReport latest = view.track(host).latest();
        return new Host(
                host.value(),
                state(view.assessment(host)),
                agent(latest),
                agentDetail(latest),
                latest == null ? null : (view.nowNs() - latest.endedNs()) / NS_PER_MS,
                own.map(status -> status.phase().name()).orElse(null),
                own.map(AgentStatus::counter).orElse(null),
                own.map(status -> status.lease().live()).orElse(null),
                own.map(status -> status.lease().remainingMs()).orElse(null),
                own.map(HostViews::renewedBy).orElse(null),
                own.map(HostViews::vms).orElse(null),
                own.map(status -> status.own().complete()).orElse(null),
                own.isPresent() ? Map.of() : lastVmNames(host, view),
                own.map(AgentStatus::cluster).map(HostViews::cluster).orElse(null),
                view.viewsOf(host).stream().map(seen -> sighting(seen, view)).toList(),
                Objects.requireNonNull(picture.hosts().get(host)),
                own.map(status -> status.version() == null ? "before 0.4" : status.version())
                        .orElse(null));
    }

    private static String agent(@Nullable AgentReport latest) {
        if (latest instanceof AgentReport.Answered) {
            return "answers";
        }
        return latest == null ? "untried" : latest instanceof AgentReport.Silent ? "silent" : "unreadable";
    }

    private static @Nullable String agentDetail(@Nullable AgentReport latest) {
        if (latest instanceof AgentReport.Silent silent) {
            return silent.why();
        }
        return latest instanceof AgentReport.Unreadable bad ? bad.why() : null;
    }

    /** Heartbeats carry only UUIDs, so the names of a silent host's VMs come from its last answer. */
    private static Map<String, String> lastVmNames(HostId host, CellView view) {
        Map<String, String> names = new TreeMap<>();
        view.state().lastKnown().forEach((vm, seen) -> {
            if (seen.host().equals(host)) {
                names.put(vm.toString(), seen.name());
            }
        });
        return names;
    }

    /** Null for an older agent, which does not report it. */
    private static Host.@Nullable Cluster cluster(StatusMessage.Cluster cluster) {
        return cluster.state().isEmpty()
                ? null
                : new Host.Cluster(cluster.state(), cluster.hosts(), texts(cluster.locksHeld()));
    }

    /** What renewed the lease last. */
    private static @Nullable String renewedBy(AgentStatus status) {
        Long storage = status.lease().storageRenewalAgeMs();
        Long network = status.lease().networkRenewalAgeMs();
        if (storage == null || network == null) {
            return storage != null ? "storage" : network != null ? "network" : null;
        }
        return storage <= network ? "storage" : "network";
    }

    private static Host.Sighting sighting(CellView.ObserverView observed, CellView view) {
        HostView seen = observed.view();
        long sinceMs = (view.nowNs() - observed.answer().endedNs()) / NS_PER_MS;
        Map<String, @Nullable Long> planes = new LinkedHashMap<>();
        seen.planes().forEach(plane -> planes.put(plane.plane(), plus(plane.ageMs(), sinceMs)));
        StatusMessage.Work work = seen.work();
        return new Host.Sighting(
                observed.observer().value(),
                seen.counter(),
                Objects.toString(seen.phase(), null),
                plus(seen.storageAgeMs(), sinceMs),
                plus(seen.networkAgeMs(), sinceMs),
                planes,
                seen.suspected(),
                seen.terms(),
                seen.timeRung(),
                seen.hasSsh(),
                texts(seen.vms().vms()),
                seen.vms().complete(),
                seen.lastRefusal().isEmpty() ? null : seen.lastRefusal(),
                work == null
                        ? null
                        : new Host.FencingWork(work.stage(), work.ssh(), texts(work.promises()), work.detail()));
    }

    private static @Nullable Long plus(@Nullable Long ageMs, long sinceMs) {
        return ageMs == null ? null : ageMs + sinceMs;
    }

    private static HostDetail.OwnReport own(AgentStatus status) {
        StatusMessage.Keeper keeper = status.keeper();
        return new HostDetail.OwnReport(
                status.bootId().toString(),
                status.terms(),
                new HostDetail.Keeper(keeper.alive(), keeper.watchdogOpen(), keeper.expiryInMs(), keeper.latched()),
                status.lease().storageRenewalAgeMs(),
                status.lease().networkRenewalAgeMs(),
                status.storages().stream()
                        .map(worker -> new HostDetail.Storage(
                                worker.id(),
                                worker.state(),
                                worker.lastOkAgeMs(),
                                worker.lastLatencyMs(),
                                worker.detail()))
                        .toList(),
                status.alerts().stream()
                        .map(alert -> new HostDetail.RaisedAlert(alert.code(), alert.text()))
                        .toList());
    }

    private static List<Host.ListedVm> vms(AgentStatus status) {
        return status.own().vms().stream()
                .map(vm -> new Host.ListedVm(vm.vm().toString(), vm.name(), vm.state()))
                .toList();
    }

    private static List<Claim> claims(CellView view, Predicate<RecordMessage.ClaimView> which) {
        return view.record().stream()
                .flatMap(record -> record.claims().stream())
                .filter(which)
                .map(claim -> new Claim(
                        claim.token().value(),
                        claim.suspect().value(),
                        claim.counter(),
                        Objects.toString(claim.claimer(), null),
                        claim.stage().name(),
                        claim.rung(),
                        claim.level(),
                        claim.evidenceText()))
                .toList();
    }

    private static List<Permit> permits(CellView view, Predicate<RecordMessage.PermitView> which) {
        return view.record().stream()
                .flatMap(record -> record.permits().stream())
                .filter(which)
                .map(VerdictViews::permit)
                .toList();
    }

    static List<String> texts(Collection<?> ids) {
        return ids.stream().map(Object::toString).toList();
    }

    /** A host for the live page, small enough to send every second for 64 hosts. */
    static Live.HostLease lease(HostId host, CellView view, CellChanges changes) {
        Optional<AgentStatus> own = view.answering(host);
        Optional<StatusMessage.Terms> terms = own.map(AgentStatus::terms);
        return new Live.HostLease(
                host.value(),
                state(view.assessment(host)),
                own.isPresent(),
                changes.isDown(host),
                incarnation(host, view).orElse(null),
                terms.map(StatusMessage.Terms::action).orElse(null),
                terms.map(StatusMessage.Terms::armed).orElse(false),
                terms.map(StatusMessage.Terms::selfMs).orElse(null),
                own.map(status -> status.lease().remainingMs()).orElse(null),
                own.stream()
                        .flatMap(CellChanges::ownAlerts)
                        .map(AgentStatus.Alert::code)
                        .toList());
    }
}
