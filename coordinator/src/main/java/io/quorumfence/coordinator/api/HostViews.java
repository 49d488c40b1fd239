package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.AgentReport;
import io.quorumfence.coordinator.core.AgentTrack;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.HostAssessment;
import io.quorumfence.coordinator.core.LostVms;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.coordinator.core.status.HostView;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.render.VerdictViews;
import io.quorumfence.coordinator.view.CellStatus;
import io.quorumfence.coordinator.view.Claim;
import io.quorumfence.coordinator.view.Host;
import io.quorumfence.coordinator.view.HostDetail;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.Hosts;
import io.quorumfence.coordinator.view.Permit;
import io.quorumfence.model.HostId;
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
                view.record().map(RecordView::version).orElse(null),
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
    static Optional<HostDetail.Incarnation> incarnation(HostId host, CellView view) {
        return view.record()
                .flatMap(record -> record.host(host))
                .map(entry -> new HostDetail.Incarnation(
                        entry.counter(), Objects.toString(entry.bootId(), null), entry.gone()));
    }

    /** The released field {@code state}, which says "leaving" whatever else is the matter. */
    static String state(HostAssessment host) {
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
        AgentReport latest =
                view.state().agents().getOrDefault(host, AgentTrack.UNTRIED).latest();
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
                view.sightsOf(host).stream().map(sight -> sighting(sight, view)).toList(),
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
    private static Host.@Nullable Cluster cluster(AgentStatus.Cluster cluster) {
        return cluster.state().equals("unknown")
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

    private static Host.Sighting sighting(CellView.Sight sight, CellView view) {
        HostView seen = sight.view();
        long sinceMs = (view.nowNs() - sight.answer().endedNs()) / NS_PER_MS;
        Map<String, @Nullable Long> planes = new LinkedHashMap<>();
        seen.planes().forEach(plane -> planes.put(plane.plane(), plus(plane.ageMs(), sinceMs)));
        HostView.Work work = seen.work();
        return new Host.Sighting(
                sight.observer().value(),
                seen.counter(),
                Objects.toString(seen.phase(), null),
                plus(seen.storageAgeMs(), sinceMs),
                plus(seen.networkAgeMs(), sinceMs),
                planes,
                seen.suspected(),
                terms(seen.terms()),
                new Host.TimeProof(
                        seen.timeRung().possible(),
                        seen.timeRung().reason(),
                        seen.timeRung().opensInMs()),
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

    private static Host.@Nullable Terms terms(@Nullable HostTerms terms) {
        return terms == null
                ? null
                : new Host.Terms(
                        terms.action(),
                        terms.selfMs(),
                        terms.actMs(),
                        terms.watchdogMs(),
                        terms.watchdog(),
                        terms.armed(),
                        terms.suspectMs());
    }

    private static HostDetail.OwnReport own(AgentStatus status) {
        AgentStatus.Keeper keeper = status.keeper();
        return new HostDetail.OwnReport(
                status.bootId().toString(),
                terms(status.terms()),
                new HostDetail.Keeper(keeper.alive(), keeper.watchdogOpen(), keeper.expiryInMs(), keeper.latched()),
                status.lease().storageRenewalAgeMs(),
                status.lease().networkRenewalAgeMs(),
                status.storages().stream()
                        .map(lane -> new HostDetail.Storage(
                                lane.id(), lane.state(), lane.lastOkAgeMs(), lane.lastLatencyMs(), lane.detail()))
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

    private static List<Claim> claims(CellView view, Predicate<RecordView.ClaimView> which) {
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
                        claim.evidence()))
                .toList();
    }

    private static List<Permit> permits(CellView view, Predicate<RecordView.PermitView> which) {
        return view.record().stream()
                .flatMap(record -> record.permits().stream())
                .filter(which)
                .map(VerdictViews::permit)
                .toList();
    }

    private static List<String> texts(Collection<?> ids) {
        return ids.stream().map(Object::toString).toList();
    }
}
