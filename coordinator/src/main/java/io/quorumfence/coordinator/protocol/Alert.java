package io.quorumfence.coordinator.protocol;

import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Severity;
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
        String code,
        Severity severity,
        String text,
        String nextStep,
        @Nullable String host,
        List<VmRef> vms,
        List<String> raisedBy) {
    /** With the severity of its code. */
    public Alert(
            String code, String text, String nextStep, @Nullable String host, List<VmRef> vms, List<String> raisedBy) {
        this(code, AlertCode.severity(code), text, nextStep, host, vms, raisedBy);
    }
    /** The text, led by the host unless the text names it. */
    public String line() {
        return host == null || List.of(text.split("[^\\w.-]+|\\.(?!\\w)")).contains(host) ? text : host + ": " + text;
    }

    public String lineWithCode() {
        return line() + " [" + code + "]";
    }
}
