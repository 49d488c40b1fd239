package io.quorumfence.agent.recovery.core.step;

import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.core.StartStep;
import io.quorumfence.agent.recovery.core.VmLookup;
import io.quorumfence.agent.recovery.core.step.HostInput.Caller;
import io.quorumfence.agent.recovery.host.FirmwareToStart;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Recovery in one agent process, with one {@link #step}. Until a coordinator has polled it, it only raises alerts about
 * the host's health. From then on the disk has a catalog, which it keeps current with or without a coordinator. One
 * thread uses it.
 */
public final class HostRecovery {

    public static final String CHANGES = "/v1/recovery/changes";
    public static final String DEFINITIONS = "/v1/recovery/definitions";
    /** For how long a peer's poll waits for news. */
    public static final long FEED_WAIT_NS = 4 * Agenda.SECOND;

    private static final long LOAD_WAIT_NS = 3 * Agenda.SECOND;
    private static final long NEWS_WAIT_NS = 10 * Agenda.SECOND;

    /** A call of the agent's API. Only members get definitions, and no call accepts one. */
    public record Route(String path, boolean membersOnly, Class<? extends Record> type) {}

    /**
     * What other threads may know of recovery.
     *
     * @param marks what this host's beats shall say about its catalog
     * @param alerts those that this agent relays for coordinators, and its own
     * @param cellOrder what the proof of this host's shutdown shall name
     */
    public record Published(
            BeatMarks marks, List<StatusMessage.Alert> alerts, long commitLimitMiB, Optional<Long> cellOrder) {}

    private final HostId self;
    private final UUID bootId;
    private final RecoveryCore core;
    private final Catalog catalog;
    private final Agenda agenda = new Agenda();
    private final IntentBook intents = new IntentBook();
    private final Scans scans;
    private final Starts starts;
    private final Stopping stopping;
    private final Feeds feeds;
    private final HealthLooks health;
    private final Refusals refusals;
    private final List<Route> routes = new ArrayList<>();
    private final Map<String, Consumer<HostInput.Called>> handlers = new HashMap<>();
    private final RecentAlerts polledAlerts = new RecentAlerts();
    /** Kept apart from the polled ones, which may have the same code. */
    private final RecentAlerts ownAlerts = new RecentAlerts();

    private BeatMarks marks = BeatMarks.NONE;
    private List<StatusMessage.Alert> alerts = List.of();
    private long commitLimitMiB = Long.MAX_VALUE;
    private boolean isEnabled;
    private boolean hasHeardMarks;
    private boolean isLoaded;
    /** The catalog has been read, or there is none, or the disk takes too long to tell. */
    private boolean isKnown;

    private long namedUpTo;

    /** @param process differs for each agent process */
    public HostRecovery(RecoveryCore core, String process) {
        this.core = core;
        self = core.boot().host();
        bootId = core.boot().bootId();
        catalog = core.catalog().entries();
        scans = new Scans(agenda, core);
        starts = new Starts(self, agenda, core, scans, intents);
        stopping = new Stopping(agenda, core);
        feeds = new Feeds(process, agenda, core, core.peers());
        health = new HealthLooks(agenda, core);
        refusals = new Refusals(agenda, core);
        serveCoordinators();
        serveMembers();
    }

    /**
     * Decides, and returns the commands in the order in which they shall begin.
     *
     * @param fencing what the agent's fencing core knows now; read at most once
     */
    public List<Call<?>> step(HostInput input, Supplier<Scan.Cell> fencing, long nowNs) {
        return agenda.step(() -> take(input), fencing, nowNs);
    }

    /** For how long after the latest step no {@link HostInput.Tick} is needed. */
    public long idleNs() {
        return agenda.idleNs();
    }

    public Published published() {

        if (polledAlerts.hasChanged(agenda.nowNs) || ownAlerts.hasChanged(agenda.nowNs)) {
            alerts = Stream.concat(polledAlerts.standing(agenda.nowNs), ownAlerts.standing(agenda.nowNs))
                    .toList();
        }
        return new Published(marks, alerts, commitLimitMiB, core.shutdown().cellOrder());
    }

    public List<Route> routes() {
        return List.copyOf(routes);
    }

    /** Whether it is starting or migrating a VM. */
    public boolean isMovingVms() {
        return !core.starting().isEmpty() || !core.mover().underWay().isEmpty();
    }

    /** Whether a reader's poll would be answered at once. */
    public boolean hasNews(Cursor cursor) {
        return feeds.hasNews(cursor);
    }

    private void take(HostInput input) {
        if (input instanceof HostInput.Ended ended) {
            ended.continuation().run();
        } else if (input instanceof HostInput.Heard heard) {
            heard(heard);
        } else if (input instanceof HostInput.ChangesReported report) {
            reported(report);
        } else if (input instanceof HostInput.VmsChanged) {
            scans.soon();
        } else if (input instanceof HostInput.Called call) {
            agenda.serve(
                    call.caller(),
                    () -> true,
                    0,
                    () -> Objects.requireNonNull(handlers.get(call.path())).accept(call));
        } else if (input instanceof HostInput.Lookup<?> lookup) {
            lookUp(lookup);
        } else if (input instanceof HostInput.PermitAsked permit) {
            starts.permitAsked(permit.asked());
        } else if (input instanceof HostInput.DisksAsked asked) {
            agenda.serve(asked.caller(), () -> isKnown, Agenda.YEARS, () -> checkDisks(asked));
        } else if (input instanceof HostInput.DisksReleased released && isEnabled) {
            core.disks().released(released.vm(), agenda.nowNs);
        } else if (input instanceof HostInput.StartAsked asked) {
            agenda.await(() -> isKnown, Agenda.YEARS, () -> checkDefinition(asked));
        } else if (input instanceof HostInput.ShutdownAsked asked) {
            agenda.info("this host is shutting down, and waits for recovery to migrate its VMs");
            core.shutdown().begin(asked.powersOff(), agenda.nowNs);
            agenda.await(() -> !core.shutdown().waits(agenda.nowNs), Agenda.YEARS, () -> {
                core.shutdown().proceed();
                agenda.reply(asked.caller(), HostCommand.Done.DONE);
            });
        } else if (input instanceof HostInput.PublicationAsked asked) {
            awaitPublication(asked);
        } else if (input instanceof HostInput.HealthWanted wanted) {
            health.begin(wanted.hasGuests());
            agenda.every(Agenda.SECOND, () -> ownAlerts.reported(core.alerts(agenda.nowNs), agenda.nowNs));
        } else if (input instanceof HostInput.Started) {
            agenda.await(() -> isKnown, LOAD_WAIT_NS, () -> isKnown = true);
            agenda.issue(new HostCommand.FindCatalog(false), exists -> isKnown |= !enableIf(exists), failure -> {});
        }
    }

    private <R> void lookUp(HostInput.Lookup<R> it) {
        agenda.serve(
                it.caller(),
                () -> true,
                0,
                () -> agenda.reply(it.caller(), it.question().apply(catalog)));
    }

    private void heard(HostInput.Heard heard) {
        core.catalog().heard(heard.host(), heard.marks());
        if (!isEnabled && !hasHeardMarks) {
            hasHeardMarks = true;
            // The cell keeps a catalog, and libvirt's autostart will not wait for a coordinator to say so. But if this
            // boot has had one, an operator has deleted it.
            agenda.issue(new HostCommand.FindCatalog(true), had -> enableIf(!had), failure -> {});
        }
    }

    private void reported(HostInput.ChangesReported report) {
        core.away().reported(report.host(), report.words());
    }

    /** Returns whether this agent keeps the catalog. */
    private boolean enableIf(boolean isWanted) {
        if (isWanted && !isEnabled) {
            isEnabled = true;
            agenda.issue(
                    new HostCommand.Inherit(),
                    this::load,
                    failure ->
                            load(new HostCommand.Inherited(HostCommand.Stops.NONE, List.of(), List.of(), List.of())));
        }
        return isEnabled;
    }

    private void load(HostCommand.Inherited inherited) {
        Runnable mark = () -> marks = core.catalog().marks();
        stopping.adopt(inherited.stops());
        inherited.reports().forEach(this::reported);
        // The beats of this process replace those that had the marks.
        CatalogFiles files = new CatalogFiles(agenda, core);
        files.keep(() -> {
            core.away().holdAgain();
            mark.run();
            isLoaded = true;
        });
        awaitLoad(files, () -> {
            isLoaded = true;
            isKnown = true;
            inherited.handovers().forEach(one -> new SwitchOver(agenda, core.mover(), scans, one).adopt());
            inherited.migrations().forEach(note -> migration(note.order()).adopt(note.supervisedNs()));
            learnNames();
            scans.prepare();
            refusals.begin();
            feeds.follow(() -> {
                mark.run();
                scans.fetched();
            });
            // An old catalog would make an old definition look like its owner's edit.
            agenda.await(this::hasPeersNews, NEWS_WAIT_NS, () -> {
                scans.begin(mark);
                stopping.look();
            });
        });
    }

    /** A large catalog is waited for as long as its pages come; a disk that hangs is not. */
    private void awaitLoad(CatalogFiles files, Runnable then) {
        long pages = files.pagesRead();
        agenda.await(() -> isLoaded, LOAD_WAIT_NS, () -> {
            if (isLoaded || files.pagesRead() == pages) {
                then.run();
            } else {
                awaitLoad(files, then);
            }
        });
    }

    private void learnNames() {
        agenda.await(() -> catalog.sequence() != namedUpTo, Agenda.YEARS, () -> {
            List<VmEntry> living = catalog.livingSince(namedUpTo);
            namedUpTo = catalog.sequence();
            agenda.attempt(new HostCommand.LearnNames(living), any -> learnNames());
        });
    }

    /** Whether this host has the peers' catalogs and, by joining, has read their beats. */
    private boolean hasPeersNews() {
        return feeds.hasTriedAll() && agenda.cell().hasJoined(self, bootId);
    }

    private void awaitPublication(HostInput.PublicationAsked asked) {
        BooleanSupplier isScanned = scans.next();
        BooleanSupplier isPublished =
                () -> !isEnabled || (isScanned.getAsBoolean() && core.catalog().isPublished());
        agenda.await(isPublished, asked.limitNs(), () -> agenda.reply(asked.caller(), isPublished.getAsBoolean()));
    }

    private void checkDisks(HostInput.DisksAsked asked) {
        if (isEnabled) {
            new DiskQuestion(agenda, core.disks(), feeds, asked).begin();
        } else {
            agenda.reply(asked.caller(), Optional.empty());
        }
    }

    private void checkDefinition(HostInput.StartAsked asked) {
        VmId vm = asked.vm();
        long limitNs = core.dependsOnPeers(vm) ? NEWS_WAIT_NS : 0;
        agenda.serve(
                asked.caller(),
                this::hasPeersNews,
                limitNs,
                () -> lookAtImages(
                        asked,
                        () -> checkReplicas(
                                asked,
                                sights -> agenda.reply(asked.caller(), admission(asked, sights, agenda.cell())))));
    }

    private void checkReplicas(HostInput.StartAsked asked, Consumer<Map<String, Part.Sight>> then) {
        List<Part> parts = asked.incoming() ? List.of() : core.replicasInQuestion(asked.vm());
        if (parts.isEmpty()) {
            then.accept(Map.of());
        } else {
            agenda.issue(
                    new HostCommand.CheckStart(new StartStep.Check(parts, List.of(), Set.of(), Optional.empty())),
                    found -> then.accept(found.sights()),
                    agenda.failing(asked.caller()));
        }
    }

    private void lookAtImages(HostInput.StartAsked asked, Runnable then) {
        core.imagesInQuestion(asked.vm())
                .filter(any -> !asked.incoming())
                .ifPresentOrElse(
                        question -> agenda.issue(
                                new HostCommand.LookAtImages(question),
                                found -> {
                                    core.leftImages().answered(question, found);
                                    then.run();
                                },
                                agenda.failing(asked.caller())),
                        then);
    }

    private HostInput.Admission admission(
            HostInput.StartAsked asked, Map<String, Part.Sight> replicas, Scan.Cell cell) {
        Optional<String> outdated = core.startRefusal(asked.vm(), asked.incoming(), cell)
                .or(() -> replicas.isEmpty() || cell.ignores(asked.vm())
                        ? Optional.empty()
                        : core.replicaRefusal(asked.vm(), replicas));
        if (outdated.isEmpty() && isEnabled && !asked.incoming() && core.staysOffWithCell(asked.vm(), cell)) {
            return new HostInput.Admission(
                    Optional.of("the cell was shut down; power its other hosts on, run qf cell shutdown --cancel,"
                            + " or use qf vm start"),
                    FirmwareToStart.NONE,
                    RecoveryRefusal.CELL_OFF.code());
        }
        return new HostInput.Admission(outdated, core.firmwareFor(asked.vm(), cell));
    }

    private Migration migration(RecoveryCalls.Migrate order) {
        return new Migration(self, agenda, core, scans, order);
    }

    private void serveCoordinators() {
        serve(RecoveryCalls.POLL, false, RecoveryCalls.Poll.class, this::poll);
        order(RecoveryCalls.START, RecoveryCalls.Start.class, starts::order);
        order(RecoveryCalls.MIGRATE, RecoveryCalls.Migrate.class, order -> {
            Receipt receipt = unlessDisabled(() -> core.mover().order(order));
            if (receipt.accepted()) {
                migration(order).begin();
            }
            return receipt;
        });
        order(RecoveryCalls.RESET, RecoveryCalls.Run.class, run -> unlessDisabled(() -> health.reset(run)));
        order(StopCalls.STOP, StopCalls.Stop.class, stop -> core.stops().order(stop, agenda.nowNs));
        order(
                StopCalls.CELL,
                StopCalls.CellOrder.class,
                all -> core.cellShutdown().order(all, agenda.nowNs));
        order(InventoryCalls.DISCARD, RecoveryCalls.Run.class, core.inquiries()::discard);
        order(InventoryCalls.INQUIRE, InventoryCalls.Inquiry.class, inquiry -> {
            scans.soon();
            boolean isWanted =
                    inquiry.receive() == null || intents.allows(inquiry.vm(), inquiry.receive(), agenda.nowNs);
            return core.inquiries()
                    .ask(
                            isWanted ? inquiry : new InventoryCalls.Inquiry(inquiry.id(), inquiry.vm(), null),
                            agenda.nowNs);
        });
        accept(
                IntentBook.SHARE,
                IntentBook.Shared.class,
                shared -> shared.intents().forEach(intent -> intents.merge(intent, catalog::advance, agenda.nowNs)));
        accept(RecoveryCalls.EDIT, RecoveryCalls.Edit.class, this::edit);
        accept(
                RecoveryCalls.PROCEED,
                RecoveryCalls.Shutdown.class,
                any -> core.shutdown().proceed());
        accept(RecoveryCalls.RAISE, RecoveryCalls.Alerts.class, raised -> relay(ownAlerts, raised.alerts()));
        accept(
                RecoveryCalls.MEMORY,
                RecoveryCalls.MemoryLimit.class,
                limit -> commitLimitMiB = Math.max(0, limit.commitMiB()));
    }

    /** A coordinator may not know yet that the cell is disabled. */
    private Receipt unlessDisabled(Supplier<Receipt> order) {
        return whyDisabled(agenda).map(why -> new Receipt(false, why)).orElseGet(order);
    }

    static Optional<String> whyDisabled(Agenda agenda) {
        return Optional.of("Quorumfence was disabled")
                .filter(any -> agenda.cell().disabled());
    }

    private void edit(RecoveryCalls.Edit edit) {
        RecoveryCalls.Run down = edit.forget();
        if (down != null && intents.hasStopped(down.vm(), down.run()) && !catalog.isStopped(down.vm())) {
            core.confirmStop(down);
        } else {
            core.edit(edit, agenda.cell());
        }
    }

    private void serveMembers() {
        serve(
                CHANGES,
                true,
                Cursor.class,
                (cursor, caller) -> agenda.await(
                        () -> hasNews(cursor), FEED_WAIT_NS, () -> agenda.reply(caller, feeds.since(cursor))));
        answer(
                DEFINITIONS,
                true,
                Bundle.Request.class,
                request -> core.catalog().bundle(request.vms(), null));
        answer(VmLookup.PATH, true, VmLookup.Request.class, request -> VmLookup.of(request, core, agenda.cell()));
        answer(VmLookup.DEFINED, true, VmLookup.Defined.class, choice -> {
            core.defined(choice, agenda.nowNs);
            scans.soon();
            return Receipt.ACCEPTED;
        });
    }

    private <T extends Record> void serve(
            String path, boolean membersOnly, Class<T> type, BiConsumer<T, Caller<Record>> handler) {
        routes.add(new Route(path, membersOnly, type));
        handlers.put(path, call -> handler.accept(type.cast(call.request()), call.caller()));
    }

    private <T extends Record> void answer(
            String path, boolean membersOnly, Class<T> type, Function<T, ? extends Record> answer) {
        serve(path, membersOnly, type, (request, caller) -> agenda.reply(caller, answer.apply(request)));
    }

    private <T extends Record> void order(String path, Class<T> type, Function<T, Receipt> receipt) {
        answer(path, false, type, receipt);
    }

    private <T extends Record> void accept(String path, Class<T> type, Consumer<T> action) {
        order(path, type, request -> {
            action.accept(request);
            return Receipt.ACCEPTED;
        });
    }

    private void relay(RecentAlerts to, List<RecoveryCalls.Notice> notices) {
        to.reported(
                notices.stream()
                        .map(alert -> new ActiveAlert(alert.code(), alert.text(), AlertSubject.CELL))
                        .toList(),
                agenda.nowNs);
    }

    private void poll(RecoveryCalls.Poll poll, Caller<Record> caller) {
        enableIf(true);
        relay(polledAlerts, poll.alerts());
        agenda.await(
                () -> isLoaded,
                Agenda.YEARS,
                () -> agenda.await(() -> hasNews(poll.cursor()), Agenda.SECOND, () -> {
                    RecoveryCalls.Feed feed = feeds.since(poll.cursor());
                    intents.expire(agenda.nowNs);
                    // Taken together with the feed, so that each start shows in one of the two.
                    var shared = new IntentBook.Shared(
                            intents.since(feeds.position(poll.cursor()), agenda.nowNs), core.starting());
                    agenda.issue(
                            new HostCommand.Assess(core.surveyed()),
                            found -> agenda.reply(caller, report(feed, shared, found)),
                            agenda.failing(caller));
                }));
    }

    private RecoveryCalls.Report report(
            RecoveryCalls.Feed feed, IntentBook.Shared shared, HostCommand.Assessment found) {
        core.mover().surveyed(found.estimates().links(), found.estimates().sizes());
        // A later page may yet say that a VM was stopped.
        String trouble = feed.changes().isPartial() ? "is still sending its catalog" : scans.trouble();
        RecoveryCalls.Survey survey = core.survey(found.findings(), agenda.nowNs)
                .with(refusals.addedTo(found.obstacles()))
                .with(found.hugePages());
        return new RecoveryCalls.Report(
                feed,
                new RecoveryCalls.Capacity(
                        found.isShuttingDown() || core.isShuttingDown() ? "is shutting down" : trouble,
                        found.totalMiB(),
                        found.availableMiB(),
                        found.missing(),
                        core.mover().underWay(),
                        found.usage()
                                .filter(any -> trouble.isEmpty())
                                .map(survey::with)
                                .orElse(survey)),
                Capability.announced(),
                core.cellShutdown().progress(agenda.nowNs),
                feed.changes().isPartial() ? null : shared,
                agenda.overdue());
    }
}
