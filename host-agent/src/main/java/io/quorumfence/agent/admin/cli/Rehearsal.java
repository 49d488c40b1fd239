package io.quorumfence.agent.admin.cli;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.journal.EventSentence;
import io.quorumfence.config.CellConfig;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.jar.JarFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Loads the classes that an agent's start needs and begins nothing. The JVM that runs it writes them to an archive
 * (quorumfence-classes.service), from which the next agent has them at once: after a crash its first beat has to come
 * within the lease.
 */
@Command(name = "rehearse", hidden = true, description = "loads what a start needs, for an archive of classes")
public final class Rehearsal implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description = "any valid agent.yaml")
    private Path config = Path.of("/etc/quorumfence/agent.yaml");

    @Override
    public Integer call() throws IOException, URISyntaxException, ClassNotFoundException {
        AgentConfigFile.explained(config, AgentProperties.none());
        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).close();
        EventLoops.shared();
        EventSentence.kinds();
        for (Class<?> one : List.of(Rehearsal.class, CellConfig.class)) {
            loadAll(Path.of(
                    one.getProtectionDomain().getCodeSource().getLocation().toURI()));
        }
        return 0;
    }

    /** All of ours but the commands, and with them what they are built on. */
    private static void loadAll(Path jar) throws IOException, ClassNotFoundException {
        try (JarFile open = new JarFile(jar.toFile())) {
            List<String> classes = open.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.endsWith(".class") && !name.contains("-info"))
                    .filter(name -> !name.contains("/agent/admin/")) // A running agent maps the whole archive.
                    .map(name ->
                            name.substring(0, name.length() - ".class".length()).replace('/', '.'))
                    .toList();
            for (String name : classes) {
                Class.forName(name, false, Rehearsal.class.getClassLoader());
            }
        }
    }
}
