package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.VmId;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * What the next host failure would cost the running VMs of a cell.
 *
 * @param survives as {@link Planner#survives}
 * @param atRisk the VMs that would not come back, or may not, by name
 * @param accepted how many more there are whose policy accepts that
 * @param byOlderAgents how many other VMs have an entry without a machine
 */
public record Risks(int survives, List<VmStatus> atRisk, int accepted, int byOlderAgents) {
    /** Of a cell without recovery. */
    public static final Risks NONE = new Risks(Integer.MAX_VALUE, List.of(), 0, 0);

    /** Of a cell whose cloud has not been read. */
    public static final Risks UNCHECKED = new Risks(0, List.of(), 0, 0);

    public Risks {
        atRisk = List.copyOf(atRisk);
    }

    public static Risks of(int survives, List<VmStatus> statuses) {
        return new Risks(
                survives,
                having(VmStatus.AT_RISK, statuses).stream()
                        .sorted(Comparator.comparing(VmStatus::name).thenComparing(VmStatus::vm))
                        .toList(),
                having(VmStatus.RISK_ACCEPTED, statuses).size(),
                having(VmStatus.OLDER_AGENT, statuses).size());
    }

    /** Names only these VMs as at risk. */
    public Risks ofVms(Predicate<VmId> which) {
        return new Risks(
                survives, atRisk.stream().filter(vm -> which.test(vm.vm())).toList(), accepted, byOlderAgents);
    }

    private static List<VmStatus> having(String code, List<VmStatus> statuses) {
        return statuses.stream().filter(vm -> vm.code().equals(code)).toList();
    }
}
