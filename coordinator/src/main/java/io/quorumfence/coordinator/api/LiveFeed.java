package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.AgentReport;
import io.quorumfence.coordinator.core.AgentReport.Answered;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.GateEvent;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.live.CellChanges;
import io.quorumfence.coordinator.live.CellPictures;
import io.quorumfence.coordinator.live.LatencySamples;
import io.quorumfence.coordinator.live.Visibility;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.shell.GateListener;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.store.EventLog;
import io.quorumfence.coordinator.view.CellStatus;
import io.quorumfence.coordinator.view.Event;
import io.quorumfence.coordinator.view.Live;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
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

/** Looks at each cell once a second, records what changed, and updates the open pages. Belongs to the gate's loop. */
public final class LiveFeed implements GateListener {
    private static final long INTERVAL_MS = 1_000;
    private static final int VIEWERS_MAX = 64;

    private final Vertx vertx;
    private final GateLoop gate;
    private final EventLog log;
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
            EventLog log,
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
        router.get("/v1/live").handler(Bodies.handler(this::open));
        router.get("/v1/events").handler(this::events);
        router.get("/v1/shadow").handler(request -> HostPages.shadow(request, gate));
        Bodies.post(
                router,
                "/v1/hosts/:host/reboot-report",
                OneHost.endpoint(
                        gate,
                        (request, one) -> RebootReports.note(
                                request, one, event -> record(one.view().state().cell(), event))));
        gate.listen(this);
        vertx.setPeriodic(
                INTERVAL_MS,
                timer -> gate.state()
                        .cells()
                        .keySet()
                        .forEach(cell -> Records.view(gate, cell).ifPresent(this::update)));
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
                view.state().cell(),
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
        RecordView record = report instanceof Answered answer ? answer.status().record() : null;
        Watched watched = cells.get(cell);
        if (record != null && watched != null && watched.changes().hasNewClaims(record)) {
            // The gate takes the report in after its listeners have seen it.
            vertx.runOnContext(next -> Records.view(gate, cell).ifPresent(this::recordChanges));
        }
    }

    private CellPicture recordChanges(CellView view) {
        CellId cell = view.state().cell();
        CellPicture picture = pictures.of(view);
        watched(view)
                .changes()
                .next(picture, pictures.conditions(cell).changes())
                .forEach(event -> record(cell, event));
        return picture;
    }

    private void record(CellId cell, EventLog.Event event) {
        log.add(cell, event, System.currentTimeMillis());
        revision++;
    }

    private String state(CellPicture picture) {
        CellView view = picture.view();
        long waiting = gate.state().active().values().stream()
                .filter(request -> view.state().cell().equals(request.cell()) && !request.isClosed())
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
                        .map(host -> LiveHosts.of(host, view, watched(view).changes()))
                        .toList(),
                Visibility.matrices(view, hosts),
                view.record().stream()
                        .flatMap(record -> record.exempt().stream())
                        .map(entry -> entry.vm().toString())
                        .toList(),
                pictures.planner(view.state().cell()).isPresent(),
                waiting,
                revision,
                TimeUnit.NANOSECONDS.toMillis(view.nowNs()),
                others.get().stream().map(URI::toString).toList()));
    }

    private void open(RoutingContext request) throws BadBody {
        List<CellView> named = Records.named(request, gate);
        if (named.isEmpty()) {
            Reply.notFound("this coordinator has no such cell").send(request);
            return;
        }
        CellView view = named.get(0);
        Watched cell = watched(view);
        if (cell.viewers().size() >= VIEWERS_MAX) {
            Reply.refusal(503, ApiRefusal.TOO_MANY_VIEWERS, VIEWERS_MAX + " pages already show this cell")
                    .send(request);
            return;
        }
        LiveViewer viewer = new LiveViewer(request, InventoryApi.wantsStopped(request));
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
        HistoryPage.serve(
                request,
                limit -> log.events(filter(query), limit)
                        .map(rows -> new Event.Events(Records.rows(rows, Event.class, pictures.names()))));
    }

    private static EventLog.Filter filter(MultiMap query) {
        return new EventLog.Filter(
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
}
