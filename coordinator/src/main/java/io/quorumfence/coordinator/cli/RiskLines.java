package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lines of {@code qf status} about running VMs that would not come back. Pure. */
final class RiskLines {
    private static final int NAMED_MAX = 10;
    /** A reason has a part for each host. */
    private static final int REASON_MAX = 300;

    private RiskLines() {}

    /** An older coordinator sends none. */
    static List<String> of(@Nullable JsonObject risks) {
        List<String> lines = new ArrayList<>();
        if (risks == null) {
            return lines;
        }
        Screens.objects(risks, "vms").stream()
                .limit(NAMED_MAX)
                .forEach(vm -> lines.add(Screens.printable("at risk: VM " + vm.getString("name") + " on "
                        + vm.getString("host") + ": " + shortened(vm.getString("detail")))));
        int atRisk = risks.getInteger("atRisk");
        if (atRisk > lines.size()) {
            lines.add("at risk: " + (atRisk - lines.size()) + " more");
        }
        if (atRisk > 0) {
            lines.add("qf recovery shows all reasons in full; qf vm policy VM --accept-risk accepts one");
        }
        int accepted = risks.getInteger("accepted");
        if (accepted > 0) {
            lines.add("risk accepted for " + vms(accepted) + " that would not come back");
        }
        int older = risks.getInteger("byOlderAgents");
        if (older > 0) {
            lines.add("warning: older agents describe " + vms(older) + ": recovery compares files by name only, and"
                    + " copies no UEFI variables or TPM state; upgrade the agents");
        }
        return lines;
    }

    private static String shortened(String reason) {
        return reason.length() <= REASON_MAX ? reason : reason.substring(0, REASON_MAX) + "...";
    }

    private static String vms(int count) {
        return count + (count == 1 ? " VM" : " VMs");
    }
}
