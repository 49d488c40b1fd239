package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.Qemus;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.VmLookup;
import io.quorumfence.agent.vm.core.Writer;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.HostInput.Caller;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.Capability;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.InventoryCalls;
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

    /** Only members get definitions, and no call accepts one. */
    public static final AgentEndpoint<Cursor, RecoveryCalls.Feed> CHANGES =
            AgentEndpoint.forMembers("/v1/recovery/changes", Cursor.class, RecoveryCalls.Feed.class);

    public static final AgentEndpoint<Bundle.Request, Bundle> DEFINITIONS =
            AgentEndpoint.forMembers("/v1/recovery/definitions", Bundle.Request.class, Bundle.class);
    public static final AgentEndpoint<Writer.Question, Writer.Answer> WRITERS =
            AgentEndpoint.forMembers("/v1/recovery/writers", Writer.Question.class, Writer.Answer.class);
    /** For how long a peer's poll waits for news. */
    public static final long FEED_WAIT_NS = 4 * Agenda.SECOND;

    private static final long LOAD_WAIT_NS = 3 * Agenda.SECOND;
    private static final long NEWS_WAIT_NS = 10 * Agenda.SECOND;
    private static final long LINKS_NS = 2 * Agenda.SECOND;
    private static final long QEMUS_NS = 5 * Agenda.SECOND;
    private static final long HEALTH_COMMAND_NS = 5 * Agenda.SECOND;
    /** The command's own timeout may be a minute. */
    private static final long HEALTH_COMMAND_LIMIT_NS = 90 * Agenda.SECOND;

    /**
     * What other threads may know of recovery.
     *
     * @param marks what this host's beats shall say about its catalog
     * @param alerts those that this agent relays for coordinators, and its own
     * @param cellOrder what the proof of this host's shutdown shall name
     */
    public record Published(
            BeatMarks marks, List<StatusMessage.Alert> alerts, long commitLimitMiB, Optional<Long> cellOrder) {}

    private final RecoveryCore core;
    private final Catalog catalog;
    private final Agenda agenda = new Agenda();
    private final IntentBook intents = new IntentBook();
    private final Scans scans;
    private final VmStarter starter;
    private final GuestStops stops;
    private final VmMover mover;
    private final Guests guests;
    private final Feeds feeds;
    private final WriterLooks writers;
    private final Refusals refusals;
    private final List<AgentEndpoint<?, ?>> routes = new ArrayList<>();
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
        catalog = core.catalog.entries();
        scans = new Scans(agenda, core);
        starter = new VmStarter(agenda, core, scans, intents);
        stops = new GuestStops(agenda, core);
        mover = new VmMover(agenda, core, scans);
        feeds = new Feeds(process, agenda, core, core.peers);
        guests = new Guests(agenda, core);
        writers = new WriterLooks(core.self, agenda, core.writers, core.jobs::isCrowded);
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
        return new Published(marks, alerts, commitLimitMiB, core.shutdown.cellOrder());
    }

    public List<AgentEndpoint<?, ?>> routes() {
        return List.copyOf(routes);
    }

    /** Whether it is starting or migrating a VM. */
    public boolean isMovingVms() {
        return !core.starting().isEmpty() || !core.jobs.migrating.isEmpty();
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
            writers.soon();
        } else if (input instanceof HostInput.Called call) {
            agenda.serve(
                    call.caller(),
                    () -> true,
                    0,
                    () -> Objects.requireNonNull(handlers.get(call.path())).accept(call));
        } else if (input instanceof HostInput.Lookup<?> lookup) {
            lookUp(lookup);
        } else if (input instanceof HostInput.PermitAsked permit) {
            starter.permitAsked(permit.asked());
        } else if (input instanceof HostInput.DisksAsked asked) {
            agenda.serve(asked.caller(), () -> isKnown, Agenda.YEARS, () -> checkDisks(asked));
        } else if (input instanceof HostInput.DisksReleased released && isEnabled) {
            core.disks.released(released.vm(), agenda.nowNs);
        } else if (input instanceof HostInput.StartAsked asked) {
            agenda.await(
                    () -> isKnown,
                    Agenda.YEARS,
                    () -> new StartQuestion(agenda, core, asked, () -> isEnabled)
                            .begin(this::hasPeersNews, NEWS_WAIT_NS));
        } else if (input instanceof HostInput.ShutdownAsked asked) {
            agenda.info("this host is shutting down, and waits for recovery to migrate its VMs");
            core.shutdown.begin(asked.powersOff(), agenda.nowNs);
            if (agenda.cell().fencesItself()) {
                core.shutdown.proceed(); // No VM can leave, and the wait would use up the guests' time.
            }
            agenda.await(() -> !core.shutdown.waits(agenda.nowNs), Agenda.YEARS, () -> {
                core.shutdown.proceed();
                agenda.reply(asked.caller(), HostCommand.Done.DONE);
            });
        } else if (input instanceof HostInput.PublicationAsked asked) {
            awaitPublication(asked);
        } else if (input instanceof HostInput.HealthWanted wanted) {
            watchHealth(wanted.hasGuests());
        } else if (input instanceof HostInput.WritersWanted) {
            writers.begin();
        } else if (input instanceof HostInput.Started) {
            agenda.await(() -> isKnown, LOAD_WAIT_NS, () -> isKnown = true);
            agenda.issue(new HostCommand.FindCatalog(false), exists -> isKnown |= !enableIf(exists), failure -> {});
        }
    }

    private void watchHealth(boolean hasGuests) {
        RecurringJob command = new RecurringJob("run its health command", HEALTH_COMMAND_LIMIT_NS);
        agenda.repeat(
                agenda.watch(command, null, AlertCode.HEALTH_COMMAND_FAILED),
                HEALTH_COMMAND_NS,
                HostCommand.RunHealthCommand::new,
                said -> core.checks.commandEnded(said.verdict(), said.detail(), agenda.nowNs));
        if (hasGuests) {
            agenda.repeat(
                    "check its uplinks",
                    LINKS_NS,
                    () -> new HostCommand.ReadLinks(catalog.wanted()),
                    dead -> core.checks.linksRead(dead, agenda.nowNs));
            agenda.repeat("watch its qemus", QEMUS_NS, HostCommand.ReadQemus::new, this::askQemus);
            guests.watch();
        }
        agenda.every(Agenda.SECOND, () -> {
            long nowNs = agenda.nowNs;
            Stream<List<ActiveAlert>> all = Stream.of(
                    core.checks.alerts(core.self, nowNs),
                    guests.alerts(nowNs),
                    core.qemus.alerts(),
                    core.writers.alerts());
            ownAlerts.reported(all.flatMap(List::stream).toList(), nowNs);
        });
    }

    private void askQemus(HostCommand.QemusSeen seen) {
        for (Qemus.Ask ask : core.qemus.observed(seen.qemus(), seen.hasDiskTrouble(), agenda.nowNs)) {
            Consumer<Boolean> answered = isAwaited -> core.qemus.answered(ask, isAwaited, agenda.nowNs);
            agenda.issue(new HostCommand.AskQemu(ask), answered, failure -> answered.accept(false));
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
        core.catalog.heard(heard.host(), heard.marks());
        if (!isEnabled && !hasHeardMarks) {
            hasHeardMarks = true;
            // The cell keeps a catalog, and libvirt's autostart will not wait for a coordinator to say so. But if this
            // boot has had one, an operator has deleted it.
            agenda.issue(new HostCommand.FindCatalog(true), had -> enableIf(!had), failure -> {});
        }
    }

    private void reported(HostInput.ChangesReported report) {
        core.away.reported(report.host(), report.words());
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
        Runnable mark = () -> marks = core.catalog.marks();
        stops.adopt(inherited.stops());
        inherited.reports().forEach(this::reported);
        // The beats of this process replace those that named the unconfirmed catalog changes.
        CatalogFiles files = new CatalogFiles(agenda, core);
        files.keep(() -> {
            core.away.holdAgain();
            mark.run();
            isLoaded = true;
        });
        awaitLoad(files, () -> {
            isLoaded = true;
            isKnown = true;
            mover.adopt(inherited.handovers(), inherited.migrations());
            learnNames();
            scans.prepare();
            refusals.begin();
            new SuspectsImages(agenda, catalog).watch();
            feeds.follow(() -> {
                mark.run();
                scans.fetched();
            });
            // An old catalog would make an old definition look like its owner's edit.
            agenda.await(this::hasPeersNews, NEWS_WAIT_NS, () -> {
                scans.begin(scan -> {
                    starter.endUnused(scan);
                    mark.run();
                });
                stops.look();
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
        return feeds.hasTriedAll() && agenda.cell().hasJoined(core.self, core.boot.bootId());
    }

    private void awaitPublication(HostInput.PublicationAsked asked) {
        BooleanSupplier isScanned = scans.next();
        BooleanSupplier isPublished = () -> !isEnabled || (isScanned.getAsBoolean() && core.catalog.isPublished());
        agenda.await(isPublished, asked.limitNs(), () -> agenda.reply(asked.caller(), isPublished.getAsBoolean()));
    }

    private void checkDisks(HostInput.DisksAsked asked) {
        if (isEnabled) {
            new DiskQuestion(agenda, core.disks, feeds, asked).begin();
        } else {
            agenda.reply(asked.caller(), Optional.empty());
        }
    }

    private void serveCoordinators() {
        serve(RecoveryCalls.POLL, this::poll);
        StartTurns turns = new StartTurns(agenda, core, starter);
        answer(RecoveryCalls.START, turns::order);
        accept(RecoveryCalls.STARTS, turns::take);
        Leadership leadership = new Leadership();
        answer(RecoveryCalls.LEAD, bid -> leadership.bid(bid, agenda.nowNs));
        answer(RecoveryCalls.MIGRATE, order -> unlessDisabled(() -> mover.order(order)));
        answer(RecoveryCalls.RESET, run -> unlessDisabled(() -> guests.orderReset(run)));
        answer(StopCalls.STOP, stops::order);
        answer(StopCalls.CELL, all -> core.cellShutdown.order(all, agenda.nowNs));
        answer(InventoryCalls.DISCARD, core.inquiries::discard);
        answer(InventoryCalls.INQUIRE, inquiry -> {
            scans.soon();
            boolean isWanted =
                    inquiry.receive() == null || intents.allows(inquiry.vm(), inquiry.receive(), agenda.nowNs);
            return core.inquiries.ask(
                    isWanted ? inquiry : new InventoryCalls.Inquiry(inquiry.id(), inquiry.vm(), null), agenda.nowNs);
        });
        accept(
                IntentBook.SHARE,
                shared -> shared.intents().forEach(intent -> intents.merge(intent, catalog::advance, agenda.nowNs)));
        accept(RecoveryCalls.EDIT, this::edit);
        accept(RecoveryCalls.PROCEED, any -> core.shutdown.proceed());
        accept(RecoveryCalls.RAISE, raised -> relay(ownAlerts, raised.alerts()));
        accept(RecoveryCalls.MEMORY, limit -> commitLimitMiB = Math.max(0, limit.commitMiB()));
    }

    private Receipt unlessDisabled(Supplier<Receipt> order) {
        return agenda.whyDisabled().map(why -> new Receipt(false, why)).orElseGet(order);
    }

    private void edit(RecoveryCalls.Edit edit) {
        RecoveryCalls.Run down = edit.forget();
        if (down != null && intents.hasStopped(down.vm(), down.run()) && !catalog.isStopped(down.vm())) {
            core.acts.confirmStop(down);
        } else {
            core.edit(edit, agenda.cell());
        }
    }

    private void serveMembers() {
        serve(
                CHANGES,
                (cursor, caller) -> agenda.await(
                        () -> hasNews(cursor), FEED_WAIT_NS, () -> agenda.reply(caller, feeds.since(cursor))));
        answer(DEFINITIONS, request -> core.catalog.bundle(request.vms(), null));
        serve(WRITERS, writers::answer);
        answer(VmLookup.FIND, request -> VmLookup.of(request, core, agenda.cell()));
        answer(VmLookup.DEFINED, choice -> {
            core.stored.choose(choice.vm(), choice.digest(), Boolean.TRUE.equals(choice.force()), agenda.nowNs);
            scans.soon();
            return Receipt.ACCEPTED;
        });
    }

    private <Q extends Record> void serve(AgentEndpoint<Q, ?> endpoint, BiConsumer<Q, Caller<Record>> handler) {
        routes.add(endpoint);
        handlers.put(endpoint.path(), call -> handler.accept(endpoint.request().cast(call.request()), call.caller()));
    }

    private <Q extends Record, A extends Record> void answer(AgentEndpoint<Q, A> endpoint, Function<Q, A> answer) {
        serve(endpoint, (request, caller) -> agenda.reply(caller, answer.apply(request)));
    }

    private <Q extends Record> void accept(AgentEndpoint<Q, Receipt> endpoint, Consumer<Q> action) {
        answer(endpoint, request -> {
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
        boolean isAtRest = Boolean.TRUE.equals(poll.atRest()) && !isMovingVms() && !core.isShuttingDown();
        long waitNs = (isAtRest ? 2 : 1) * Agenda.SECOND;
        agenda.await(
                () -> isLoaded,
                Agenda.YEARS,
                () -> agenda.await(() -> hasNews(poll.cursor()) || (isAtRest && core.isShuttingDown()), waitNs, () -> {
                    RecoveryCalls.Feed feed = feeds.since(poll.cursor());
                    intents.expire(agenda.nowNs);
                    // Taken together with the feed, so that each start shows in one of the two.
                    var shared = new IntentBook.Shared(
                            intents.since(feeds.position(poll.cursor()), agenda.nowNs), core.starting());
                    agenda.issue(
                            new HostCommand.Assess(core.surveyed()),
                            found -> agenda.reply(caller, shortened(report(feed, shared, found), poll)),
                            agenda.failing(caller));
                }));
    }

    private static RecoveryCalls.Report shortened(RecoveryCalls.Report whole, RecoveryCalls.Poll poll) {
        return whole.with(whole.capacity().survey().withRowsOf(poll.measured(), RecoveryCalls.Survey.EMPTY));
    }

    private RecoveryCalls.Report report(
            RecoveryCalls.Feed feed, IntentBook.Shared shared, HostCommand.Assessment found) {
        // A later page may yet say that a VM was stopped.
        String trouble = feed.changes().isPartial() ? "is still sending its catalog" : scans.trouble();
        RecoveryCalls.Survey survey = new RecoveryCalls.Survey(
                found.findings(),
                core.shutOff(),
                guests.vitals(core.checks.all(agenda.nowNs), agenda.nowNs),
                core.hookEnforces(),
                refusals.addedTo(found.obstacles()),
                core.shutdown.polled(agenda.nowNs),
                mover.report(found.estimates()),
                found.hugePages(),
                null);
        return new RecoveryCalls.Report(
                feed,
                new RecoveryCalls.Capacity(
                        found.isShuttingDown() || core.isShuttingDown() ? "is shutting down" : trouble,
                        found.totalMiB(),
                        found.availableMiB(),
                        found.missing(),
                        List.copyOf(core.jobs.migrating.values()),
                        found.usage()
                                .filter(any -> trouble.isEmpty())
                                .map(survey::with)
                                .orElse(survey)),
                Capability.announced(),
                core.cellShutdown.progress(stops.report(), agenda.nowNs),
                feed.changes().isPartial() ? null : shared,
                agenda.overdue());
    }
}
