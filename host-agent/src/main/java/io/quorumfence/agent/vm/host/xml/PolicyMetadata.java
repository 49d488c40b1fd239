package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.PolicyField;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
            } catch (IllegalArgumentException | InvalidMessage e) {
                warnings.accept("metadata attribute " + attribute.getLocalName() + " is ignored: "
                        + (e instanceof NumberFormatException ? "it must be a whole number" : e.getMessage()));
            }
        }
        return policy;
    }

    private static VmPolicy attribute(String name, String text) throws InvalidMessage {
        for (PolicyField field : PolicyField.ALL) {
            if (name.equals(field.name()) || name.equals(field.dashedName())) {
                return Messages.readRequest(Messages.tree(Map.of(field.name(), value(field, text))), VmPolicy.class);
            }
        }
        throw new IllegalArgumentException("known are "
                + Phrases.list(PolicyField.ALL.stream().map(PolicyField::name).toList()));
    }

    private static Object value(PolicyField field, String text) {
        if (field.type() == List.class) {
            return Arrays.stream(text.split("[,\\s]+", -1))
                    .filter(word -> !word.isEmpty())
                    .toList();
        }
        if (field.type() == Boolean.class) {
            return flag(text);
        }
        return field.type() == Integer.class ? Integer.valueOf(text) : text;
    }

    private static boolean flag(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "yes", "true", "on" -> true;
            case "no", "false", "off" -> false;
            default -> throw new IllegalArgumentException("it must be yes or no");
        };
    }
}
