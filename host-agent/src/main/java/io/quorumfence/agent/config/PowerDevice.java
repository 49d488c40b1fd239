package io.quorumfence.agent.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * One fence device of one host.
 *
 * @param agent name of a fence agent's program, without a directory
 * @param parameters as the agent's metadata names them; no secret among them
 * @param secretName the parameter that takes the secret
 * @param secretFile where the secret is read from at each call
 * @param secretCommand prints it; empty for none
 */
public record PowerDevice(
        String agent,
        Map<String, String> parameters,
        String secretName,
        Optional<Path> secretFile,
        List<String> secretCommand) {
    private static final Set<String> IPMILAN = Set.of(
            "fence_ipmilan", "fence_ipmilanplus", "fence_idrac", "fence_ilo3", "fence_ilo4", "fence_ilo5", "fence_imm");

    public PowerDevice {
        parameters = java.util.Collections.unmodifiableMap(new TreeMap<>(parameters));
        secretCommand = List.copyOf(secretCommand);
    }

    /** Fence agents read a dash in a name as an underscore. */
    public boolean has(String parameter) {
        return parameters.keySet().stream()
                .anyMatch(name -> name.replace('-', '_').equals(parameter));
    }

    /** Equal for the outlets of one unit. A device without an address shares it with no other. */
    public Object address() {
        String ip = parameters.getOrDefault("ip", parameters.get("ipaddr"));
        return ip == null ? this : List.of(ip, parameters.getOrDefault("ipport", ""));
    }

    /** Equal for the devices whose failed logins count against one account. */
    public Object account() {
        return List.of(address(), parameters.getOrDefault("username", parameters.getOrDefault("login", "")));
    }

    /** Whether the fence agent is fence_ipmilan under one of its names. */
    public boolean isIpmilan() {
        return IPMILAN.contains(agent);
    }

    public boolean hasSecret() {
        return secretFile.isPresent() || !secretCommand.isEmpty();
    }
}
