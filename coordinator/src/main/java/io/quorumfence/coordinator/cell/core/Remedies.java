package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Message;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RefusalCode;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The catalogue's next steps, with the names of the host and the VM filled in. */
public final class Remedies {
    private static final Map<String, String> OF_REFUSALS =
            RefusalCode.all().stream().collect(Collectors.toUnmodifiableMap(Message::code, Message::remedy));
    private static final Pattern HOST = Pattern.compile("\\bHOST\\b");

    /** Outside a command, VM is a word. */
    private static final Pattern VM =
            Pattern.compile("(qf (?:vm [a-z]+|explain vm)|virsh (?:resume|domjobabort)) VM\\b");

    private Remedies() {}

    /** Empty for a code that is no refusal. */
    public static String ofRefusal(String code, HostId host, VmRef vm) {
        return filled(OF_REFUSALS.getOrDefault(code, ""), host, List.of(vm));
    }

    /** Empty for a code that this release does not know. */
    public static String ofAlert(String code, @Nullable HostId host, List<VmRef> vms) {
        return filled(AlertCode.of(code).map(Message::remedy).orElse(""), host, vms);
    }

    /** Operators paste the commands, so a name that a shell would interpret gives way to the UUID. */
    public static String filled(String remedy, @Nullable HostId host, List<VmRef> vms) {
        String text = host == null ? remedy : HOST.matcher(remedy).replaceAll(host.value());
        if (vms.size() != 1) {
            return text;
        }
        VmRef vm = vms.get(0);
        return VM.matcher(text).replaceAll("$1 " + (Phrases.isPlainWord(vm.name()) ? vm.name() : vm.vm()));
    }
}
