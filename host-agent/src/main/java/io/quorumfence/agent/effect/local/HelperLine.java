package io.quorumfence.agent.effect.local;

import io.quorumfence.model.VmId;
import java.util.Set;
import java.util.stream.Collectors;

/** The last words of the line that the fence helper is asked with. */
public final class HelperLine {
    private HelperLine() {}

    /** What the helper leaves alone. It refuses an empty list. */
    public static String spares(Set<VmId> vms) {
        return vms.isEmpty()
                ? ""
                : vms.stream().sorted().map(VmId::toString).collect(Collectors.joining(",", " keep=", ""));
    }
}
