package io.quorumfence.agent.recovery.host;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;

/** Reads the recovery policy in a domain's metadata. A bad attribute is reported, and the others still apply. */
final class PolicyMetadata {
    static final String NAMESPACE = "urn:quorumfence:recovery:1";

    private PolicyMetadata() {}

    static VmPolicy read(Element element, Consumer<String> warnings) {
        VmPolicy policy = VmPolicy.UNSET;
        NamedNodeMap attributes = element.getAttributes();
        for (int i = 0; i < attributes.getLength(); i++) {
            Node attribute = attributes.item(i);
            try {
                if (!attribute.getNodeName().startsWith("xmlns")) {
                    policy = attribute(
                                    attribute.getLocalName(),
                                    attribute.getNodeValue().strip())
                            .over(policy);
                }
            } catch (IllegalArgumentException e) {
                warnings.accept("metadata attribute " + attribute.getLocalName() + " is ignored: "
                        + (e instanceof NumberFormatException ? "it must be a whole number" : e.getMessage()));
            }
        }
        return policy;
    }

    private static VmPolicy attribute(String name, String value) {
        List<String> words = Arrays.stream(value.split("[,\\s]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
        return switch (name) {
            case "restart" -> new VmPolicy(flag(value), null, null, null, null);
            case "priority" -> new VmPolicy(null, Integer.valueOf(value), null, null, null);
            case "hosts" ->
                new VmPolicy(null, null, words.stream().map(HostId::new).toList(), null, null);
            case "apart" -> new VmPolicy(null, null, null, words, null);
            case "maxRestarts", "max-restarts" -> new VmPolicy(null, null, null, null, Integer.valueOf(value));
            case "acceptRisk", "accept-risk" -> new VmPolicy(null, null, null, null, null, flag(value));
            case "after" -> VmPolicy.ofGuest(words, null, null, null);
            case "afterTimeout", "after-timeout" -> VmPolicy.ofGuest(null, value, null, null);
            case "ready" -> VmPolicy.ofGuest(null, null, value, null);
            case "resetAfter", "reset-after" -> VmPolicy.ofGuest(null, null, null, value);
            default ->
                throw new IllegalArgumentException("known are restart, priority, hosts, apart, maxRestarts,"
                        + " acceptRisk, after, afterTimeout, ready and resetAfter");
        };
    }

    private static boolean flag(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "yes", "true", "on" -> true;
            case "no", "false", "off" -> false;
            default -> throw new IllegalArgumentException("it must be yes or no");
        };
    }
}
