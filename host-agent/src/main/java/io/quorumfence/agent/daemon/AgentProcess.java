package io.quorumfence.agent.daemon;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.util.NetUtil;
import io.quorumfence.agent.alert.AlertLedger;
import io.quorumfence.agent.alert.AlertRegistry;
import io.quorumfence.agent.api.AgentApi;
import io.quorumfence.agent.api.ApiSettings;
import io.quorumfence.agent.api.ApiSources;
import io.quorumfence.agent.ceph.BlocklistGuard;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.disk.ImageLocks;
import io.quorumfence.agent.fencing.AgentLoop;
import io.quorumfence.agent.fencing.Effectors;
import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.local.KeeperPort;
import io.quorumfence.agent.fencing.local.KeeperSpec;
import io.quorumfence.agent.fencing.local.SelfFenceEffects;
import io.quorumfence.agent.fencing.local.SelfFenceFile;
import io.quorumfence.agent.fencing.local.StandInPort;
import io.quorumfence.agent.fencing.local.Syslog;
import io.quorumfence.agent.fencing.local.TmpfsState;
import io.quorumfence.agent.fencing.local.WatchdogMeasurement;
import io.quorumfence.agent.hook.HookPlace;
import io.quorumfence.agent.hook.HookServer;
import io.quorumfence.agent.hook.HookWatch;
import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.host.clock.KernelBoot;
import io.quorumfence.agent.host.clock.RawClock;
import io.quorumfence.agent.journal.JournalStart;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.peer.CertificateWatch;
import io.quorumfence.agent.peer.PeerCalls;
import io.quorumfence.agent.peer.PeerClient;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.agent.peer.datagram.PeerDatagrams;
import io.quorumfence.agent.peer.datagram.WireDatagrams;
import io.quorumfence.agent.storage.StorageWorkers;
import io.quorumfence.agent.storage.redundancy.RedundancyWatch;
import io.quorumfence.agent.telemetry.AgentMeters;
import io.quorumfence.agent.telemetry.HostPages;
import io.quorumfence.agent.telemetry.JournalLog;
import io.quorumfence.agent.telemetry.KnownVmNames;
import io.quorumfence.agent.telemetry.Latencies;
import io.quorumfence.agent.telemetry.ReasonLines;
import io.quorumfence.agent.telemetry.WithheldActions;
import io.quorumfence.agent.vm.RecoveryAgent;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.Version;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.WatchdogReported;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StandInCodec;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One agent: builds every adapter and starts them in the order in which a restart needs them. The workers come first,
 * for the first act after a crash is a beat; datagrams next; then HTTP, libvirt and ssh; Hazelcast last and in the
 * background.
 */
public final class AgentProcess {
    private static final Logger LOG = LoggerFactory.getLogger(AgentProcess.class);
    /** A fraction of the second after which the fence helper takes an agent for paused. */
    private static final long PULSE_MS = 200;

    private final WithheldActions withheld = new WithheldActions();
    private final KnownVmNames names = new KnownVmNames();
    private final AlertRegistry alerts = new AlertRegistry(names);
    private final ReplyRouter replies = new ReplyRouter(1);
    private final AgentConfig config;
    private final CellConfig cell;
    private final RawClock clock = new RawClock();
    private final Path natives = Natives.directory();
    private final Vertx vertx = EventLoops.shared();
    private final LeaseLoops lease = new LeaseLoops();
    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final String meaning;
    private final Optional<DeliverAlert> configAlert;
    private @Nullable AgentLoop loop;
    private @Nullable StorageWorkers storages;
    private @Nullable StandInPort standIn;
    private @Nullable RecordMessage shownRecord;
    private volatile boolean isShuttingDown;
    private volatile WatchdogReported told = WatchdogReported.NOTHING;

    /**
     * @param warnings what else should be known at the start
     * @param meaning which action is in force, and what it means for a failover
     */
    public AgentProcess(AgentConfig config, List<String> warnings, Optional<DeliverAlert> configAlert, String meaning) {
        this.configAlert = configAlert;
        this.meaning = meaning;
        warnings.forEach(LOG::warn);
        config.notices().forEach(LOG::warn);
        this.config = config;
        this.cell = config.cell();
    }

    public void start() throws IOException {
        KernelBoot boot = new KernelBoot();
        Latencies latencies = new Latencies(meters, cell, clock::nowNs);
        Consumer<Observation> inbox =
                latencies.behind(observation -> requireLoop().offer(observation));
        TmpfsState tmpfs = TmpfsState.open(config.run(), boot.bootId(), inbox);
        KeeperPort keeper = keeper(boot);
        SelfFenceFile memory = new SelfFenceFile(config.journal(), config.run(), inbox);
        MacKeys keys = Secrets.macKeys(config.security());
        StorageWorkers workers = workers(keys, inbox);
        TlsFiles tls = tls(config.security());
        PeerCalls calls = new PeerCalls(PeerSettings.of(cell, config.ports().http(), tls), inbox);
        LocalEffects local = effects(keeper, tmpfs, memory, inbox);
        AlertLedger ledger = new AlertLedger(this::standingAlerts, local::execute, clock::nowNs);
        Callers callers = callers(boot.bootId(), tls, keys, inbox, local, ledger);
        workers.exchangeMarks(callers.recovery()::marks, callers.recovery()::heard);
        PeerDatagrams datagrams = datagrams(keys, callers.recovery().takingReports(inbox));
        JournalLog journal = new JournalLog(
                config, boot.bootId(), new ReasonLines(new Syslog(Path.of("/dev/log")), names), withheld, names);
        lease.warmUp();
        StandInPort port = StandInPort.takeOver(config.run(), standInCodec(keys), clock);
        standIn = port;
        JournalStart start = Facts.read(cell, clock.nowNs(), boot, tmpfs, keeper.words(), memory);
        journal.started(start, start.facts().processStartNs());
        AgentLoop agent = new AgentLoop(
                lease.vertx(),
                clock::nowNs,
                journal,
                new AgentState(start.config(), start.facts()),
                new Effectors(
                        workers::execute,
                        latencies.before(command -> toPeers(command, datagrams, calls)),
                        command -> toHost(command, port, keeper, start.config(), local, ledger),
                        callers.guard().before(replies::deliver)),
                () -> crash(journal),
                port::notes);
        loop = agent;
        local.watch(); // the first step may ask for a list
        observe(keeper, agent, callers.api());
        watchHook(inbox);
        callers.guard().start(); // before the workers, so that it sees the join
        workers.start();
        lease.start(datagrams);
        startTimers(keeper, agent);
        vertx.deployVerticle(calls);
        vertx.deployVerticle(callers.api());
        local.start(() -> agent.view().known());
        callers.start();
        callers.recovery()
                .watchHealth(
                        RecoveryWiring.health(config, callers.disks().agent().trouble(), agent));
        callers.recovery().watchWriters(() -> agent.view().own().isShadow());
        CertificateWatch.start(config.security(), cell.host(), inbox);
        LastLines.after(() -> leave(port, agent, callers.recovery()));
        if (cell.reaction().standIn()) {
            port.watch(natives.resolve("qf-stand-in"), inbox);
        }
        startAlerts(ledger, journal);
        tellStart();
    }

    private PeerDatagrams datagrams(MacKeys keys, Consumer<Observation> inbox) {
        return new PeerDatagrams(
                cell, config.ports().datagram(), new WireDatagrams(keys, cell.cell()), inbox, meters, clock::nowNs);
    }

    private void leave(StandInPort port, AgentLoop agent, RecoveryAgent recovery) {
        port.stopsOnPurpose();
        OrderlyEnd.leave(config, agent, recovery, () -> isShuttingDown = true);
    }

    private void startAlerts(AlertLedger ledger, JournalLog journal) {
        alerts.register(journal::alerts);
        ledger.start();
    }

    /** The core's are those of its last check: after a pause, the clock alone would make every storage look silent. */
    private List<StatusMessage.Alert> standingAlerts() {
        return alerts.with(requireLoop().view().alerts());
    }

    private StandInCodec standInCodec(MacKeys keys) {
        return new StandInCodec(cell, keys, config.ports().datagram(), NetUtil::createByteArrayFromIpAddressString);
    }

    private static void toHost(
            LocalCommand command,
            StandInPort standIn,
            KeeperPort keeper,
            CellConfig held,
            LocalEffects local,
            AlertLedger ledger) {
        if (command instanceof LocalCommand.BriefStandIn handover) {
            standIn.handOver(handover);
        } else if (command instanceof LocalCommand.SetExpiry expiry) {
            standIn.setExpiry(keeper, expiry, held.deadlines().act().toNanos());
        } else if (command instanceof LocalCommand.AnnounceLease lease) {
            standIn.announce(lease);
        } else if (command instanceof LocalCommand.ListUnusedPermits unused) {
            standIn.listUnused(unused);
        } else if (command instanceof DeliverAlert) {
            ledger.wake();
        } else {
            local.execute(command);
        }
    }

    /** Everything that puts requests to the core, behind the blocklist's guard. */
    private record Callers(
            AgentApi api,
            HookServer hook,
            RecoveryAgent recovery,
            BlocklistGuard guard,
            DiskWiring disks,
            CellFileWatch cellFile,
            LargePacketWatch largePackets) {
        void start() {
            hook.start();
            recovery.start();
            disks.start();
            cellFile.start();
            largePackets.start();
        }
    }

    private Callers callers(
            UUID bootId,
            TlsFiles tls,
            MacKeys keys,
            Consumer<Observation> core,
            LocalEffects local,
            AlertLedger ledger) {
        BlocklistGuard guard =
                new BlocklistGuard(config, this::requireLoop, core, clock::nowNs, changed -> ledger.wake());
        Consumer<Observation> inbox = guard::request;
        HostVms vms = new HostVms(config.vms().uri());
        RecoveryAgent recovery = RecoveryWiring.of(config, bootId, tls, keys, vms, inbox, replies, this::requireLoop);
        HookServer hook = new HookServer(
                config.run(),
                config.hookFile(),
                cell.hook(),
                inbox,
                recovery::refusal,
                RecoveryWiring.evicting(guard.watching(recovery.disks()), config, recovery, this::requireLoop),
                () -> requireLoop().view().hookExtraNs(),
                replies,
                clock::nowNs);
        DiskWiring disks = new DiskWiring(config, tls, core, this::requireLoop, recovery, vms);
        alerts.registerRaised(() -> configAlert);
        alerts.registerRaised(guard::alert);
        alerts.register(recovery::alerts);
        alerts.register(disks.agent()::alerts);
        recovery.tellNames(names::learn);
        PeerSettings peers = PeerSettings.of(cell, config.ports().http(), tls);
        CellFileWatch cellFile = CellFileWatch.of(cell.host(), vertx, peers);
        alerts.register(cellFile::alerts);
        LargePacketWatch largePackets = LargePacketWatch.of(cell, vertx, peers);
        alerts.register(largePackets::alerts);
        ApiSources sources = cellFile.extend(disks.agent().extend(recovery.extend(apiSources(hook, local, ledger))))
                .with(LargePacketWatch.route())
                .with(relaySwitch(peers, core, recovery).route());
        return new Callers(
                new AgentApi(apiSettings(tls), sources, recovery.watching(inbox), this::latencyMs, replies),
                hook,
                recovery,
                guard,
                disks,
                cellFile,
                largePackets);
    }

    private SwitchRelay relaySwitch(PeerSettings peers, Consumer<Observation> core, RecoveryAgent recovery) {
        Duration limit = Duration.ofSeconds(3);
        PeerClient client = peers.client(vertx, limit);
        SwitchRelay relay = new SwitchRelay(
                peers.doors().keySet(),
                (peer, order) -> client.post(peer, CellSwitch.CALL.path(), order, limit),
                () -> requireLoop().view().cellSwitch().answer(recovery.isMovingVms()),
                order -> core.accept(new LocalObservation.SwitchHeard(order)));
        Periodic.every("cell-switch", SwitchRelay.PAUSE, () -> {
                    if (loop != null) {
                        relay.tick(clock.nowNs());
                    }
                })
                .runAfter(SwitchRelay.PAUSE);
        return relay;
    }

    private void observe(KeeperPort keeper, AgentLoop agent, AgentApi api) {
        agent.tellChanges(api::statusMayHaveChanged);
        AgentMeters.bind(meters, agent, cell.storageIds(), clock::nowNs);
        AgentMeters.bindWatchdog(meters, agent, keeper);
        lookAtKeeper(keeper, agent);
    }

    private void startTimers(KeeperPort keeper, AgentLoop agent) {
        agent.start(Math.max(10, cell.deadlines().beat().toMillis() / 20));
        lease.vertx().setPeriodic(cell.deadlines().beat().toMillis() / 2, id -> lookAtKeeper(keeper, agent));
        // Through both loops, so that the stand-in speaks if either stalls.
        lease.vertx().setPeriodic(PULSE_MS, id -> lease.afterDatagrams(() -> pulse(keeper, agent)));
    }

    private StorageWorkers workers(MacKeys keys, Consumer<Observation> inbox) {
        storages = new StorageWorkers(cell, keys, natives, config.run(), clock::nowNs, inbox, this::endInNewCell);
        return storages;
    }

    /** It would tell the new cell of versions and hosts of the old one, and witness by its record (decision 0195). */
    private void endInNewCell() {
        LOG.error("A new cell was initialised on the storages: reboot this host. Its agent exits when no "
                + "protected VM is left here, and the watchdog then resets the host if it was armed.");
        // Not as long as VMs live by its renewals: they may, by the hosts that are left of the old cell.
        vertx.setPeriodic(PULSE_MS, id -> {
            if (!requireLoop().view().hasToLose()) {
                Objects.requireNonNull(standIn, "taken over before the lanes start")
                        .dismiss();
                LastLines.halt(StartException.CONFIG);
            }
        });
    }

    private static void crash(JournalLog journal) {
        journal.close(); // what the step failed on is its last line
        LastLines.halt(LastLines.EXIT_BUG);
    }

    static TlsFiles tls(AgentConfig.Security security) {
        return new TlsFiles(security.tlsCa(), security.tlsCertificate(), security.tlsKey());
    }

    /** What a reload has to fit. */
    public Reload.Seen seen() {
        return new Reload.Seen(
                requireLoop().view().known(),
                Objects.requireNonNull(storages, "opened at the start").capacity());
    }

    private void tellStart() {
        LOG.info(
                "The agent of {} in cell {} has started: version {}, action {}, watchdog {}, {}, {}.",
                cell.host(),
                cell.cell(),
                Version.NUMBER,
                cell.wordOf(cell.action()),
                Phrases.words(cell.watchdog()),
                Phrases.count(cell.members().size(), "host"),
                Phrases.count(cell.storages().size(), "storage"));
        LOG.info("{}", meaning);
    }

    private LocalEffects effects(
            KeeperPort keeper, TmpfsState tmpfs, SelfFenceFile memory, Consumer<Observation> inbox) {
        return new LocalEffects(
                config,
                natives,
                vertx,
                clock,
                keeper,
                tmpfs,
                new SelfFenceEffects(config, memory, meters, names, clock::nowNs, inbox),
                () -> requireLoop().view().own().incarnation(),
                inbox);
    }

    private void lookAtKeeper(KeeperPort keeper, AgentLoop agent) {
        keeper.idleFor(agent.view());
        agent.offer(keeper.poll());
        WatchdogReported report = keeper.report();
        if (!report.equals(told)) {
            told = report;
            agent.offer(report);
        }
    }

    private static void pulse(KeeperPort keeper, AgentLoop agent) {
        long movedNs = agent.movedNs();
        keeper.pulse(movedNs, agent.awakeNs());
    }

    /** The last operation on the slowest storage. */
    private long latencyMs() {
        return requireLoop().view().storages().stream()
                .mapToLong(storage -> Math.round(storage.latencyNs() / 1e6))
                .reduce(0, Math::max);
    }

    private AgentLoop requireLoop() {
        return Objects.requireNonNull(loop, "the loop is built before anything observes");
    }

    private KeeperPort keeper(KernelBoot boot) throws IOException {
        KeeperPort keeper = KeeperPort.open(keeperSpec(), clock);
        keeper.askForLead(TakeoverTime.leadNs(cell));
        keeper.askToLower(TakeoverTime.freshNs(cell));
        keeper.allowFor(WatchdogMeasurement.read(WatchdogMeasurement.fileBeside(config.journal()), boot.bootId()));
        return keeper;
    }

    private KeeperSpec keeperSpec() {
        return new KeeperSpec(
                natives.resolve("qf-keeper"),
                config.run().resolve("keeper"),
                cell.watchdog(),
                config.watchdogPath().orElse(Path.of("/dev/null")),
                cell.deadlines().watchdog());
    }

    private ApiSettings apiSettings(TlsFiles tls) {
        List<String> addresses = cell.members().get(cell.indexOf(cell.host())).addresses().values().stream()
                .distinct()
                .toList();
        return new ApiSettings(
                cell.host(),
                java.util.Set.copyOf(cell.hosts()),
                addresses,
                config.ports().http(),
                tls);
    }

    private HookPlace hookPlace() {
        return HookPlace.ofHost(natives.resolve("qf-hook"), config.hookFile());
    }

    private void watchHook(Consumer<Observation> inbox) {
        if (cell.hook().mode() == HookMode.ENFORCE && config.vms().driver() == AgentConfig.Driver.LIBVIRT) {
            new HookWatch(hookPlace(), inbox).start();
        }
    }

    private ApiSources apiSources(HookServer hook, LocalEffects local, AlertLedger ledger) {
        HookPlace place = hookPlace();
        ImageLocks locks = new ImageLocks();
        locks.start();
        RedundancyWatch redundancy = RedundancyWatch.start(config);
        return new ApiSources(
                () -> new JsonObject().put("status", "up"),
                () -> {
                    // On a worker, which may wait for the loop.
                    AgentLoop.Status ofCore =
                            requireLoop().status(local.clusterStatus()).join();
                    StatusMessage status = ofCore.message();
                    List<StatusMessage.Alert> all = ledger.withAges(alerts.with(status.alerts()));
                    return status.ofProcess(locks.keptMs(), isShuttingDown, Version.NUMBER, redundancy.latest())
                            .with(status.vms(), ofCore.record().map(this::shown).orElse(null), all);
                },
                meters::scrape,
                Map.of(
                        "/v1/hook",
                        () -> HostPages.hook(place.look(), hook.answers(), clock.nowNs()),
                        "/v1/shadow",
                        withheld::page,
                        "/v1/power",
                        () -> HostPages.power(local.powerLooks(), clock.nowNs())));
    }

    /** The record is most of a status, and seldom changes between two. */
    private synchronized RecordMessage shown(CellRecord record) {
        if (shownRecord == null || shownRecord.version() != record.version()) {
            shownRecord = RecordMessage.of(record);
        }
        return shownRecord;
    }

    private static void toPeers(PeerCommand command, PeerDatagrams datagrams, PeerCalls calls) {
        if (command instanceof PeerCommand.SendAckRequest c) {
            datagrams.send(c);
        } else if (command instanceof PeerCommand.SendAck c) {
            datagrams.send(c);
        } else if (command instanceof PeerCommand.SendMessage c) {
            datagrams.send(c);
        } else if (command instanceof PeerCommand.AskOpinion c) {
            calls.ask(c);
        } else if (command instanceof PeerCommand.AskPromise c) {
            calls.ask(c);
        } else if (command instanceof PeerCommand.AskShell c) {
            calls.ask(c);
        } else if (command instanceof PeerCommand.ShowRecord c) {
            calls.show(c);
        } else if (command instanceof PeerCommand.AskStorage c) {
            calls.ask(c);
        }
    }
}
