package io.quorumfence.agent.daemon;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.diskwatch.DiskAgent;
import io.quorumfence.agent.diskwatch.DiskWatch;
import io.quorumfence.agent.diskwatch.core.DiskSettings;
import io.quorumfence.agent.diskwatch.core.DiskView;
import io.quorumfence.agent.fencing.AgentLoop;
import io.quorumfence.agent.fencing.core.DiskFacts;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.clock.RawClock;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.agent.vm.RecoveryAgent;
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
                        () -> new DiskView(
                                DiskFacts.of(loop.get().view(), loop.get().verdicts(), clock.nowNs()),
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
