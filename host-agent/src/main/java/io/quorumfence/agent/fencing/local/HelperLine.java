package io.quorumfence.agent.fencing.local;

import io.quorumfence.model.VmId;
import java.util.Set;
import java.util.stream.Collectors;

/** Formats the end of a request to qf-fence-helper, the program that kills VMs, which names the VMs to spare. */
public final class HelperLine {
    private HelperLine() {}

    /** The VMs that qf-fence-helper must leave alone. Empty if there are none, since it refuses an empty list. */
    public static String spares(Set<VmId> vms) {
        return vms.isEmpty()
                ? ""
                : vms.stream().sorted().map(VmId::toString).collect(Collectors.joining(",", " keep=", ""));
    }
}
