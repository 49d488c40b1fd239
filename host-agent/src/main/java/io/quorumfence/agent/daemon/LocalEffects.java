package io.quorumfence.agent.daemon;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.fencing.cluster.CellCluster;
import io.quorumfence.agent.fencing.cluster.ClusterReport;
import io.quorumfence.agent.fencing.cluster.ClusterSettings;
import io.quorumfence.agent.fencing.cluster.CourtesyLock;
import io.quorumfence.agent.fencing.inventory.VmWatch;
import io.quorumfence.agent.fencing.inventory.VmWatchSpec;
import io.quorumfence.agent.fencing.local.AgedClaimsFile;
import io.quorumfence.agent.fencing.local.CacheFollowers;
import io.quorumfence.agent.fencing.local.FreezeSupport;
import io.quorumfence.agent.fencing.local.KeeperPort;
import io.quorumfence.agent.fencing.local.SelfFenceEffects;
import io.quorumfence.agent.fencing.local.TmpfsState;
import io.quorumfence.agent.fencing.local.VmEnder;
import io.quorumfence.agent.fencing.local.VmFreezer;
import io.quorumfence.agent.fencing.local.VmStopper;
import io.quorumfence.agent.fencing.local.VmStopperSpec;
import io.quorumfence.agent.fencing.power.DeviceMemoryFile;
import io.quorumfence.agent.fencing.power.PowerFencer;
import io.quorumfence.agent.fencing.power.PowerSpec;
import io.quorumfence.agent.fencing.ssh.SshFenceSpec;
import io.quorumfence.agent.fencing.ssh.SshFencer;
import io.quorumfence.agent.host.clock.NanoClock;
import io.quorumfence.agent.peer.MemberTls;
import io.quorumfence.agent.storage.DiskReader;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.SshTarget;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Hands each of the fencing core's local commands, such as a stop of VMs, to the adapter that carries it out. */
public final class LocalEffects {
    private static final Duration FREEZE_CHECK = Duration.ofSeconds(10);

    private final AgentConfig config;
    private final Path natives;
    private final KeeperPort keeper;
    private final TmpfsState tmpfs;
    private final Consumer<Observation> inbox;
    private final SelfFenceEffects selfFence;
    private final AgedClaimsFile agedClaims;
    private final VmStopper stopper;
    private final VmFreezer freezer;
    private final VmEnder ender;
    private final CacheFollowers followers;
    private final DiskReader disks;
    private final CellCluster cluster;
    private final CourtesyLock lock;
    private final Optional<SshFencer> fencer;
    private final PowerFencer power;
    private final DeviceMemoryFile deviceMemory;
    private final CompletableFuture<VmWatch> watch = new CompletableFuture<>();

    LocalEffects(
            AgentConfig config,
            Path natives,
            Vertx vertx,
            NanoClock clock,
            KeeperPort keeper,
            TmpfsState tmpfs,
            SelfFenceEffects selfFence,
            Supplier<Optional<Incarnation>> incarnation,
            Consumer<Observation> inbox) {
        this.config = config;
        this.natives = natives;
        this.keeper = keeper;
        this.tmpfs = tmpfs;
        this.inbox = inbox;
        this.selfFence = selfFence;
        agedClaims = new AgedClaimsFile(config.journal());
        AgentConfig.Vms vms = config.vms();
        boolean libvirt = vms.driver() == AgentConfig.Driver.LIBVIRT;
        VmStopperSpec helper = new VmStopperSpec(
                natives.resolve("qf-fence-helper"),
                config.run(),
                libvirt ? vms.uri() : "",
                libvirt ? List.of() : List.of(vms.program()));
        ender = new VmEnder(helper, incarnation, inbox);
        followers = new CacheFollowers(helper);
        disks = new DiskReader(natives.resolve("qf-lane"), inbox);
        stopper = new VmStopper(helper, incarnation, clock, inbox);
        freezer = new VmFreezer(FreezeSupport.program(config, natives), inbox);
        fencer = config.ssh().keyFile().map(key -> new SshFencer(sshSpec(config, key), clock, inbox));
        power = new PowerFencer(powerSpec(config, natives), clock, inbox);
        deviceMemory = new DeviceMemoryFile(config.journal(), config.power().levels());
        cluster = new CellCluster(
                ClusterSettings.of(config.cell(), config.ports().cluster()),
                new MemberTls(
                        AgentProcess.tls(config.security()),
                        Set.copyOf(config.cell().hosts()),
                        vertx));
        lock = new CourtesyLock(cluster, vertx, inbox, clock::nowNs);
    }

    public static PowerSpec powerSpec(AgentConfig config, Path natives) {
        AgentConfig.Power power = config.power();
        return new PowerSpec(
                natives.resolve("qf-power"),
                power.agents(),
                config.run(),
                power.levels(),
                power.timeout(),
                power.check(),
                offWindow(config.cell()));
    }

    /** From when an off of a silent host may begin until it has to be over, if the peers' settings are this host's. */
    private static Optional<Duration> offWindow(CellConfig cell) {
        Duration left = Duration.ofNanos(TakeoverTime.ns(cell))
                .minusNanos(TakeoverTime.sparedNs(cell))
                .minus(cell.ladder().powerFlight());
        return cell.action().isEnforceable() && cell.watchdog().isCounted()
                ? Optional.of(left.isNegative() ? Duration.ZERO : left)
                : Optional.empty();
    }

    static SshFenceSpec sshSpec(AgentConfig config, Path key) {
        Map<HostId, SshTarget> targets = config.cell().members().stream()
                .filter(member -> member.ssh().isPresent()
                        && !member.host().equals(config.cell().host()))
                .collect(Collectors.toMap(Member::host, member -> member.ssh().orElseThrow()));
        return new SshFenceSpec(
                targets,
                key,
                config.ssh().connectTimeout(),
                config.ssh().commandTimeout(),
                config.journal().resolve("ssh-audit.log"));
    }

    /** Gives the core its first observations, and begins to list VMs; the first step may ask for that. */
    void watch() {
        freezer.reportEarlierFreeze();
        AgentConfig.Vms vms = config.vms();
        watch.complete(VmWatch.start(
                vms.driver() == AgentConfig.Driver.PROCESS
                        ? VmWatchSpec.process(vms.program(), vms.poll(), config.run())
                        : VmWatchSpec.libvirt(vms.uri(), vms.poll(), config.run()),
                inbox.andThen(followers::see)));
    }

    /** Starts what a restart can wait for, in the background. */
    void start(Supplier<Optional<CellRecord>> record) {
        if (config.cell().reaction().freezes()) {
            freezer.watch(() -> FreezeSupport.obstacle(config, natives, record.get()), FREEZE_CHECK);
        }
        agedClaims.load(inbox);
        deviceMemory.load(inbox);
        cluster.start();
        fencer.ifPresent(SshFencer::warmUp);
        power.start();
    }

    List<PowerFencer.Look> powerLooks() {
        return power.looks();
    }

    StatusMessage.Cluster clusterStatus() {
        return ClusterReport.of(config.cell().members(), cluster, lock);
    }

    /** Returns at once; each command is carried out on its adapter's own thread. */
    void execute(LocalCommand command) {
        if (selfFence.execute(command)) {
            return;
        }
        if (command instanceof LocalCommand.StoreLatch c) {
            if (keeper.storeLeaseExpiry(c)) {
                tmpfs.endGlass(); // once: what root says after that, he says of a latched host
            }
        } else if (command instanceof LocalCommand.StoreAgedClaims c) {
            agedClaims.store(c.claims());
        } else if (command instanceof LocalCommand.StoreCleared c) {
            tmpfs.storeCleared(c);
        } else if (command instanceof LocalCommand.StoreIncarnation c) {
            tmpfs.storeIncarnation(c);
        } else if (command instanceof LocalCommand.StoreSpent c) {
            tmpfs.storeSpent(c);
        } else if (command instanceof LocalCommand.StoreRecord c) {
            tmpfs.storeRecord(c);
        } else if (command instanceof LocalCommand.StorePromises c) {
            tmpfs.storePromises(c);
        } else if (command instanceof LocalCommand.StoreBarrier c) {
            tmpfs.storeBarrier(c);
        } else if (command instanceof LocalCommand.LiftBarrier c) {
            tmpfs.liftBarrier(c);
        } else if (command instanceof LocalCommand.DropBarrier c) {
            tmpfs.liftBarrier(new LocalCommand.LiftBarrier(c.vm()));
        } else if (command instanceof LocalCommand.ListVms c) {
            watch.thenAccept(vms -> vms.list(c));
        } else if (command instanceof LocalCommand.StopVms c) {
            stopper.stop(c);
        } else if (command instanceof LocalCommand.FreezeVms c) {
            freezer.freeze(c);
        } else if (command instanceof LocalCommand.ResumeVms) {
            freezer.resume();
        } else if (command instanceof LocalCommand.EndVms c) {
            ender.end(c);
        } else if (command instanceof LocalCommand.LookAtDisk c) {
            disks.look(c);
        } else if (command instanceof LocalCommand.TakeLock c) {
            lock.take(c);
        } else if (command instanceof LocalCommand.ReleaseLock c) {
            lock.release(c);
        } else if (command instanceof LocalCommand.RunPower c) {
            power.run(c);
        } else if (command instanceof LocalCommand.LookAtPower c) {
            power.look(c);
        } else if (command instanceof LocalCommand.EndPower c) {
            power.end(c);
        } else if (command instanceof LocalCommand.StoreDeviceMemory c) {
            deviceMemory.store(c.memory());
        } else if (command instanceof LocalCommand.ProbeSsh c) {
            fencer.ifPresent(ssh -> ssh.probe(c.host()));
        } else if (command instanceof LocalCommand.FenceBySsh c) {
            fencer.ifPresentOrElse(
                    ssh -> ssh.fence(c),
                    () -> inbox.accept(new EffectObservation.SshFinished(
                            c.work(), c.attempt(), SshVerdict.AMBIGUOUS, 0, "this host has no ssh.keyFile", Set.of())));
        }
    }
}
