package io.quorumfence.agent.daemon;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The configuration with which an agent last started in this boot. It is kept in the run directory, because only an
 * armed host needs it and a reboot disarms. Every method blocks.
 *
 * @param properties only the keys that the agent reads: CloudStack's file also holds passwords
 */
public record LastGoodConfig(String yaml, String properties) {

    /** Neither a path nor a valid YAML text contains it. */
    private static final String SEPARATOR = "\0";

    public static LastGoodConfig of(AgentConfigFile.Explained read) {
        return new LastGoodConfig(read.text(), read.properties().text());
    }

    /** The copy of this file, whatever the file holds now. */
    public static Optional<LastGoodConfig> find(Path file) throws IOException {
        return new RunDirectory(runOf(file))
                .config()
                .map(text -> text.split(SEPARATOR, 3))
                .filter(parts -> parts.length == 3 && parts[0].equals(name(file)))
                .map(parts -> new LastGoodConfig(parts[1], parts[2]));
    }

    /** Keeps this as the copy of the file. */
    public void keep(Path file, Path run) throws IOException {
        if (!runOf(file).equals(run)) {
            Files.writeString(pointer(file), run.toString());
        }
        if (!find(file).equals(Optional.of(this))) {
            new RunDirectory(run).keepConfig(String.join(SEPARATOR, name(file), yaml, properties));
        }
    }

    public AgentConfigFile.Explained parse() {
        return AgentConfigFile.parse(
                "last good agent.yaml",
                yaml,
                named -> properties.isEmpty()
                        ? AgentProperties.none()
                        : AgentProperties.of("last good agent.properties", properties));
    }

    /** A broken file cannot name its run directory, so one that is not the default is noted beside the file. */
    private static Path runOf(Path file) throws IOException {
        return Files.exists(pointer(file)) ? Path.of(SmallFile.text(pointer(file))) : AgentConfigFile.DEFAULT_RUN;
    }

    private static Path pointer(Path file) {
        return file.resolveSibling("." + file.getFileName() + ".run");
    }

    private static String name(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }

    /** Without the texts, which may hold a webhook's secret. */
    @Override
    public String toString() {
        return "LastGoodConfig";
    }
}
