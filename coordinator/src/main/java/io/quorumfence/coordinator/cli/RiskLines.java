package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.RiskSummary;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.List;

/** The lines of {@code qf status} about running VMs that would not come back. Pure. */
final class RiskLines {
    private static final int NAMED_MAX = 10;

    private RiskLines() {}

    static List<String> atRisk(RiskSummary risks, boolean all, boolean hasRecovery) {
        List<String> lines = new ArrayList<>();
        risks.vms().stream()
                .limit(all ? risks.vms().size() : NAMED_MAX)
                .forEach(vm -> lines.add(vm.name() + " (on " + vm.host() + "): " + Phrases.ended(vm.detail())));
        if (risks.atRisk() > lines.size()) {
            lines.add("and " + (risks.atRisk() - lines.size()) + " more; "
                    + (hasRecovery ? "qf recovery" : "qf plan --lose HOST") + " lists them");
        }
        if (risks.atRisk() > 0) {
            lines.addAll(StatusScreen.next(risks.nextStep()));
        }
        return lines;
    }

    static List<String> notes(RiskSummary risks) {
        List<String> lines = new ArrayList<>();
        if (risks.accepted() > 0) {
            lines.add(
                    "The risk is accepted for " + Phrases.count(risks.accepted(), "VM") + " that would not come back.");
        }
        if (risks.byOlderAgents() > 0) {
            lines.add("Warning: older agents describe " + Phrases.count(risks.byOlderAgents(), "VM")
                    + ". Recovery compares their files by name only, and copies no UEFI variables or TPM state."
                    + " Upgrade the agents.");
        }
        return lines;
    }
}
