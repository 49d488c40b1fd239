package io.quorumfence.agent.effect.power;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.DeviceMemory;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.EffectObservation.DeviceMemoryLoaded;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.wire.Sha256;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps trust and distrust in fence devices on the local disk, one host a line. Each line has a digest of the settings
 * of that host's devices, and counts only while they are the same. Any thread; nothing blocks.
 */
public final class DeviceMemoryFile {
    static final String NAME = "fence-devices";

    private static final Logger LOG = LoggerFactory.getLogger(DeviceMemoryFile.class);
    private static final String TRUSTED = "trusted";
    private static final String DISTRUSTED = "distrusted";
    private static final long RETRY_S = 60;

    private final Path file;
    private final Map<HostId, List<List<PowerDevice>>> levels;
    private final ScheduledThreadPoolExecutor lane = Threads.timer(NAME);
    /** While the disk hangs or is full, only the newest memory waits, and one task for it. */
    private final AtomicReference<@Nullable DeviceMemory> unwritten = new AtomicReference<>();

    public DeviceMemoryFile(Path directory, Map<HostId, List<List<PowerDevice>>> levels) {
        file = directory.resolve(NAME);
        this.levels = Map.copyOf(levels);
    }

    /** Tells the core what the file holds, if there is one. Call it before the first check of a device. */
    public void load(Consumer<Observation> inbox) {
        if (levels.isEmpty()) {
            return;
        }
        lane.execute(() -> {
            try {
                Set<String> lines = SmallFile.text(file, StandardCharsets.ISO_8859_1)
                        .lines()
                        .map(String::strip)
                        .collect(Collectors.toSet());
                inbox.accept(new DeviceMemoryLoaded(new DeviceMemory(hosts(lines, TRUSTED), hosts(lines, DISTRUSTED))));
            } catch (NoSuchFileException e) {
                LOG.debug("no fence device has earned or lost trust yet");
            } catch (IOException e) {
                LOG.warn("cannot read {}: {}; all fence devices have to earn trust again", file, Causes.of(e));
            }
        });
    }

    private Set<HostId> hosts(Set<String> lines, String verdict) {
        return levels.keySet().stream()
                .filter(host -> lines.contains(line(host, verdict)))
                .collect(Collectors.toSet());
    }

    private String line(HostId host, String verdict) {
        String settings = levels.getOrDefault(host, List.of()).stream()
                .map(level -> level.stream()
                        .map(device -> device.agent() + device.parameters())
                        .toList())
                .toList()
                .toString();
        return host + " " + Sha256.hex(settings).substring(0, 16) + " " + verdict;
    }

    public void store(DeviceMemory memory) {
        if (unwritten.getAndSet(memory) == null) {
            lane.execute(this::flush);
        }
    }

    private void flush() {
        DeviceMemory memory = unwritten.get();
        if (memory == null) {
            return;
        }
        try {
            write(memory);
            if (!unwritten.compareAndSet(memory, null)) {
                lane.execute(this::flush);
            }
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}; trying again in a minute", file, Causes.of(e));
            lane.schedule(this::flush, RETRY_S, TimeUnit.SECONDS);
        }
    }

    private void write(DeviceMemory memory) throws IOException {
        Stream<String> lines = Stream.concat(
                memory.trusted().stream().map(host -> line(host, TRUSTED)),
                memory.distrusted().stream().map(host -> line(host, DISTRUSTED)));
        Files.createDirectories(file.toAbsolutePath().getParent());
        DurableFiles.replace(file, lines.map(line -> line + "\n").collect(Collectors.joining()));
    }
}
