package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.config.PowerDevice;
import io.quorumfence.model.HostId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cell's fence devices and their time limits, with which {@link PowerFencer} checks or cuts a host's power.
 *
 * @param program {@code qf-power}
 * @param agents directory of the fence agents
 * @param run where the locks lie: on tmpfs, so that they go with the kernel
 * @param levels by host: levels of devices; all devices of one level together take a host's power
 * @param timeout longest call in quiet times
 * @param every how often the devices are looked at in quiet times
 * @param offWindow how long an off may take before the watchdog's proof overtakes it; empty where there is none
 */
public record PowerSpec(
        Path program,
        Path agents,
        Path run,
        Map<HostId, List<List<PowerDevice>>> levels,
        Duration timeout,
        Duration every,
        Optional<Duration> offWindow) {

    public PowerSpec {
        levels = Map.copyOf(levels);
    }

    List<PowerDevice> devicesOf(HostId host) {
        return levels.getOrDefault(host, List.of()).stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Left by a check by hand that all the host's devices have answered, until the agent has seen it. */
    Path answeredOf(HostId host) {
        return run.resolve("answered-" + host);
    }

    /** Held by everything that could switch the host off. */
    Path lockOf(HostId host) {
        return run.resolve("power-" + host + ".lock");
    }

    /** Held by statuses, which nobody waits for. */
    Path lookOf(HostId host) {
        return run.resolve("look-" + host + ".lock");
    }
}
