package io.quorumfence.agent.daemon;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.diskwatch.DiskTrouble;
import io.quorumfence.agent.fencing.AgentLoop;
import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.hook.HookDisks;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.agent.vm.CorePermits;
import io.quorumfence.agent.vm.HealthSpec;
import io.quorumfence.agent.vm.RecoveryAgent;
import io.quorumfence.agent.vm.StoredCatalog;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.LibvirtHypervisor;
import io.quorumfence.agent.vm.host.ProcessHypervisor;
import io.quorumfence.agent.vm.host.image.HookEvictions;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.wire.MacKeys;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the agent's part of automatic recovery from its configuration. */
final class RecoveryWiring {
    private RecoveryWiring() {}

    static RecoveryAgent of(
            AgentConfig config,
            UUID bootId,
            TlsFiles tls,
            MacKeys keys,
            HostVms view,
            Consumer<Observation> inbox,
            ReplyRouter replies,
            Supplier<AgentLoop> loop) {
        CellConfig cell = config.cell();
        AgentConfig.Vms vms = config.vms();
        Path catalog = StoredCatalog.directory(config);
        CellOfView cells = new CellOfView();
        return new RecoveryAgent(
                new RecoveryAgent.Spec(
                        cell.host(),
                        bootId,
                        config.run(),
                        catalog,
                        PeerSettings.of(cell, config.ports().http(), tls),
                        changed -> vms.driver() == AgentConfig.Driver.PROCESS
                                ? new ProcessHypervisor(vms.program())
                                : new LibvirtHypervisor(
                                        view,
                                        () -> loop.get().view().hookEnforces(),
                                        changed,
                                        catalog.resolve("backup"),
                                        StoredCatalog.firmwareKeys(keys))),
                new CorePermits(cell.host(), inbox, () -> loop.get().view().known(), replies),
                () -> cells.of(loop.get().view()));
    }

    static HookDisks evicting(HookDisks disks, AgentConfig config, RecoveryAgent recovery, Supplier<AgentLoop> loop) {
        return new HookEvictions(
                disks,
                config.vms().uri(),
                vm -> recovery.isRestarting(vm)
                        ? Set.of()
                        : loop.get().view().fencedMembers().stream()
                                .flatMap(member -> member.addresses().values().stream())
                                .collect(Collectors.toSet()));
    }

    /** On a frozen host, as on one whose disks hang, a guest's silence says nothing about the guest. */
    static HealthSpec health(AgentConfig config, DiskTrouble disks, AgentLoop loop) {
        return new HealthSpec(
                config.health().command(),
                config.health().timeout(),
                vm -> disks.affects(vm) || loop.view().lease().isFrozen(),
                () -> disks.affectsHost() || loop.view().lease().isFrozen());
    }

    /** Each step of recovery asks, and the host's VMs seldom change between two. Belongs to recovery's thread. */
    private static final class CellOfView {
        private CoreView.@Nullable OwnVms vms;
        private Optional<Set<VmId>> present = Optional.empty();

        Scan.Cell of(CoreView view) {
            if (!view.vms().equals(vms)) {
                present = view.vms().present();
            }
            vms = view.vms();
            return new Scan.Cell(
                    view.known(),
                    view.suspects(),
                    view.hookEnforces(),
                    view.unstartedPermits(),
                    present,
                    view.isAnyArmed(),
                    view.cellSwitch().order().disabled(),
                    view.isFencingItself());
        }
    }
}
