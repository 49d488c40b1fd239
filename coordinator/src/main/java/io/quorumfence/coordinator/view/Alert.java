package io.quorumfence.coordinator.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that an operator should know, raised by an agent or by the coordinator.
 *
 * @param nextStep empty for a code that this release does not know
 * @param host the host that it concerns; null if it concerns the whole cell or only VMs
 * @param vms the VMs that it concerns
 * @param raisedBy the hosts whose agents raise it; empty if the coordinator does
 */
public record Alert(
        String code, String text, String nextStep, @Nullable String host, List<VmRef> vms, List<String> raisedBy) {
    /** The text, led by the host unless the text names it. */
    public String line() {
        return host == null || List.of(text.split("[^\\w.-]+|\\.(?!\\w)")).contains(host) ? text : host + ": " + text;
    }
}
