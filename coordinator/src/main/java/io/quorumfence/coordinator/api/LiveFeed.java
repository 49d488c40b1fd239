package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.gate.GateListener;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.core.GateEvent;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.Live;
import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.coordinator.status.CellChanges;
import io.quorumfence.coordinator.status.CellPictures;
import io.quorumfence.coordinator.status.LatencySamples;
import io.quorumfence.coordinator.status.Visibility;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.RecordMessage;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Looks at each cell once a second, records what changed, and updates the open pages. Belongs to the gate's loop. */
public final class LiveFeed implements GateListener {
    private static final long INTERVAL_MS = 1_000;
    private static final int VIEWERS_MAX = 64;

    private final Vertx vertx;
    private final GateLoop gate;
    private final History log;
    private final AccessControl access;
    private final Supplier<List<URI>> others;
    private final CellPictures pictures;
    private final Map<CellId, Watched> cells = new LinkedHashMap<>();
    /** Rises with every event and decision, which tells a page to read the history again. */
    private long revision;

    private record Watched(
            CellChanges changes, HistoryRecall recall, LatencySamples latency, List<LiveViewer> viewers) {}

    /** @param others the coordinators that a page offers when it loses this one */
    public LiveFeed(
            Vertx vertx,
            GateLoop gate,
            History log,
            AccessControl access,
            CellPictures pictures,
            Supplier<List<URI>> others) {
        this.others = others;
        this.pictures = pictures;
        this.vertx = vertx;
        this.gate = gate;
        this.log = log;
        this.access = access;
    }

    /** Adds the routes and starts to watch. */
    public void mount(Router router) {
        Bodies.get(router, "/v1/live", this::open);
        router.get("/v1/events").handler(this::events);
        router.get("/v1/shadow").handler(request -> HostPages.shadow(request, gate));
        Bodies.post(router, "/v1/hosts/:host/reboot-report", OneHost.endpoint(gate, this::noteReboot));
        gate.listen(this);
        vertx.setPeriodic(INTERVAL_MS, timer -> Records.all(gate).forEach(this::update));
    }

    @Override
    public void decided(GateEvent event) {
        revision++;
    }

    /** Has the open pages read the history again. */
    public void historyChanged() {
        revision++;
    }

    private Watched watched(CellView view) {
        return cells.computeIfAbsent(
                view.cell(),
                cell -> new Watched(
                        new CellChanges(),
                        new HistoryRecall(log, cell, pictures.conditions(cell)),
                        new LatencySamples(),
                        new ArrayList<>()));
    }

    private void update(CellView view) {
        Watched cell = watched(view);
        long wallMs = System.currentTimeMillis();
        cell.latency().sample(view, wallMs);
        CellPicture picture = recordChanges(view);
        cell.recall().update(revision, vertx.getOrCreateContext(), view.nowNs());
        if (cell.viewers().isEmpty()) {
            return;
        }
        String state = state(picture);
        List<VmCondition> stopped =
                cell.viewers().stream().anyMatch(LiveViewer::wantsStopped) ? pictures.stopped(picture) : List.of();
        for (LiveViewer viewer : List.copyOf(cell.viewers())) {
            if (access.stillAdmits(viewer.request())) {
                viewer.update(picture, stopped, cell.latency().newest(), state);
            } else {
                cell.viewers().remove(viewer);
                viewer.request().response().end();
            }
        }
    }

    /** A proof is recorded with the poll that shows it, so that it precedes the permits that rest on it. */
    @Override
    public void polled(CellId cell, HostId host, AgentReport report) {
        RecordMessage record =
                report instanceof Answered answer ? answer.status().record() : null;
        Watched watched = cells.get(cell);
        if (record != null && watched != null && watched.changes().hasNewClaims(record)) {
            // The gate takes the report in after its listeners have seen it.
            vertx.runOnContext(next -> Records.view(gate, cell).ifPresent(this::recordChanges));
        }
    }

    private CellPicture recordChanges(CellView view) {
        CellId cell = view.cell();
        CellPicture picture = pictures.of(view);
        watched(view)
                .changes()
                .next(picture, pictures.conditions(cell).changes())
                .forEach(event -> record(cell, event));
        return picture;
    }

    /** Adds an event to the history, and has the open pages read it. */
    public void record(CellId cell, CellEvent event) {
        log.add(cell, event, System.currentTimeMillis());
        revision++;
    }

    private String state(CellPicture picture) {
        CellView view = picture.view();
        long waiting = gate.state().active().values().stream()
                .filter(request -> view.cell().equals(request.cell()) && !request.isClosed())
                .count();
        CellStatus status = picture.status();
        List<HostId> hosts =
                status.hosts().stream().map(host -> new HostId(host.host())).toList();
        return ApiJson.text(new Live.State(
                status.cell(),
                gate.state().cells().keySet().stream().map(CellId::value).toList(),
                status,
                status.verdict(),
                picture.problems(),
                access.warnings(),
                status.failover(),
                status.risks(),
                hosts.stream()
                        .map(host -> HostViews.lease(host, view, watched(view).changes()))
                        .toList(),
                Visibility.matrices(view, hosts),
                view.record().stream()
                        .flatMap(record -> record.exemptions().stream())
                        .map(entry -> entry.vm().toString())
                        .toList(),
                pictures.planner(view.cell()).isPresent(),
                view.isDisabled(),
                waiting,
                revision,
                TimeUnit.NANOSECONDS.toMillis(view.nowNs()),
                others.get().stream().map(URI::toString).toList()));
    }

    private void open(RoutingContext request) throws Refused {
        List<CellView> named = Records.named(request, gate);
        if (named.isEmpty()) {
            throw new Refused(Reply.notFound("this coordinator has no such cell"));
        }
        CellView view = named.get(0);
        Watched cell = watched(view);
        if (cell.viewers().size() >= VIEWERS_MAX) {
            throw new Refused(503, ApiRefusal.TOO_MANY_VIEWERS, VIEWERS_MAX + " pages already show this cell");
        }
        LiveViewer viewer = new LiveViewer(request, StatusApi.wantsStopped(request));
        cell.viewers().add(viewer);
        request.addEndHandler(ended -> cell.viewers().remove(viewer));
        CellPicture picture = pictures.of(view);
        viewer.update(
                picture,
                viewer.wantsStopped() ? pictures.stopped(picture) : List.of(),
                cell.latency().all(),
                state(picture));
    }

    private void events(RoutingContext request) {
        MultiMap query = request.queryParams();
        HistoryApi.page(
                request,
                limit -> log.events(filter(query), limit)
                        .map(rows -> new Event.Events(Records.rows(rows, Event.class, pictures.names()))));
    }

    private static History.Filter filter(MultiMap query) {
        return new History.Filter(
                query.get("cell"),
                query.get("host"),
                query.get("vm"),
                query.get("kind"),
                time(query, "sinceMs", 0),
                time(query, "untilMs", Long.MAX_VALUE));
    }

    private static long time(MultiMap query, String name, long fallback) {
        String text = query.get(name);
        if (text != null && !text.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException(name + " must be milliseconds since 1970");
        }
        return text == null ? fallback : Long.parseLong(text);
    }

    /** Puts a report of {@code qf cell reboot} into the history, from which every coordinator reads it. */
    private void noteReboot(RoutingContext request, OneHost one) throws Refused {
        Requests.RebootReport body = Bodies.read(request, Requests.RebootReport.class);
        RebootState state = RebootState.of(body.state())
                .orElseThrow(() -> new Refused("state must be one of "
                        + Stream.of(RebootState.values()).map(RebootState::word).toList()));
        String lead = switch (state) {
            case REBOOT_RUNNING -> "qf cell reboot is at " + one.host();
            case REBOOT_HALTED -> "qf cell reboot has halted at " + one.host();
            case REBOOT_ENDED -> "qf cell reboot has ended";
        };
        String text = lead + ": " + Phrases.ended(Bodies.line("text", body.text()));
        record(one.view().cell(), new CellEvent(state.word(), one.host(), text));
        Reply.ok(request, new Receipts.RebootNoted(one.host().value(), state.word()));
    }
}
