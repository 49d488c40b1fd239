package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the next host failures would cost, by the agents' latest reports. An estimate for operators: no verdict rests
 * on it. {@link #of} counts proofs and the storages that run on the hosts, and {@link #limitedTo(int)} adds whether the
 * surviving hosts can take the VMs.
 *
 * @param survives how many more hosts may fail one after the other, in the worst order, with their VMs still getting
 *     permits without an operator
 * @param survivesAtOnce the same for hosts that fail at the same moment
 * @param expectedMs from a power loss to ALLOW by the time proof; null while no agent answers
 * @param limit why {@code survives} is not higher
 * @param warnings one line for each silent host that blocks the next failover until an operator acts
 */
public record FailoverStatus(
        int survives,
        int survivesAtOnce,
        @Nullable Long expectedMs,
        long storageRoundMs,
        String limit,
        List<String> warnings) {
    /** Writing the proof and the permit, which cannot overlap the wait for the dead host's lease. */
    private static final int ROUNDS_AFTER_TAKEOVER = 10;

    public FailoverStatus {
        warnings = List.copyOf(warnings);
    }

    public static FailoverStatus of(CellView view) {
        long roundMs = view.storageRound().ms();
        Long expectedMs = view.hosts().stream()
                .flatMap(host -> takeoverMs(host, view).stream())
                .max(Long::compare)
                .map(ms -> ms + ROUNDS_AFTER_TAKEOVER * roundMs)
                .orElse(null);
        if (view.hold().remainingMs().isPresent()) {
            return new FailoverStatus(0, 0, expectedMs, roundMs, "failover is suspended by a hold", List.of());
        }
        boolean writable = view.hosts().stream()
                .flatMap(host -> view.recent(host).stream())
                .anyMatch(status -> view.readsStorage(status));
        if (view.record().isEmpty() || !writable) {
            return new FailoverStatus(
                    0, 0, expectedMs, roundMs, "no host reaches a majority of the storages", List.of());
        }
        if (view.isInShadowMode() || view.isDisabled()) {
            String why = view.isDisabled() ? "Quorumfence is disabled" : "shadow mode fences no host";
            return new FailoverStatus(0, 0, expectedMs, roundMs, why, List.of());
        }
        Voters voters = Voters.of(view, view.record().get());
        List<String> warnings = voters.blockers().stream()
                .map(host -> warning(host, view.record().get()))
                .toList();
        String limit = voters.survivesInTurn() == 0 ? longLease(view).orElseGet(voters::limit) : voters.limit();
        FailoverStatus byProofs = new FailoverStatus(
                voters.survivesInTurn(), voters.survivesAtOnce(), expectedMs, roundMs, limit, warnings);
        return StorageStatus.of(view)
                .limit()
                .map(storage -> byProofs.limitedTo(storage.hosts(), storage.why()))
                .orElse(byProofs);
    }

    /** Without a hold, only the lease of a lone host outlasts its ordinary terms. */
    private static Optional<String> longLease(CellView view) {
        return view.hosts().stream()
                .flatMap(host -> view.recent(host).stream())
                .filter(own -> own.terms() != null
                        && own.lease().remainingMs() > own.terms().selfMs())
                .findFirst()
                .map(own -> own.host() + " is alone. It keeps its VMs for "
                        + own.lease().remainingMs() / 1_000
                        + " s without its storages or agent, so a host that returns must wait that long to fence it");
    }

    /** @param placed how many hosts may fail with a place left for every VM */
    public FailoverStatus limitedTo(int placed) {
        return limitedTo(
                placed,
                "a VM would find no host after " + (placed == 0 ? "the next failure" : (placed + 1) + " failures"));
    }

    public FailoverStatus limitedTo(int hosts, String why) {
        return hosts >= survives
                ? this
                : new FailoverStatus(hosts, Math.min(hosts, survivesAtOnce), expectedMs, storageRoundMs, why, warnings);
    }

    /** How long a dead host's image locks would stay, if they would outlast the wait for the permit. */
    public Optional<Long> imageLockMs(CellView view) {
        return view.hosts().stream()
                .flatMap(host -> view.recent(host).stream())
                .flatMap(status -> Stream.ofNullable(status.own().imageLockMs()))
                .max(Long::compare)
                .filter(ms -> expectedMs != null && ms > expectedMs);
    }

    /** The longest time that a host gives its guests to shut down, which {@code expectedMs} includes. */
    public static Optional<Long> guestShutdownMs(CellView view) {
        return view.hosts().stream()
                .flatMap(host -> view.recent(host).map(AgentStatus::terms).stream())
                .filter(terms -> terms.action().equals(SelfFenceAction.GRACEFUL_REBOOT.word()))
                .map(StatusMessage.Terms::actMs)
                .max(Long::compare);
    }

    /** Observers report it for an armed host. For an unarmed one the margin is not published; half a lease is usual. */
    private static Optional<Long> takeoverMs(HostId host, CellView view) {
        return view.recent(host)
                .map(AgentStatus::terms)
                .map(terms -> view.viewsOf(host).stream()
                        .map(seen -> seen.view().timeRung().opensInMs())
                        .filter(Objects::nonNull)
                        .max(Long::compare)
                        .orElse(terms.selfMs() + terms.actMs() + 2 * terms.watchdogMs() + terms.selfMs() / 2));
    }

    /** SSH fencing proves a host's VMs stopped, but not that its agent will never vote again. */
    private static String warning(HostId host, RecordMessage record) {
        String command = record.provenOnNewestIncarnation(host).isPresent()
                ? "qf cell remove-host " + host + " --off --why TEXT"
                : "qf host confirm-dead " + host + " --why TEXT";
        return host
                + " is silent but still counts as a voter, so no further host could be fenced. Boot it, or make sure"
                + " that it is off and run " + command + ".";
    }
}
