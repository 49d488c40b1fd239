package io.quorumfence.agent.vm.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code ovs-vsctl show} for {@link Uplinks}, because the kernel shows all Open vSwitch bridges as one. */
final class OvsBridges {
    private static final Pattern LINE = Pattern.compile("(?m)^\\s*(Bridge|Interface|type:) \"?([^\"\\s]+)\"?\\s*$");

    /** For each bridge, the type of each of its interfaces. */
    private final Map<String, Map<String, String>> types = new TreeMap<>();

    private final Map<String, String> bridgeOf = new HashMap<>();

    OvsBridges(String shown) {
        String bridge = "";
        String device = "";
        for (Matcher line = LINE.matcher(shown); line.find(); ) {
            if (line.group(1).equals("Bridge")) {
                bridge = line.group(2);
                continue;
            }
            boolean isType = line.group(1).equals("type:");
            device = isType ? device : line.group(2);
            bridgeOf.put(device, bridge);
            types.computeIfAbsent(bridge, any -> new TreeMap<>()).put(device, isType ? line.group(2) : "system");
        }
    }

    Optional<String> bridgeOf(String device) {
        return Optional.ofNullable(bridgeOf.get(device));
    }

    /**
     * The kernel's devices in the bridge behind an internal port, which the bridge itself and its VLAN bridges are.
     * There are none if the bridge also has a way out that shows no carrier, such as a patch port or a tunnel.
     */
    Optional<List<String>> ports(String device) {
        return bridgeOf(device)
                .map(types::get)
                .filter(ports -> "internal".equals(ports.get(device)))
                .map(ports -> !Set.of("system", "internal").containsAll(ports.values())
                        ? List.of()
                        : ports.keySet().stream()
                                .filter(port -> "system".equals(ports.get(port)))
                                .toList());
    }
}
