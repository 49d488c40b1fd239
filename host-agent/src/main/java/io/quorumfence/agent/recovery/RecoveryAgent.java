package io.quorumfence.agent.recovery;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.api.ApiSources;
import io.quorumfence.agent.effect.alert.AlertLedger;
import io.quorumfence.agent.effect.local.HookDisks;
import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.host.disk.Disks;
import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.core.VmLookup;
import io.quorumfence.agent.recovery.host.ForcedEnds;
import io.quorumfence.agent.recovery.host.HostResources;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.shell.LoopOptions;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles recovery on one host and serves its calls. Until a coordinator has polled it, it only raises alerts about
 * the host's health. From then on the catalog's directory exists, and the agent keeps the catalog current with or
 * without a coordinator.
 */
public final class RecoveryAgent {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryAgent.class);
    private static final long POLL_WAIT_MS = 1_000;
    private static final long LOAD_WAIT_MS = 3_000;
    private static final long SAVE_RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    /** In the run directory. If the catalog is gone and this file is not, an operator has deleted the catalog. */
    private static final String KEPT = "catalog-kept";

    private final Spec spec;
    private final CorePermits permits;
    private final Replica replica;
    private final Executor threads = Threads.queueing("recovery", Threads.ONE_PER_DISK);
    private final Executor calls = Threads.queueing("recovery-calls", 1);
    private final AtomicBoolean isEnabled = new AtomicBoolean();
    private final AtomicBoolean hasHeardMarks = new AtomicBoolean();
    private volatile long commitLimitMiB = Long.MAX_VALUE;
    private final CompletableFuture<Boolean> loaded = new CompletableFuture<>();
    private final CompletableFuture<Boolean> known = new CompletableFuture<>();
    private final CompletableFuture<Boolean> synced = new CompletableFuture<>();
    private final RecentAlerts alerts = new RecentAlerts();
    private final Supplier<Scan.Cell> cell;
    private final StartRunner starter;
    private final StopRunner stopper;
    private final StartGuard guard;
    private final HookDisks disks;
    private final ChangedVms changedVms;
    private final Disks hostDisks;
    private final HostSurvey survey;
    private final VmMigrator migrator;
    private final Optional<MigrationSurvey> estimates;
    private final HostWatch watch;
    private final CrashWatch crashes;
    private final RecentAlerts ownAlerts = new RecentAlerts();
    private final HealthWatch health;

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

    public RecoveryAgent(Spec spec, CorePermits permits, Consumer<LocalCommand> deliverAlert) {
        this(spec, permits, deliverAlert, () -> new Scan.Cell(permits.record(), Set.of(), false));
    }

    /** With a ledger of its own, which reports to {@code deliverAlert}. */
    public RecoveryAgent(
            Spec spec, CorePermits permits, Consumer<LocalCommand> deliverAlert, Supplier<Scan.Cell> cell) {
        this(spec, permits, cell);
        new AlertLedger(this::alerts, deliverAlert, System::nanoTime).start();
    }

    /** @param cell must not block */
    public RecoveryAgent(Spec spec, CorePermits permits, Supplier<Scan.Cell> cell) {
        this.spec = spec;
        this.permits = permits;
        this.cell = cell;
        replica = new Replica(new RecoveryCore(
                spec.self(), spec.bootId(), List.copyOf(spec.peers().doors().keySet())));
        Semaphore events = new Semaphore(0);
        Host host = new Host(
                spec.self(),
                spec.bootId(),
                replica,
                spec.hypervisor().apply(events::release),
                new HostResources(threads, events::release),
                new ForcedEnds(spec.run(), List.of("timeout", "2", "systemctl", "is-system-running")),
                permits,
                cell,
                threads);
        health = new HealthWatch(replica, threads, host.hypervisor().guests(), ownAlerts);
        starter = new StartRunner(host);
        stopper = new StopRunner(host, spec.run());
        guard = new StartGuard(host, known, synced);
        changedVms = new ChangedVms(host, spec.peers());
        disks = new DiskQuestions(host, changedVms, () -> known.join() || isEnabled.get(), synced);
        hostDisks = host.resources().disks();
        survey = new HostSurvey(host);
        watch = new HostWatch(host, survey, events);
        crashes = new CrashWatch(host);
        migrator = new VmMigrator(host, watch, MigrationNetwork.of(spec.peers()), spec.run());
        estimates = host.hypervisor().migrations().map(access -> new MigrationSurvey(host, access, spec.peers()));
    }

    /** Returns at once. */
    public void start() {
        known.completeOnTimeout(false, LOAD_WAIT_MS, TimeUnit.MILLISECONDS);
        threads.execute(() -> {
            if (Files.isDirectory(spec.catalog())) {
                enable();
            } else {
                known.complete(false);
            }
        });
    }

    /** Begins to watch the host's uplinks and guests, also where recovery is off. Returns at once. */
    public void watchHealth(HealthSpec what) {
        health.start(what);
    }

    /** Blocks until the peers know how this host's VMs have ended, for at most the limit. */
    public void awaitPublished(long limitMs) throws InterruptedException {
        if (isEnabled.get()) {
            watch.awaitPublished(limitMs);
        }
    }

    /** What this host's beats shall say about its catalog. Does not block. */
    public BeatMarks marks() {
        return replica.marks();
    }

    /** Takes what a host's beat says about its catalog. Does not block. */
    public void heard(HostId host, BeatMarks marks) {
        replica.heard(host, marks);
        if (!isEnabled.get() && !hasHeardMarks.getAndSet(true)) {
            // The cell keeps a catalog, and libvirt's autostart will not wait for a coordinator to say so.
            threads.execute(() -> {
                if (!Files.exists(spec.run().resolve(KEPT))) {
                    enable();
                }
            });
        }
    }

    /** Refuses a start from a definition that is out of date. May block for some seconds after the agent's start. */
    public Optional<ReplyCommand> refusal(RequestObservation.StartAsked asked) {
        return guard.refusal(asked);
    }

    /** Refuses a start on another VM's disk, while this agent keeps the catalog. */
    public HookDisks disks() {
        return disks;
    }

    /** What placement knows of this host's disks. */
    public Disks hostDisks() {
        return hostDisks;
    }

    /** False if recovery's catalog rules out a restart of the VM on that host; true without a catalog. */
    public boolean mayRestartOn(VmId vm, HostId host) {
        return replica.call(core -> core.catalog().entries().mayRestartOn(vm, host));
    }

    /** Whether the catalog shows that the VM has since started on another host, or shall stay down. */
    public boolean hasLeft(VmId vm, HostId host) {
        return replica.call(core -> core.catalog().entries().hasLeft(vm, host));
    }

    /** The latest {@link RecoveryCalls.MemoryLimit}; unlimited until a coordinator has sent one. */
    public long commitLimitMiB() {
        return commitLimitMiB;
    }

    /** Takes the core's replies to recovery and passes the others on. */
    public Consumer<ReplyCommand> before(Consumer<ReplyCommand> others) {
        return permits.before(others);
    }

    /** Passes the API's requests on, and learns from them which VMs are about to start here. Does not block. */
    public Consumer<Observation> watching(Consumer<Observation> inbox) {
        return request -> {
            inbox.accept(request);
            if (request instanceof RequestObservation.GrantAsked asked && RecoveryCalls.isDirect(asked.requestId())) {
                starter.permitAsked(asked);
            }
        };
    }

    /** Adds recovery's routes to the agent's API. */
    public ApiSources extend(ApiSources api) {
        return new ApiSources(api.health(), api.status(), api.scrape(), api.pages(), calls());
    }

    /** The coordinators' alerts that this agent relays, and its own about guests and uplinks. */
    public List<StatusMessage.Alert> alerts() {
        long nowNs = System.nanoTime();
        return Stream.concat(alerts.standing(nowNs).stream(), ownAlerts.standing(nowNs).stream())
                .toList();
    }

    /** From now on, tells the name of each VM that enters the catalog or changes there. Must not block. */
    public void tellNames(BiConsumer<VmId, String> names) {
        replica.tellNames(names);
    }

    /** Only members get definitions, and no call accepts one: agents fetch them from each other. */
    private List<ApiCall<?>> calls() {
        return List.of(
                new ApiCall<>(RecoveryCalls.POLL, false, RecoveryCalls.Poll.class, calls, this::poll),
                immediate(RecoveryCalls.START, false, RecoveryCalls.Start.class, starter::start),
                immediate(RecoveryCalls.MIGRATE, false, RecoveryCalls.Migrate.class, migrator::migrate),
                immediate(StopCalls.STOP, false, StopCalls.Stop.class, stopper::stop),
                immediate(StopCalls.CELL, false, StopCalls.CellOrder.class, stopper::shutDownCell),
                immediate(RecoveryCalls.RESET, false, RecoveryCalls.Run.class, health::reset),
                immediate(RecoveryCalls.EDIT, false, RecoveryCalls.Edit.class, this::edit),
                immediate(RecoveryCalls.MEMORY, false, RecoveryCalls.MemoryLimit.class, this::limit),
                immediate(RecoveryCalls.PROCEED, false, RecoveryCalls.Shutdown.class, reported -> proceed()),
                immediate(RecoveryCalls.RAISE, false, RecoveryCalls.Alerts.class, this::raise),
                immediate(InventoryCalls.INQUIRE, false, InventoryCalls.Inquiry.class, this::inquire),
                immediate(
                        InventoryCalls.DISCARD,
                        false,
                        RecoveryCalls.Run.class,
                        run -> replica.call(core -> core.inquiries().discard(run))),
                immediate(VmLookup.DEFINED, true, VmLookup.Defined.class, this::defined),
                changedVms.route(),
                immediate(
                        VmLookup.PATH,
                        true,
                        VmLookup.Request.class,
                        request -> replica.call(core -> VmLookup.of(request, core, cell.get()))),
                new ApiCall<>(
                        PeerFeed.CHANGES,
                        true,
                        Cursor.class,
                        calls,
                        cursor -> replica.changed(cursor, PeerFeed.WAIT_MS)
                                .thenApplyAsync(news -> replica.since(cursor), calls)),
                immediate(
                        PeerFeed.DEFINITIONS,
                        true,
                        Bundle.Request.class,
                        request -> replica.call(core -> core.catalog().bundle(request.vms(), null))));
    }

    private <T extends Record> ApiCall<T> immediate(
            String path, boolean membersOnly, Class<T> type, Function<T, Record> answer) {
        return new ApiCall<>(
                path, membersOnly, type, calls, request -> CompletableFuture.completedFuture(answer.apply(request)));
    }

    private CompletableFuture<Record> poll(RecoveryCalls.Poll poll) {
        enable();
        alerts.reported(ofCell(poll.alerts()), System.nanoTime());
        return loaded.thenCompose(done -> replica.changed(poll.cursor(), POLL_WAIT_MS))
                .thenApplyAsync(
                        news -> new RecoveryCalls.Report(
                                replica.since(poll.cursor()),
                                survey.capacity(watch.trouble()),
                                Capability.announced(),
                                replica.call(core -> core.cellShutdown().progress(System.nanoTime()))),
                        calls);
    }

    /** Kept apart from the polled alerts, which may have the same code. */
    private Receipt raise(RecoveryCalls.Alerts raised) {
        ownAlerts.reported(ofCell(raised.alerts()), System.nanoTime());
        return Receipt.ACCEPTED;
    }

    private static List<ActiveAlert> ofCell(List<RecoveryCalls.Notice> notices) {
        return notices.stream()
                .map(alert -> new ActiveAlert(alert.code(), alert.text(), AlertSubject.CELL))
                .toList();
    }

    private Receipt limit(RecoveryCalls.MemoryLimit limit) {
        commitLimitMiB = Math.max(0, limit.commitMiB());
        return Receipt.ACCEPTED;
    }

    private Receipt inquire(InventoryCalls.Inquiry inquiry) {
        Receipt receipt = replica.call(core -> core.inquiries().ask(inquiry, System.nanoTime()));
        watch.scanSoon();
        return receipt;
    }

    private Receipt defined(VmLookup.Defined choice) {
        replica.run(core -> core.defined(choice, System.nanoTime()));
        watch.scanSoon();
        return Receipt.ACCEPTED;
    }

    private Receipt proceed() {
        replica.run(core -> core.shutdown().proceed());
        return Receipt.ACCEPTED;
    }

    private Receipt edit(RecoveryCalls.Edit edit) {
        replica.run(core -> core.edit(edit, cell.get()));
        return Receipt.ACCEPTED;
    }

    private void enable() {
        if (isEnabled.getAndSet(true)) {
            return;
        }
        LOG.info("recovery keeps the cell's VM definitions in {}", spec.catalog());
        stopper.adopt();
        threads.execute(this::keepOnDisk);
        threads.execute(new ShutdownWatch(spec.run(), replica));
        threads.execute(() -> {
            loaded.completeOnTimeout(false, LOAD_WAIT_MS, TimeUnit.MILLISECONDS).join();
            known.complete(true);
            migrator.adopt();
            estimates.ifPresent(threads::execute);
            // A Vert.x of its own, so that a large catalog never delays a heartbeat.
            Vertx vertx = Vertx.vertx(LoopOptions.small());
            changedVms.connect(vertx);
            var unused = PeerFeed.followAll(vertx, spec.peers(), replica).thenRun(() -> synced.complete(true));
            // An old catalog would make an old definition look like its owner's edit.
            guard.awaitNews();
            threads.execute(crashes);
            threads.execute(stopper);
            watch.run();
        });
    }

    private void keepOnDisk() {
        ReplicaFiles files = new ReplicaFiles(spec.catalog(), replica);
        try {
            Files.write(spec.run().resolve(KEPT), new byte[0]);
        } catch (IOException e) {
            LOG.warn("recovery cannot write to {}: {}", spec.run(), Causes.of(e));
        }
        while (true) {
            try {
                files.load();
                replica.updateMarks(); // The beats of this process replace those that had the marks.
                loaded.complete(true);
                while (true) {
                    files.save(TimeUnit.HOURS.toMillis(1));
                }
            } catch (IOException | UncheckedIOException e) {
                LOG.warn(
                        "recovery cannot keep its catalog in {}: {}; next attempt in 10 s",
                        spec.catalog(),
                        Causes.of(e));
                LockSupport.parkNanos(SAVE_RETRY_NS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
