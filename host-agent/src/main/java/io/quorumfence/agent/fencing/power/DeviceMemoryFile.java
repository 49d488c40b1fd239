package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.config.PowerDevice;
import io.quorumfence.agent.host.StateFile;
import io.quorumfence.model.DeviceMemory;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.EffectObservation.DeviceMemoryLoaded;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.wire.Sha256;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps trust and distrust in fence devices on the local disk, one host a line. Each line has a digest of the settings
 * of that host's devices, and counts only while they are the same. Any thread; nothing blocks.
 */
public final class DeviceMemoryFile {
    static final String NAME = "fence-devices";

    private static final String TRUSTED = "trusted";
    private static final String DISTRUSTED = "distrusted";

    private final StateFile file;
    private final Map<HostId, List<List<PowerDevice>>> levels;

    public DeviceMemoryFile(Path directory, Map<HostId, List<List<PowerDevice>>> levels) {
        file = new StateFile(directory.resolve(NAME));
        this.levels = Map.copyOf(levels);
    }

    /** Tells the core what the file holds, if there is one. Call it before the first check of a device. */
    public void load(Consumer<Observation> inbox) {
        if (levels.isEmpty()) {
            return;
        }
        file.load(
                text -> {
                    Set<String> lines = text.lines().map(String::strip).collect(Collectors.toSet());
                    inbox.accept(
                            new DeviceMemoryLoaded(new DeviceMemory(hosts(lines, TRUSTED), hosts(lines, DISTRUSTED))));
                },
                "all fence devices have to earn trust again");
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
        Stream<String> lines = Stream.concat(
                memory.trusted().stream().map(host -> line(host, TRUSTED)),
                memory.distrusted().stream().map(host -> line(host, DISTRUSTED)));
        file.store(lines.map(line -> line + "\n").collect(Collectors.joining()));
    }
}
