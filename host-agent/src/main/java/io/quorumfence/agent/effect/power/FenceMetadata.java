package io.quorumfence.agent.effect.power;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What fence agents say of themselves when asked for their metadata. Blocks while one runs; any thread. */
final class FenceMetadata {
    private static final Pattern PARAMETER = Pattern.compile("<parameter\\s[^>]*\\bname=\"([^\"]{1,64})\"");
    /** An agent that cuts a fabric or revokes a reservation asks to be switched on again automatically. */
    private static final Pattern UNFENCING =
            Pattern.compile("<action\\s[^>]*\\b(?:automatic|required)\\s*=\\s*[\"'](?:1|true)[\"']");

    private static final int METADATA_MAX = 1 << 20;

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
        ProcessBuilder builder = new ProcessBuilder(spec.agents().resolve(agent).toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .directory(Path.of("/").toFile());
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        try {
            Process process = builder.start();
            CompletableFuture<Process> ended =
                    process.onExit().orTimeout(spec.timeout().toMillis(), TimeUnit.MILLISECONDS);
            CompletableFuture<Process> unused = ended.exceptionally(late -> killed(process));
            process.getOutputStream().write("action=metadata\n".getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readNBytes(METADATA_MAX), StandardCharsets.UTF_8);
            if (ended.isCompletedExceptionally()) {
                return Optional.empty();
            }
            lastRead.merge(agent, text, (before, now) -> now.isBlank() ? before : now);
            return Optional.of(text);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** With its children, for whoever holds its output holds up its reader. */
    private static Process killed(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        return process.destroyForcibly();
    }
}
