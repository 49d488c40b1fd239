package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.clock.KernelBoot;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Tells the agent and the doctor whether this host could pause its VMs in an outage (the action freeze), so that an
 * operator learns of an obstacle beforehand. Blocks while qf-freeze checks; any thread.
 */
public final class FreezeSupport {
    /** Begins the text for a host with freeze-or-stop that cannot freeze. */
    public static final String STOPS_INSTEAD = "in an outage, this host would stop its VMs instead of pausing them: ";

    private FreezeSupport() {}

    /** For a process other than the agent. Empty if the action is not configured, or would work. */
    public static Optional<String> refusal(AgentConfig config) throws IOException {
        if (!config.cell().freezes()) {
            return Optional.empty();
        }
        Optional<CellRecord> record = new RunDirectory(config.run()).record(new KernelBoot().bootId());
        return obstacle(config, Natives.directory(), record)
                .map(why -> config.cell().mustFreeze()
                        ? "selfFence.action: freeze is not possible on "
                                + config.cell().host() + ": " + why
                        : STOPS_INSTEAD + why);
    }

    public static Optional<String> obstacle(AgentConfig config, Path natives, Optional<CellRecord> record) {
        return config.vms().driver() == AgentConfig.Driver.PROCESS
                ? Optional.of("hosts with libvirt.driver: process share one machine")
                : program(config, natives).check(record.map(CellRecord::ignored).orElse(Set.of()));
    }

    public static FreezeProgram program(AgentConfig config, Path natives) {
        return new FreezeProgram(
                natives.resolve("qf-freeze"),
                config.run(),
                config.cell().watchdog(),
                config.ports().datagram());
    }
}
