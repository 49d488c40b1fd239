package io.quorumfence.agent.vm;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.api.ApiSources;
import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.hook.HookDisks;
import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.peer.PathProbe;
import io.quorumfence.agent.peer.PeerClient;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.vm.core.DiskGuard;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.shutdown.ShutdownBinding;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.core.step.HostRecovery;
import io.quorumfence.agent.vm.host.ForcedEnds;
import io.quorumfence.agent.vm.host.LibvirtGuests;
import io.quorumfence.agent.vm.host.OwnAddresses;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.image.StartCheck;
import io.quorumfence.agent.vm.host.image.StartImages;
import io.quorumfence.agent.vm.host.image.StatusFiles;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.migration.MigrationNetwork;
import io.quorumfence.agent.vm.migration.MigrationNotes;
import io.quorumfence.agent.vm.migration.VmMigrator;
import io.quorumfence.agent.vm.runner.PeerFeeds;
import io.quorumfence.agent.vm.runner.RecoveryRunner;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.agent.vm.runner.Sessions;
import io.quorumfence.agent.vm.runner.StandInFiles;
import io.quorumfence.agent.vm.survey.ImageChains;
import io.quorumfence.agent.vm.survey.ImageLooks;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects {@link HostRecovery} to the host and to the rest of the agent. Any thread. */
public final class RecoveryAgent {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryAgent.class);
    /** In the run directory. If the catalog is gone and this file is not, an operator has deleted the catalog. */
    private static final String KEPT = "catalog-kept";

    private final Spec spec;
    private final CorePermits permits;
    private final RecoveryRunner runner;
    private final List<AgentEndpoint<?, ?>> routes;
    private final Executor threads = Threads.queueing("recovery", Threads.ONE_PER_DISK);
    private final Executor calls = Threads.queueing("recovery-calls", 1);
    private final Hypervisor hypervisor;
    private final Optional<LibvirtGuests> guests;
    private final HostResources resources;
    private final ChangedVms changedVms;
    private final WriterWatch writers;
    private final VmMigrator migrator;
    private final Sessions sessions;

    /** Complete once this agent can call its peers, which precedes every migration. */
    private final CompletableFuture<PathProbe> paths = new CompletableFuture<>();

    private final CompletableFuture<PeerClient> client = new CompletableFuture<>();

    private volatile BiConsumer<VmId, String> names = (vm, name) -> {};

    /**
     * The host as recovery needs it.
     *
     * @param catalog directory on the local disk
     * @param hypervisor makes it, given what to call after each of its events
     */
    public record Spec(
            HostId self,
            UUID bootId,
            Path run,
            Path catalog,
            PeerSettings peers,
            Function<Runnable, Hypervisor> hypervisor) {}

    /** @param cell must not block */
    public RecoveryAgent(Spec spec, CorePermits permits, Supplier<Scan.Cell> cell) {
        this.spec = spec;
        this.permits = permits;
        HostRecovery recovery = new HostRecovery(
                new RecoveryCore(
                        spec.self(),
                        spec.bootId(),
                        List.copyOf(spec.peers().doors().keySet())),
                UUID.randomUUID().toString());
        routes = recovery.routes();
        runner = new RecoveryRunner(recovery, cell);
        hypervisor = spec.hypervisor().apply(runner::vmsChanged);
        guests = hypervisor.libvirt().map(LibvirtGuests::new);
        resources = new HostResources(threads, runner::vmsChanged);
        StatusFiles files = new StatusFiles(spec.self());
        changedVms = new ChangedVms(files, resources, spec.peers());
        writers = new WriterWatch(files, hypervisor, resources, runner, threads);
        migrator = new VmMigrator(
                hypervisor,
                MigrationNetwork.of(spec.peers(), paths::join),
                new MigrationNotes(spec.run()),
                peer -> addresses -> PeerAddresses.ask(client.join(), peer, addresses));
        migrator.serve(runner, threads);
        ForcedEnds forced = new ForcedEnds(spec.run(), List.of("timeout", "2", "systemctl", "is-system-running"));
        new HostWatch(
                        spec,
                        hypervisor,
                        forced,
                        resources,
                        new ImageChains(resources, threads, runner::vmsChanged),
                        threads)
                .serve(runner, threads, new RecoverySurvey(spec, hypervisor, guests, resources, threads));
        sessions = new Sessions(hypervisor, new OwnAddresses(spec.peers()));
        sessions.serve(runner, threads, forced);
        serveStarts();
        serveFiles();
        Threads.start("recovery-steps", runner);
    }

    private void serveStarts() {
        StartCheck checks = new StartCheck(resources);
        runner.serve(HostCommand.CheckStart.class, threads, check -> {
            StartCheck.Result found =
                    checks.run(hypervisor, check.parts(), check.leftovers(), check.known(), check.proof());
            return new HostCommand.Checked(found.sights(), found.overlay());
        });
        runner.run(HostCommand.LookAhead.class, threads, it -> checks.lookAhead(it.parts()));
        runner.serve(HostCommand.LookAtImages.class, threads, it -> ImageLooks.of(it.question(), resources));
        runner.serve(HostCommand.Redeem.class, threads, it -> permits.redeem(it.permit(), it.vm()));
        runner.run(HostCommand.EndPermit.class, RecoveryRunner.AT_ONCE, it -> permits.end(it.permit(), it.isIdle()));
        runner.serve(HostCommand.ReadImages.class, threads, it -> it.images().read());
        runner.serve(HostCommand.FindChangedVms.class, threads, it -> changedVms.gather(it.start(), it.peers()));
        runner.serve(HostCommand.ReadRivals.class, threads, it -> {
            Map<VmId, List<Part>> present = new HashMap<>();
            it.rivals().forEach(vm -> StartImages.ofRunning(vm).ifPresent(images -> present.put(vm.vm(), images)));
            return present;
        });
    }

    private void serveFiles() {
        Path stops = spec.run().resolve("stops.json");
        StandInFiles standIn = new StandInFiles(spec.run());
        runner.run(HostCommand.Watch.class, Threads.queueing("watch-list", 1), it -> standIn.write(it.vms()));
        runner.serve(
                HostCommand.FindCatalog.class,
                threads,
                it -> it.ofThisBoot() ? Files.exists(spec.run().resolve(KEPT)) : Files.isDirectory(spec.catalog()));
        runner.serve(HostCommand.Inherit.class, threads, any -> {
            enable();
            return new HostCommand.Inherited(
                    ReplicaFiles.load(stops, HostCommand.Stops.class).orElse(HostCommand.Stops.NONE),
                    migrator.inherit(),
                    migrator.inheritHandovers(),
                    standIn.reports());
        });
        runner.run(HostCommand.Stops.class, threads, it -> ReplicaFiles.write(stops, it));
        // In a directory of its own, because it is written while the catalog's files are.
        Path shutdown = spec.catalog().resolve("shutdown");
        Path binding = shutdown.resolve("binding");
        runner.serve(
                HostCommand.LoadBinding.class,
                threads,
                any -> ReplicaFiles.load(binding, ShutdownBinding.Memory.class));
        runner.run(HostCommand.SaveBinding.class, threads, it -> {
            DurableFiles.privateDirectory(shutdown);
            ReplicaFiles.write(binding, it.memory());
        });
        runner.serve(HostCommand.ListCatalog.class, threads, any -> ReplicaFiles.listCatalog(spec.catalog()));
        runner.serve(HostCommand.LoadCatalog.class, threads, it -> ReplicaFiles.loadCatalog(spec.catalog(), it));
        runner.run(HostCommand.SaveCatalog.class, threads, it -> ReplicaFiles.saveCatalog(spec.catalog(), it));
        runner.run(
                HostCommand.LearnNames.class,
                RecoveryRunner.AT_ONCE,
                it -> it.entries()
                        .forEach(entry ->
                                names.accept(entry.vm(), entry.profile().name())));
    }

    private void enable() {
        LOG.info("recovery keeps the cell's VM definitions in {}", spec.catalog());
        try {
            new ShutdownWatch(spec.run(), runner).start();
            Files.write(spec.run().resolve(KEPT), new byte[0]);
        } catch (IOException e) {
            LOG.warn("recovery cannot write to {}: {}", spec.run(), Causes.of(e));
        }
        connect();
    }

    private synchronized void connect() {
        if (paths.isDone()) {
            return;
        }
        Vertx vertx = EventLoops.shared();
        changedVms.connect(vertx);
        client.complete(spec.peers().client(vertx, PeerAddresses.CALL_LIMIT));
        paths.complete(new PathProbe(vertx, spec.peers()));
        new PeerFeeds(vertx, spec.peers(), threads).serve(runner);
    }

    /** Returns at once. */
    public void start() {
        runner.tell(new HostInput.Started());
    }

    /** Begins to watch the host's uplinks and guests, also where recovery is off. Returns at once. */
    public void watchHealth(HealthSpec what) {
        HealthWatch.start(runner, threads, guests, what);
    }

    /** Begins to pause second writers, also where recovery is off. Returns at once. */
    public void watchWriters(BooleanSupplier isShadow) {
        guests.ifPresent(libvirt -> threads.execute(() -> {
            connect();
            writers.start(libvirt, spec.run().resolve("writers"), isShadow);
        }));
    }

    /** Blocks until the peers know how this host's VMs have ended, for at most the limit. */
    public void awaitPublished(long limitMs) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        runner.tell(new HostInput.PublicationAsked(TimeUnit.MILLISECONDS.toNanos(limitMs), any -> done.countDown()));
        var unused = done.await(limitMs, TimeUnit.MILLISECONDS);
    }

    /** What this host's beats shall say about its catalog. Does not block. */
    public BeatMarks marks() {
        return runner.published().marks();
    }

    /** The revision of the order to shut the cell down that this host obeys. Does not block. */
    public Optional<Long> cellOrder() {
        return runner.published().cellOrder();
    }

    /** Takes what a host's beat says about its catalog. Does not block. */
    public void heard(HostId host, BeatMarks marks) {
        runner.heard(host, marks);
    }

    /** Refuses an outdated definition, and a start in a cell that is off. May block for seconds in a new agent. */
    public Optional<ReplyCommand> refusal(RequestObservation.StartAsked asked) {
        HostInput.Admission answer = runner.<HostInput.Admission>ask(
                        caller -> new HostInput.StartAsked(asked.vm(), asked.incoming(), caller))
                .join();
        if (answer.refusal().isPresent()) {
            return refusal(asked, answer.code(), answer.refusal().get());
        }
        try {
            hypervisor.installFirmware(asked.vm(), answer.firmware());
            return Optional.empty();
        } catch (IOException e) {
            String why = "its UEFI variables or TPM state cannot be put in place: " + e.getMessage();
            return refusal(asked, HostRefusal.FIRMWARE_STATE.code(), why);
        }
    }

    private static Optional<ReplyCommand> refusal(RequestObservation.StartAsked asked, String code, String why) {
        return Optional.of(new ReplyCommand.ReplyRefused(asked.reply(), code, why, false));
    }

    /** Refuses a start on another VM's disk, while this agent keeps the catalog. */
    public HookDisks disks() {
        return new HookDisks() {
            @Override
            public Optional<String> refusal(VmId vm, boolean incoming, HookDisks.Start start)
                    throws IOException, InterruptedException {
                HostInput.Images images = () -> {
                    StartImages found = StartImages.read(start, hypervisor, resources);
                    return new DiskGuard.Request(vm, found.name(), found.images(), incoming);
                };
                try {
                    return runner.<Optional<String>>ask(caller -> new HostInput.DisksAsked(vm, images, caller))
                            .get();
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
                }
            }

            @Override
            public void released(VmId vm) {
                runner.tell(new HostInput.DisksReleased(vm));
            }
        };
    }

    /** Whether recovery is starting the VM after a failure, and so evicts its old qemu itself. Does not block. */
    public boolean isRestarting(VmId vm) {
        return sessions.isRestarting(vm);
    }

    /** Whether recovery is starting or migrating a VM. Does not block. */
    public boolean isMovingVms() {
        return runner.isMovingVms();
    }

    /** What placement knows of this host's disks. */
    public Disks hostDisks() {
        return resources.disks();
    }

    /** Whether the catalog shows that the VM has since started on another host, or shall stay down. */
    public boolean hasLeft(VmId vm, HostId host) {
        return lookUp(catalog -> catalog.hasLeft(vm, host));
    }

    /** What each VM that should run needs in huge pages, by page size. */
    public Map<VmId, Map<Long, Long>> hugeMiB() {
        return lookUp(Catalog::wanted).stream().collect(Collectors.toMap(VmEntry::vm, HugePages::neededBy));
    }

    private <R> R lookUp(Function<Catalog, R> question) {
        return runner.<R>ask(caller -> new HostInput.Lookup<>(question, caller)).join();
    }

    /** The latest {@link RecoveryCalls.MemoryLimit}; unlimited until a coordinator has sent one. */
    public long commitLimitMiB() {
        return runner.published().commitLimitMiB();
    }

    /** Passes the API's requests on, and learns from them which VMs are about to start here. Does not block. */
    public Consumer<Observation> watching(Consumer<Observation> inbox) {
        return request -> {
            inbox.accept(request);
            if (request instanceof RequestObservation.GrantAsked asked) {
                runner.tell(new HostInput.PermitAsked(asked));
            }
        };
    }

    /** Takes the stand-ins' reports out of the datagrams, and passes the others on. Does not block. */
    public Consumer<Observation> takingReports(Consumer<Observation> inbox) {
        return datagram -> {
            if (datagram instanceof PeerObservation.MessageArrived arrived
                    && arrived.message() instanceof PeerMessage.Changes report) {
                runner.tell(new HostInput.ChangesReported(report.from(), report.words()));
            } else {
                inbox.accept(datagram);
            }
        };
    }

    /** Adds recovery's routes to the agent's API. */
    public ApiSources extend(ApiSources api) {
        List<ApiCall<?>> all = new ArrayList<>(
                List.of(changedVms.route(), PeerAddresses.route(new OwnAddresses(spec.peers()), threads)));
        routes.forEach(route -> all.add(new ApiCall<>(
                route, calls, request -> runner.ask(caller -> new HostInput.Called(route.path(), request, caller)))));
        return new ApiSources(api.health(), api.status(), api.scrape(), api.pages(), all);
    }

    /** The coordinators' alerts that this agent relays, and its own about guests and uplinks. */
    public List<StatusMessage.Alert> alerts() {
        return runner.published().alerts();
    }

    /** From now on, tells the name of each VM that enters the catalog or changes there. Must not block. */
    public void tellNames(BiConsumer<VmId, String> names) {
        this.names = names;
    }
}
