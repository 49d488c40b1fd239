package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.protocol.SelfFencing;
import io.quorumfence.model.HostId;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.wire.api.RecordMessage;
import java.util.List;

/**
 * Computes how many more host failures the cell could recover from, for the status and its alerts. It decides no
 * fencing.
 *
 * <p>To fence a host, half of the counted hosts must promise to stop renewing its lease, so that no majority is left
 * that could renew it. A failed host stops counting once its incarnation is proven to have ended. Until then it counts
 * as a vote that never comes. A cell therefore survives more failures in turn than at once.
 *
 * @param fit hosts that can vote now
 * @param absent hosts that count and cannot vote
 * @param stuck the silent ones among them that the cell cannot take out of the count by itself
 * @param unprovable fit hosts whose failure the cell could not prove by itself
 * @param exposed those among them that may run VMs
 * @param mostLost how many hosts may fail before the stand-ins among the fit ones are of no use
 */
record Voters(int fit, int absent, List<HostId> stuck, int unprovable, List<HostId> exposed, int mostLost) {
    static Voters of(CellView view, RecordMessage record) {
        List<HostAssessment> members = record.members().stream()
                .map(view::assessment)
                .filter(HostAssessment::belongs)
                .toList();
        List<HostAssessment> counted =
                members.stream().filter(host -> !host.hasEnded()).toList();
        List<HostAssessment> agents =
                counted.stream().filter(HostAssessment::canVote).toList();
        List<HostAssessment> all = counted.stream()
                .filter(host -> host.canVote() || host.votesByStandIn())
                .toList();
        Voters byAgents = of(counted, agents, Integer.MAX_VALUE);
        if (all.size() == agents.size()) {
            return byAgents;
        }
        // A stand-in fences no host itself, and its lease needs a majority of the hosts that are not gone.
        int present = (int) members.stream()
                .filter(host -> record.host(host.host())
                        .filter(RecordMessage.RecordHost::gone)
                        .isEmpty())
                .count();
        int mostLost = Math.min(agents.size() - 1, all.size() - Quorum.majority(present));
        Voters byAll = of(counted, all, Math.max(0, mostLost));
        return byAll.survivesInTurn() >= byAgents.survivesInTurn() ? byAll : byAgents;
    }

    private static Voters of(List<HostAssessment> counted, List<HostAssessment> fit, int mostLost) {
        List<HostAssessment> unprovable = fit.stream()
                .filter(host -> host.selfFencing() != SelfFencing.READY && !hasPower(host))
                .toList();
        boolean canProve = !fit.isEmpty() && fit.size() >= Quorum.blocking(counted.size());
        List<HostId> stuck = counted.stream()
                .filter(HostAssessment::isSilent)
                .filter(host -> !canProve
                        || host.selfFencing() != SelfFencing.READY
                        || host.proof().isPresent())
                .map(HostAssessment::host)
                .toList();
        return new Voters(
                fit.size(),
                counted.size() - fit.size(),
                stuck,
                unprovable.size(),
                unprovable.stream()
                        .filter(host -> !isIdle(host))
                        .map(HostAssessment::host)
                        .toList(),
                mostLost);
    }

    /** The worst order loses the unprovable hosts first, because they keep counting. */
    int survivesInTurn() {
        int lost = 0;
        while (exposed.isEmpty()
                && lost < mostLost
                && fit - lost > 1
                && fit - lost - 1 >= Quorum.blocking(fit - lost + absent + Math.min(lost, unprovable))) {
            lost++;
        }
        return lost;
    }

    int survivesAtOnce() {
        return exposed.isEmpty() ? Math.min(spare(), mostLost) : 0;
    }

    List<HostId> blockers() {
        return spare() == 0 ? stuck : List.of();
    }

    String limit() {
        if (fit > 1 && !exposed.isEmpty()) {
            return exposed.get(0) + " could not be fenced after a power loss";
        }
        if (survivesInTurn() == mostLost) {
            return "a host without an agent votes only while another agent and most hosts run";
        }
        int left = survivesInTurn() == 0 ? Math.max(0, fit - 1) : fit;
        String votes = left + " of " + (fit + absent) + " hosts " + (left == fit ? "can" : "could then")
                + " vote, and fencing needs half of them";
        return unprovable == 0 || survivesInTurn() >= fit - 1
                ? votes
                : votes + "; a failed idle host counts until it is confirmed dead";
    }

    private int spare() {
        return fit == 0 ? 0 : Math.max(0, fit - Quorum.blocking(fit + absent));
    }

    /** Counted only beforehand: the device of a host that stays unproven has probably lost its power too. */
    private static boolean hasPower(HostAssessment host) {
        return host.views().stream().anyMatch(seen -> seen.view().hasPower());
    }

    private static boolean isIdle(HostAssessment host) {
        return host.views().stream()
                .map(seen -> seen.view().vms())
                .allMatch(list -> list.complete() && list.vms().isEmpty());
    }
}
