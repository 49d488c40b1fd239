package io.quorumfence.coordinator.fake;

import static java.util.Objects.requireNonNull;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.app.Coordinator;
import io.quorumfence.coordinator.config.Configs;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** FAKE. A real coordinator with recovery, before fake agents that share one catalog and start nothing. */
public final class FakeRecovery implements AutoCloseable {
    /** An edit as it was on the wire. */
    public record Sent(String host, JsonObject body) {}

    public final List<Sent> edits = new CopyOnWriteArrayList<>();
    /** Hosts whose agents are older than 0.6. */
    public final Set<String> older = ConcurrentHashMap.newKeySet();
    /** Hosts that answer an edit with an error. */
    public final Set<String> failing = ConcurrentHashMap.newKeySet();
    /** Hosts that show their status, but send no catalog. */
    public final Set<String> withoutCatalog = ConcurrentHashMap.newKeySet();
    /** What a drained host says stays behind. */
    public volatile List<String> shutOff = List.of();
    /** Confirms force and forget without effect, as an agent that knows another run does. */
    public volatile boolean knowsAnotherRun;

    /** Migrations succeed at once. Otherwise their orders fail. */
    public volatile boolean migrates;

    private final Map<HostId, MigrationReport.Transfer> sending = new ConcurrentHashMap<>();
    private final Catalog catalog = new Catalog();
    private final IntentBook intents = new IntentBook();
    private final Rig rig;
    private final Coordinator coordinator;

    public FakeRecovery(Rig rig, String... olderHosts) {
        this(rig, Configs.OPEN, olderHosts);
    }

    public FakeRecovery(Rig rig, AccessConfig access, String... olderHosts) {
        this(rig, access, any -> {}, olderHosts);
    }

    /** @param beforeStart publishes the VMs that the coordinator shall find running, and not see start */
    FakeRecovery(Rig rig, AccessConfig access, Consumer<FakeRecovery> beforeStart, String... olderHosts) {
        this.rig = rig;
        older.addAll(List.of(olderHosts));
        for (FakeAgent agent : rig.cell.agents()) {
            agent.calls.put(
                    RecoveryCalls.POLL.path(),
                    body -> withoutCatalog.contains(agent.host().value())
                            ? Optional.empty()
                            : Optional.of(report(agent.host())));
            agent.calls.put(RecoveryCalls.MIGRATE.path(), this::migrate);
            agent.calls.put(IntentBook.SHARE.path(), this::share);
            agent.calls.put(RecoveryCalls.EDIT.path(), body -> edit(agent.host().value(), body));
        }
        beforeStart.accept(this);
        coordinator = Coordinator.start(
                Configs.recovering(
                        Configs.with(rig.config("recovery.db"), access),
                        Map.of(FakeCell.CELL, RecoverySettings.standard(RecoverySettings.Mode.RESTART))),
                Optional.empty());
        // It can have a catalog before the cell record, and would then refuse a test's first change.
        Waits.until("an agent has sent its status", () -> answeringAgents() > 0);
    }

    private int answeringAgents() {
        return new JsonObject(rig.send(url(), "GET", "/health", "", "").body())
                .getJsonArray("cells")
                .getJsonObject(0)
                .getInteger("answering");
    }

    public String url() {
        return Rig.url(coordinator);
    }

    /** Publishes a VM of 1 GiB, changed as given. Each host has room for three. */
    public synchronized VmId publish(String name, String host, List<Part> parts, UnaryOperator<VmEntry> change) {
        FakeAgent agent = rig.cell.agent(host);
        VmProfile profile = VmProfile.plain(name, 1_024);
        VmEntry entry = VmEntry.first(
                        new VmId(new UUID(1, catalog.sequence())),
                        new VmEntry.Location(agent.host(), agent.incarnation().bootId(), 1),
                        profile)
                .described(profile, new Machine(agent.host(), "", parts, false, false, null, false, List.of()));
        catalog.merge(change.apply(entry));
        return entry.vm();
    }

    /**
     * The VM's host starts it again, and tells only the coordinator. The other agents keep the earlier run. Its agent
     * then sends no more reports.
     */
    public void restartUnshared(VmId vm) {
        VmEntry known = entry(vm);
        HostId host = known.at().host();
        Catalog own = new Catalog();
        own.merge(known.numbered(known.run() + 1, 0));
        own.merge(new Catalog.Sync(List.of(new Catalog.Change(vm, known.run() + 1, 0, host)), List.of(), List.of()));
        JsonObject last = json(new RecoveryCalls.Report(
                new RecoveryCalls.Feed(RecoveryCalls.Cursor.START, own.since(0)),
                new RecoveryCalls.Capacity("", 3_584, 3_584, List.of(), List.of(), RecoveryCalls.Survey.EMPTY),
                null,
                null,
                null,
                null));
        AtomicBoolean isSent = new AtomicBoolean();
        rig.cell
                .agent(host.value())
                .calls
                .put(RecoveryCalls.POLL.path(), body -> isSent.getAndSet(true) ? Optional.empty() : Optional.of(last));
        Waits.until("the coordinator has the run", isSent::get);
    }

    /** Names a change of which no agent has the entry. */
    public synchronized void announce(Catalog.Change change) {
        catalog.merge(new Catalog.Sync(List.of(change), List.of(), List.of()));
    }

    /** Publishes a change that an agent would make. */
    public synchronized void change(VmId vm, UnaryOperator<VmEntry> change) {
        catalog.merge(change.apply(entry(vm)));
    }

    /** The VM's host reports that its migration to h2 has sent 40 % at 100 MiB/s. */
    public void sending(VmId vm, int throttlePercent, @Nullable Long leftMs) {
        long dirty = throttlePercent == 0 ? 0 : 150L << 20;
        sending.put(
                entry(vm).at().host(),
                new MigrationReport.Transfer(
                        vm, 1L << 30, 614L << 20, 410L << 20, 100L << 20, dirty, throttlePercent, 300, 1, 0, leftMs));
    }

    /** Its agent aborts that migration. */
    public synchronized void abort(VmId vm) {
        sending.clear();
        change(vm, entry -> entry.aborted(new HostId("h2"), VmFailure.Abort.AGENT, "it made no progress for 60 s"));
    }

    synchronized RecoveryCalls.Feed since(long seen) {
        return new RecoveryCalls.Feed(new RecoveryCalls.Cursor("fake", catalog.sequence()), catalog.since(seen));
    }

    public synchronized VmPolicy setByOperators(VmId vm) {
        return catalog.setByOperators(vm);
    }

    public synchronized VmEntry entry(VmId vm) {
        return catalog.vm(vm).orElseThrow();
    }

    private synchronized JsonObject report(HostId host) {
        RecoveryCalls.Survey survey = new RecoveryCalls.Survey(
                List.of(), catalog.isDrained(host) ? shutOff : List.of(), null, null, null, null, null, null, null);
        List<MigrationReport.Transfer> transfers =
                Stream.ofNullable(sending.get(host)).toList();
        List<RecoveryCalls.Migrate> orders = transfers.stream()
                .map(one -> new RecoveryCalls.Migrate(
                        one.vm(), new HostId("h2"), RecoveryCalls.Transport.SSH, "", false, null))
                .toList();
        MigrationReport migration =
                new MigrationReport(transfers, List.of(new MigrationReport.Link("a", 1_000L, null)), List.of(), null);
        Catalog.Changes changes =
                older.contains(host.value()) ? new Catalog.Changes(List.of(), List.of(), List.of()) : catalog.since(0);
        return json(new RecoveryCalls.Report(
                new RecoveryCalls.Feed(RecoveryCalls.Cursor.START, changes),
                new RecoveryCalls.Capacity("", 3_584, 3_584, List.of(), orders, survey.with(migration)),
                null,
                null,
                new IntentBook.Shared(intents.since(0, System.nanoTime()), List.of()),
                null));
    }

    private synchronized Optional<JsonObject> share(JsonObject body) {
        try {
            Messages.readRequest(Messages.parse(body.toBuffer().getBytes()), IntentBook.Shared.class)
                    .intents()
                    .forEach(intent -> intents.merge(intent, catalog::advance, System.nanoTime()));
        } catch (InvalidMessage e) {
            throw new IllegalStateException(e);
        }
        return Optional.of(json(RecoveryCalls.Receipt.ACCEPTED));
    }

    private synchronized Optional<JsonObject> edit(String host, JsonObject body) {
        edits.add(new Sent(host, body));
        if (failing.contains(host)) {
            return Optional.empty();
        }
        RecoveryCalls.Edit edit;
        try {
            edit = Messages.readResponse(Messages.parse(body.toBuffer().getBytes()), RecoveryCalls.Edit.class);
        } catch (InvalidMessage e) {
            throw new AssertionError(e);
        }
        catalog.merge(new Catalog.Changes(List.of(), edit.policies(), edit.drains(), null, null, edit.origins()));
        if (edit.forget() != null && !knowsAnotherRun) {
            replace(entry(edit.forget().vm()).ended(VmEntry.State.STOPPED));
        }
        if (edit.force() != null
                && !knowsAnotherRun
                && entry(edit.force().vm()).run() == edit.force().run()) {
            VmEntry entry = entry(edit.force().vm());
            replace(entry.described(
                    entry.profile(), requireNonNull(entry.machine()).released(false)));
        }
        return Optional.of(json(RecoveryCalls.Receipt.ACCEPTED));
    }

    private synchronized Optional<JsonObject> migrate(JsonObject order) {
        if (!migrates) {
            return Optional.empty();
        }
        move(VmId.of(order.getString("vm")), order.getString("destination"), VmOrigin.Cause.MAINTENANCE);
        return Optional.of(json(RecoveryCalls.Receipt.ACCEPTED));
    }

    /** Recovery has moved the VM. */
    public synchronized void move(VmId vm, String destination, VmOrigin.Cause cause) {
        VmEntry entry = entry(vm);
        FakeAgent to = rig.cell.agent(destination);
        VmOrigin origin = catalog.origin(entry).moved(entry, to.host(), cause, entry.run());
        VmEntry moved = entry.started(
                new VmEntry.Location(to.host(), to.incarnation().bootId(), entry.run() + 1), entry.profile());
        catalog.merge(new Catalog.Changes(List.of(moved), List.of(), List.of(), null, null, List.of(origin)));
    }

    private void replace(VmEntry entry) {
        catalog.merge(entry.numbered(entry.run() + 4_096, 0));
    }

    private static JsonObject json(Record message) {
        return new JsonObject(Messages.toMap(message));
    }

    @Override
    public void close() {
        coordinator.close();
    }
}
