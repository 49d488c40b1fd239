package io.quorumfence.agent.recovery.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which paths and network interfaces this host has, and its memory. Child processes look at the paths, one for each
 * mount: a hung mount must neither hold a thread of the agent in the kernel nor hide the disks on other mounts.
 */
public final class HostResources {
    static final String PATH = "path ";
    static final String INTERFACE = "interface ";

    private static final Logger LOG = LoggerFactory.getLogger(HostResources.class);
    private static final long HUNG_NS = TimeUnit.SECONDS.toNanos(30);
    private static final Pattern MEMINFO = Pattern.compile("(?m)^(\\w+): +(\\d+)");

    private final Executor threads;
    private final Map<Path, Long> busySinceNs = new ConcurrentHashMap<>();
    private final Map<Path, Set<String>> visible = new ConcurrentHashMap<>();
    private volatile Set<String> others = Set.of();

    /** Memory in MiB. Free huge pages count as available. */
    public record Memory(long totalMiB, long availableMiB) {}

    /** @param threads must give each task a thread */
    public HostResources(Executor threads) {
        this.threads = threads;
    }

    public static Memory memory() throws IOException {
        Map<String, Long> kiB = MEMINFO.matcher(Files.readString(Path.of("/proc/meminfo")))
                .results()
                .collect(Collectors.toMap(line -> line.group(1), line -> Long.valueOf(line.group(2))));
        long huge = kiB.getOrDefault("HugePages_Free", 0L) * kiB.getOrDefault("Hugepagesize", 0L);
        return new Memory(
                kiB.getOrDefault("MemTotal", 0L) / 1024, (kiB.getOrDefault("MemAvailable", 0L) + huge) / 1024);
    }

    /** Whether the latest probe found it. Does not block. */
    public boolean has(String need) {
        return others.contains(need) || visible.values().stream().anyMatch(paths -> paths.contains(need));
    }

    /** Begins to look for these needs. */
    public void probe(Set<String> needs, Set<String> ofHypervisor) throws IOException {
        try (Stream<Path> interfaces = Files.list(Path.of("/sys/class/net"))) {
            others = Stream.concat(ofHypervisor.stream(), interfaces.map(nic -> INTERFACE + nic.getFileName()))
                    .collect(Collectors.toSet());
        }
        Mounts mounts = Mounts.read();
        Map<Path, List<String>> byMount = needs.stream()
                .filter(need -> need.startsWith(PATH))
                .map(need -> need.substring(PATH.length()))
                .collect(Collectors.groupingBy(path -> mounts.of(path).point()));
        visible.keySet().retainAll(byMount.keySet());
        byMount.forEach((mount, paths) -> {
            Long sinceNs = busySinceNs.putIfAbsent(mount, System.nanoTime());
            if (sinceNs == null) {
                threads.execute(() -> look(mount, paths));
            } else if (System.nanoTime() - sinceNs > HUNG_NS) {
                visible.remove(mount);
            }
        });
    }

    private void look(Path mount, List<String> paths) {
        List<String> command = new ArrayList<>(List.of("stat", "-L", "--printf", PATH + "%n\\0", "--"));
        command.addAll(paths);
        try (InputStream out = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .getInputStream()) {
            visible.put(
                    mount, Set.copyOf(List.of(new String(out.readAllBytes(), StandardCharsets.UTF_8).split("\0", -1))));
        } catch (IOException e) {
            LOG.warn("cannot look for VM disks on {}: {}", mount, e.getMessage());
            visible.remove(mount);
        } finally {
            busySinceNs.remove(mount);
        }
    }
}
