package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.host.Program;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads a fence agent's metadata, to check its parameters and whether its "off" really cuts the power. An agent that
 * only cuts a fabric proves nothing. Blocks while a fence agent runs; any thread.
 */
final class FenceMetadata {
    private static final Pattern PARAMETER = Pattern.compile("<parameter\\s[^>]*\\bname=\"([^\"]{1,64})\"");
    /** An agent that cuts a fabric or revokes a reservation asks to be switched on again automatically. */
    private static final Pattern UNFENCING =
            Pattern.compile("<action\\s[^>]*\\b(?:automatic|required)\\s*=\\s*[\"'](?:1|true)[\"']");

    private final PowerSpec spec;
    private final Map<String, String> lastRead = new ConcurrentHashMap<>();

    FenceMetadata(PowerSpec spec) {
        this.spec = spec;
    }

    /** Reads the metadata anew and returns the names of the agent's parameters. */
    Set<String> parameters(String agent) {
        return PARAMETER
                .matcher(read(agent).orElse(""))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
    }

    /** By the metadata last read; never blocks. */
    boolean isKnownAsFabric(String agent) {
        return UNFENCING.matcher(lastRead.getOrDefault(agent, "")).find();
    }

    /** Whether the agent's "off" means that the host has no power. Reads the metadata if nobody has yet. */
    boolean switchesPower(String agent) {
        return (lastRead.containsKey(agent) || read(agent).isPresent()) && !isKnownAsFabric(agent);
    }

    /** Empty when the agent could not be run to its end. */
    private Optional<String> read(String agent) {
        Program program = Program.isolated(List.of(spec.agents().resolve(agent).toString()));
        try {
            String text = program.finish("action=metadata\n", spec.timeout()).out();
            lastRead.merge(agent, text, (before, now) -> now.isBlank() ? before : now);
            return Optional.of(text);
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
