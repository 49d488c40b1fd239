package io.quorumfence.coordinator.core.recovery;

import java.util.Comparator;
import java.util.List;

/**
 * What the next host failure would cost the running VMs of a cell.
 *
 * @param survives as {@link Planner#survives}
 * @param atRisk the VMs that would not come back, or may not, by name
 * @param accepted how many more there are whose policy accepts that
 * @param byOlderAgents how many other VMs have an entry without a machine
 */
public record Risks(int survives, List<VmOutlook> atRisk, int accepted, int byOlderAgents) {
    /** Of a cell without recovery. */
    public static final Risks NONE = new Risks(Integer.MAX_VALUE, List.of(), 0, 0);

    public Risks {
        atRisk = List.copyOf(atRisk);
    }

    public static Risks of(int survives, List<VmOutlook> outlooks) {
        return new Risks(
                survives,
                having(VmOutlook.AT_RISK, outlooks).stream()
                        .sorted(Comparator.comparing(VmOutlook::name).thenComparing(VmOutlook::vm))
                        .toList(),
                having(VmOutlook.RISK_ACCEPTED, outlooks).size(),
                having(VmOutlook.OLDER_AGENT, outlooks).size());
    }

    private static List<VmOutlook> having(String code, List<VmOutlook> outlooks) {
        return outlooks.stream().filter(vm -> vm.code().equals(code)).toList();
    }
}
