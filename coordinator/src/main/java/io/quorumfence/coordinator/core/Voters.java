package io.quorumfence.coordinator.core;

import io.quorumfence.coordinator.core.status.AgentPhase;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.core.status.RecordView.RecordHost;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Rung;
import io.quorumfence.quorum.Quorum;
import java.util.List;
import java.util.stream.Stream;

/**
 * The hosts that count when the cell fences its next host. Half of them must agree. A failed host stops counting once
 * its incarnation is proven to have ended; until then it counts as a vote that never comes.
 *
 * @param fit hosts that can vote now
 * @param absent hosts that count and cannot vote
 * @param stuck the silent ones among them that the cell cannot take out of the count by itself
 * @param unprovable fit hosts whose failure the cell could not prove by itself
 * @param exposed those among them that may run VMs
 */
record Voters(int fit, int absent, List<HostId> stuck, int unprovable, List<HostId> exposed) {
    static Voters of(CellView view, RecordView record) {
        List<HostId> counted =
                record.members().stream().filter(host -> counts(host, record)).toList();
        List<HostId> fit = counted.stream().filter(host -> isFit(host, view)).toList();
        List<HostId> unprovable = fit.stream()
                .filter(host -> !isProvable(host, view) && !hasPower(host, view))
                .toList();
        boolean canProve = !fit.isEmpty() && fit.size() >= Quorum.blocking(counted.size());
        List<HostId> stuck = counted.stream()
                .filter(host -> isSilent(host, view))
                .filter(host -> !canProve
                        || !isProvable(host, view)
                        || record.provenOnNewestLife(host).isPresent())
                .toList();
        return new Voters(
                fit.size(),
                counted.size() - fit.size(),
                stuck,
                unprovable.size(),
                unprovable.stream().filter(host -> !isIdle(host, view)).toList());
    }

    /** The worst order loses the unprovable hosts first, because they keep counting. */
    int survivesInTurn() {
        int lost = 0;
        while (exposed.isEmpty()
                && fit - lost > 1
                && fit - lost - 1 >= Quorum.blocking(fit - lost + absent + Math.min(lost, unprovable))) {
            lost++;
        }
        return lost;
    }

    int survivesAtOnce() {
        return exposed.isEmpty() ? spare() : 0;
    }

    List<HostId> blockers() {
        return spare() == 0 ? stuck : List.of();
    }

    String limit() {
        if (fit > 1 && !exposed.isEmpty()) {
            return "a power loss of host " + exposed.get(0) + " could not be proven";
        }
        String votes = fit + " of " + (fit + absent) + " counted hosts can vote, and a proof needs half of them";
        return unprovable == 0 || survivesInTurn() >= fit - 1
                ? votes
                : votes + "; a failed idle host counts until it is confirmed dead";
    }

    private int spare() {
        return fit == 0 ? 0 : Math.max(0, fit - Quorum.blocking(fit + absent));
    }

    /** Follows {@link io.quorumfence.record.EndedLives}. */
    private static boolean counts(HostId host, RecordView record) {
        boolean ended = record.provenOnNewestLife(host)
                .filter(claim -> host.equals(claim.claimer())
                        || Stream.of(Rung.TIME, Rung.PILL, Rung.OPERATOR)
                                .anyMatch(rung -> rung.code().equals(claim.rung())))
                .isPresent();
        return !ended
                && !record.isOut(host)
                && !record.expected().contains(host)
                && record.host(host).filter(RecordHost::gone).isEmpty();
    }

    /** A host that only the coordinator cannot reach still votes. */
    private static boolean isFit(HostId host, CellView view) {
        return view.recent(host)
                .map(AgentStatus::isFit)
                .orElseGet(() -> !isSilent(host, view)
                        && view.sightsOf(host).stream()
                                .anyMatch(sight -> sight.view().phase() == AgentPhase.JOINED));
    }

    private static boolean isSilent(HostId host, CellView view) {
        return view.answering(host).isEmpty()
                && view.sightsOf(host).stream().anyMatch(sight -> sight.view().suspected());
    }

    private static boolean isProvable(HostId host, CellView view) {
        return view.sightsOf(host).stream()
                .anyMatch(sight -> sight.view().timeRung().possible());
    }

    /** Counted only beforehand: the device of a host that stays unproven has probably lost its power too. */
    private static boolean hasPower(HostId host, CellView view) {
        return view.sightsOf(host).stream().anyMatch(sight -> sight.view().hasPower());
    }

    private static boolean isIdle(HostId host, CellView view) {
        return view.sightsOf(host).stream()
                .map(sight -> sight.view().vms())
                .allMatch(list -> list.complete() && list.vms().isEmpty());
    }
}
