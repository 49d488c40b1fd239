package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.Failover;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmCounts;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The first sentences that an operator reads about a cell. */
final class Headlines {
    private static final long NS_PER_MS = 1_000_000;

    /** Writing the proof and the permit. */
    private static final int ROUNDS_TO_PERMIT = 10;

    private Headlines() {}

    /** @param restarts whether the coordinator restarts VMs itself */
    static Incident incident(
            IncidentTracker.Open failure, CellView view, Map<VmId, VmCondition> all, boolean restarts, long wallMs) {
        HostAssessment host = view.assessment(failure.host);
        List<VmCondition> vms =
                failure.vms.stream().map(all::get).filter(Objects::nonNull).toList();
        int moved = (int) vms.stream()
                .filter(vm -> vm.state().isPresent() && !vm.host().equals(failure.host.value()))
                .count();
        IncidentRecord record = failure.record;
        Long agoMs = failure.isDated ? Math.max(0, wallMs - record.lastSeenMs()) : null;
        Long restartInMs = restartInMs(host, view).orElse(null);
        VmCounts counts = VmCounts.of(vms);
        String ago = agoMs == null ? "" : " " + Phrases.roughly(agoMs) + " ago";
        long paused = vms.stream().filter(VmConditions::cameBackPaused).count();
        long unwritable = vms.stream().filter(VmCondition::cannotWrite).count();
        String ofVms = Phrases.joined(
                ofVms(vms, failure.host, moved, restarts, restartInMs),
                paused == 0 ? "" : Phrases.count(paused, "VM") + " came back paused.",
                unwritable == 0 ? "" : Phrases.count(unwritable, "VM") + " cannot write.");
        String headline = isHeld(host, view)
                ? host.host() + " fell silent" + ago + " and may still be running. "
                        + (counts.total() == 0 ? "" : "If it stays silent, ") + ofVms
                : Phrases.joined(ofHost(host, record, ago), ofVms);
        return new Incident(
                failure.host.value(),
                agoMs,
                headline,
                restartInMs,
                counts,
                moved,
                HostSentences.nextStep(host, record.cause(), view),
                failure.id,
                record.has(Kind.PLANNED) || !record.has(Kind.FAILED),
                failure.vms.stream().map(VmId::toString).sorted().toList(),
                record.downMs(vm -> true).orElse(null),
                record.title());
    }

    static boolean isHeld(HostAssessment host, CellView view) {
        return (host.state() == HostState.SUSPECTED || host.state() == HostState.UNREACHABLE)
                && view.hold().remainingMs(host.host()).isPresent();
    }

    /** Empty once the deadline has passed by long without a proof: something else holds the fencing up. */
    private static Optional<Long> restartInMs(HostAssessment host, CellView view) {
        if ((host.state() != HostState.SUSPECTED && host.state() != HostState.FENCING) || view.isDisabled()) {
            return Optional.empty();
        }
        return host.views().stream()
                .filter(seen -> seen.view().timeRung().possible())
                .flatMap(seen -> Stream.ofNullable(seen.view().timeRung().opensInMs())
                        .filter(ms -> ms > 0)
                        .map(ms ->
                                Math.max(0, ms - (view.nowNs() - seen.answer().endedNs()) / NS_PER_MS)))
                .max(Long::compare)
                .map(ms -> Math.max(ms, view.hold().remainingMs(host.host()).orElse(0L)))
                .map(ms -> ms + ROUNDS_TO_PERMIT * view.storageRound().ms());
    }

    private static String ofHost(HostAssessment host, IncidentRecord record, String ago) {
        String ended = record.verb() + ago;
        return host.host()
                + switch (host.state()) {
                    case SUSPECTED, FENCING, SHUT_DOWN, UNREACHABLE -> ended + ".";
                    case LEASE_LOST -> ended + (record.has(Kind.PLANNED) ? "." : " and is fencing itself.");
                    case FENCED -> ended + " and is fenced.";
                    case JOINING -> ended + " and is rejoining.";
                    default -> ended + " and is back.";
                };
    }

    private static String ofVms(
            List<VmCondition> all, HostId host, int moved, boolean restarts, @Nullable Long restartInMs) {
        int idle = (int) all.stream()
                .filter(vm -> vm.state() == VmState.PAUSED && vm.host().equals(host.value()))
                .count();
        VmCounts vms = VmCounts.of(all);
        int blocked = (int) all.stream()
                .filter(vm -> vm.state() == VmState.UNKNOWN && !vm.code().isEmpty())
                .count();
        String when = restartInMs == null ? " once it is fenced" : " in about " + Phrases.roughly(restartInMs);
        Clauses clauses = new Clauses()
                .add(moved, "moved", "moved")
                .add(vms.running() + vms.paused() + vms.migrating() - moved - idle, "runs there", "run there")
                .add(idle, "is still there", "are still there")
                .add(
                        vms.waiting(),
                        (restarts ? "restarts" : "can start elsewhere") + when,
                        (restarts ? "restart" : "can start elsewhere") + when)
                .add(vms.restarting(), "is restarting", "are restarting")
                .add(blocked, "will not be restarted", "will not be restarted")
                .add(vms.unknown() - blocked, "is in an unknown state", "are in an unknown state")
                .add(vms.down(), "is down", "are down");
        return vms.total() == 0 ? "No VM is affected." : clauses.sentence();
    }

    /** How many hosts and VMs work. */
    static String census(List<HostCondition> all, List<VmCondition> conditions) {
        VmCounts vms = VmCounts.of(conditions);
        int unwritable =
                (int) conditions.stream().filter(VmCondition::cannotWrite).count();
        List<HostCondition> hosts = all.stream()
                .filter(host -> host.state() != HostState.REMOVED && host.state() != HostState.EXPECTED)
                .toList();
        long up = hosts.stream().filter(host -> !host.state().isProblem()).count();
        String ofHosts = hosts.size() == 1 && up == 1
                ? "The host is up."
                : (up == hosts.size() ? "All " + up : up + " of " + hosts.size()) + " hosts "
                        + Phrases.agreeing(up, "is", "are") + " up.";
        Clauses clauses = new Clauses()
                .add(vms.running(), "is running", "are running")
                .add(unwritable, "cannot write", "cannot write")
                .add(vms.paused() - unwritable, "is paused", "are paused")
                .add(vms.migrating(), "is migrating", "are migrating")
                .add(vms.waiting() + vms.restarting(), "is restarting", "are restarting")
                .add(vms.unknown(), "is in an unknown state", "are in an unknown state")
                .add(vms.down(), "is down", "are down");
        return ofHosts + " " + (vms.total() == 0 ? "No host lists a running VM." : clauses.sentence());
    }

    /** @param onNetworkDisks how many VMs have a disk that no other host has tried to reach */
    static String outlook(Failover status, int onNetworkDisks) {
        Long heldMs = status.suspendedForMs();
        if (heldMs != null) {
            return "The hold ends in " + Phrases.roughly(heldMs)
                    + ". qf cell hold --release ends it sooner on the hosts that answer.";
        }
        int survives = status.survives();
        if (survives == 0) {
            return "The cell would not recover from another host failure by itself: " + status.limit() + ".";
        }
        Long expectedMs = status.expectedMs();
        Long shutdownMs = status.guestShutdownMs();
        return Phrases.joined(
                "The cell survives " + Phrases.count(survives, "more host failure")
                        + (survives == 1
                                ? ": " + status.limit()
                                : " in turn, or " + status.survivesAtOnce() + " at once")
                        + ".",
                onNetworkDisks == 0
                        ? ""
                        : "That assumes that every host reaches the network disks of "
                                + Phrases.count(onNetworkDisks, "VM") + ", which is not checked.",
                expectedMs == null ? "" : duration(expectedMs, status.imageLockMs()),
                shutdownMs == null
                        ? ""
                        : "That includes " + Phrases.roughly(shutdownMs)
                                + " in which graceful-reboot lets the guests shut down.");
    }

    private static String duration(long permitMs, @Nullable Long imageLockMs) {
        return "A failover takes about "
                + (imageLockMs == null
                        ? ""
                        : Phrases.roughly(imageLockMs) + " for VMs whose image locks NFS must free, and otherwise ")
                + Phrases.roughly(permitMs) + ".";
    }

    static Optional<String> ofCellShutdown(Planner planner, CellView view) {
        return planner.stops()
                .cellOrder(view.nowNs())
                .filter(order -> !order.cancelled())
                .map(order -> RecoveryRefusal.CELL_SHUTDOWN.sentence() + " The order came from " + order.by() + ".")
                .or(() -> Optional.of(RecoveryRefusal.CELL_OFF)
                        .filter(any -> planner.stops().isCellOff())
                        .map(why -> why.sentence() + " Until then no VM starts by itself. " + why.remedy()));
    }

    /** "14 VMs moved, 5 are down." */
    private static final class Clauses {
        private final List<String> parts = new ArrayList<>();

        Clauses add(int vms, String singular, String plural) {
            if (vms > 0) {
                parts.add((parts.isEmpty() ? Phrases.count(vms, "VM") : String.valueOf(vms)) + " "
                        + Phrases.agreeing(vms, singular, plural));
            }
            return this;
        }

        String sentence() {
            return String.join(", ", parts) + ".";
        }
    }
}
