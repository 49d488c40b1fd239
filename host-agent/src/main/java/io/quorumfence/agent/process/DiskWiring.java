package io.quorumfence.agent.process;

import io.quorumfence.agent.api.TlsFiles;
import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.config.Natives;
import io.quorumfence.agent.core.DiskFacts;
import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.host.HostVms;
import io.quorumfence.agent.probe.clock.RawClock;
import io.quorumfence.agent.recovery.RecoveryAgent;
import io.quorumfence.agent.shell.AgentLoop;
import io.quorumfence.agent.vmdisk.DiskAgent;
import io.quorumfence.agent.vmdisk.DiskWatch;
import io.quorumfence.agent.vmdisk.core.DiskSettings;
import io.quorumfence.agent.vmdisk.core.DiskSight;
import io.quorumfence.model.observation.Observation;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Builds the watch over the VMs' disks from the agent's configuration. */
final class DiskWiring {
    private final DiskAgent agent;
    private final boolean hasLibvirt;

    DiskWiring(
            AgentConfig config,
            TlsFiles tls,
            Consumer<Observation> inbox,
            Supplier<AgentLoop> loop,
            RecoveryAgent recovery,
            HostVms vms) {
        RawClock clock = new RawClock();
        hasLibvirt = config.vms().driver() == AgentConfig.Driver.LIBVIRT;
        agent = new DiskAgent(
                new DiskWatch.Spec(
                        new DiskSettings(
                                config.cell(),
                                config.selfFence().lostAfter(),
                                config.selfFence().resetsForHangs()),
                        config.vms().uri(),
                        Natives.directory().resolve("qf-lane"),
                        clock::nowNs,
                        () -> new DiskSight(
                                DiskFacts.of(loop.get().state(), clock.nowNs()),
                                recovery::mayRestartOn,
                                vm -> recovery.hasLeft(vm, config.cell().host()),
                                recovery.commitLimitMiB()),
                        recovery.hostDisks(),
                        vms,
                        recovery::hugeMiB),
                PeerSettings.of(config.cell(), config.ports().http(), tls),
                inbox);
    }

    DiskAgent agent() {
        return agent;
    }

    /** The demo's VMs are plain processes without disks. */
    void start() {
        if (hasLibvirt) {
            agent.start();
        }
    }
}
