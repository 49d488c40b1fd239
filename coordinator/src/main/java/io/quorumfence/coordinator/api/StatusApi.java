package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.VmUuid;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.condition.StoppedConditions;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.live.CellPictures;
import io.quorumfence.coordinator.live.VmStories;
import io.quorumfence.coordinator.render.ApiReader;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.store.EventLog;
import io.quorumfence.coordinator.view.Event;
import io.quorumfence.coordinator.view.Health;
import io.quorumfence.coordinator.view.Status;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.coordinator.view.VmListing;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** {@code GET /v1/status} and the conditions of VMs. Belongs to the gate's loop. */
public final class StatusApi {
    private static final int EVENTS_READ = 200;

    private final GateLoop gate;
    private final CellPictures pictures;
    private final EventLog log;

    public StatusApi(GateLoop gate, CellPictures pictures, EventLog log) {
        this.gate = gate;
        this.pictures = pictures;
        this.log = log;
    }

    /** After {@link GateApi}, whose {@code /v1/vms/classes} is no VM. */
    public void mount(Router router) {
        router.get("/v1/status").handler(inCells(this::status));
        router.get("/v1/vms").handler(Bodies.handler(call -> {
            boolean withStopped = InventoryApi.wantsStopped(call);
            inCells((request, cells) -> vms(request, cells, withStopped)).handle(call);
        }));
        router.get("/v1/vms/:vm").handler(inCells(this::story));
    }

    private Handler<RoutingContext> inCells(BiConsumer<RoutingContext, List<CellPicture>> action) {
        return request -> {
            List<CellView> cells = Records.named(request, gate);
            if (cells.isEmpty()) {
                Reply.refusal(404, ApiRefusal.CELL_UNKNOWN, "this coordinator has no such cell")
                        .send(request);
            } else {
                action.accept(request, cells.stream().map(pictures::of).toList());
            }
        };
    }

    private void status(RoutingContext request, List<CellPicture> cells) {
        Reply.json(
                        200,
                        new Status(
                                worst(cells),
                                Callers.warnings(request),
                                cells.stream().map(CellPicture::status).toList()))
                .send(request);
    }

    static Health worst(List<CellPicture> cells) {
        return cells.stream()
                .map(cell -> cell.status().verdict())
                .max(Comparator.naturalOrder())
                .orElse(Health.HEALTHY);
    }

    private void vms(RoutingContext request, List<CellPicture> cells, boolean withStopped) {
        List<VmListing.CellVms> vms = cells.stream()
                .map(cell -> new VmListing.CellVms(
                        cell.status().cell(),
                        Stream.concat(
                                        cell.vms().values().stream(),
                                        withStopped ? pictures.stopped(cell).stream() : Stream.empty())
                                .toList()))
                .toList();
        Reply.json(200, new VmListing(vms)).send(request);
    }

    private void story(RoutingContext request, List<CellPicture> cells) {
        String text = request.pathParam("vm");
        List<VmId> found = VmUuid.parse(text).map(List::of).orElseGet(() -> named(text, cells));
        if (found.size() > 1) {
            Reply.badRequest("several VMs are named '" + StartRequestBody.shown(text) + "'; use one of " + found)
                    .send(request);
        } else if (found.isEmpty()) {
            unknown(text).send(request);
        } else {
            VmId vm = found.get(0);
            CellPicture cell = cells.stream()
                    .max(Comparator.<CellPicture, Boolean>comparing(
                                    one -> one.vms().containsKey(vm))
                            .thenComparing(one -> one.names().of(vm).isPresent()))
                    .orElseThrow();
            Optional<VmEntry> entry = catalog(cell).flatMap(catalog -> catalog.vm(vm));
            Optional<VmCondition> stopped =
                    pictures.planner(cell.view().state().cell()).flatMap(planner -> StoppedConditions.of(planner, vm));
            events(cell.status().cell(), vm)
                    .map(events -> VmStories.of(vm, cell, entry, stopped, events, ""))
                    .otherwise(why ->
                            VmStories.of(vm, cell, entry, stopped, List.of(), "the history's disk does not answer"))
                    .onSuccess(story -> story.map(told -> Reply.json(200, told))
                            .orElseGet(() -> unknown(text))
                            .send(request))
                    .onFailure(request::fail);
        }
    }

    /** A stopped VM's name counts only if no other VM has it. */
    private List<VmId> named(String name, List<CellPicture> cells) {
        List<VmId> present = withName(name, cells, cell -> cell.vms().keySet().stream());
        if (present.isEmpty()) {
            present = cells.stream()
                    .flatMap(cell -> catalog(cell).stream())
                    .flatMap(catalog -> catalog.stoppedNamed(name).stream())
                    .toList();
        }
        return !present.isEmpty()
                ? present
                : withName(
                        name,
                        cells,
                        cell -> Stream.concat(
                                cell.view().state().lastKnown().keySet().stream(),
                                catalog(cell).stream()
                                        .flatMap(catalog -> catalog.since(0).vms().stream())
                                        .map(VmEntry::vm)));
    }

    private static List<VmId> withName(String name, List<CellPicture> cells, Function<CellPicture, Stream<VmId>> vms) {
        return cells.stream()
                .flatMap(cell -> vms.apply(cell)
                        .filter(vm -> cell.names().of(vm).filter(name::equals).isPresent()))
                .distinct()
                .sorted()
                .toList();
    }

    private Optional<Catalog> catalog(CellPicture cell) {
        return pictures.planner(cell.view().state().cell()).map(Planner::catalog);
    }

    private Future<List<Event>> events(String cell, VmId vm) {
        List<Future<List<JsonObject>>> reads = Stream.concat(
                        Stream.of(new EventLog.Filter(cell, null, vm.toString(), null, 0, Long.MAX_VALUE)),
                        Stream.of("host-up", "fenced", "suspected", "planned", "failed", "host-down")
                                .map(kind -> new EventLog.Filter(cell, null, null, kind, 0, Long.MAX_VALUE)))
                .map(filter -> log.events(filter, EVENTS_READ))
                .toList();
        return Future.all(reads)
                .map(all -> reads.stream()
                        .flatMap(read -> read.result().stream())
                        .map(row -> ApiReader.read(row, Event.class))
                        .toList());
    }

    private static Reply unknown(String text) {
        return Reply.refusal(
                404, ApiRefusal.UNKNOWN_VM, "no VM '" + StartRequestBody.shown(text) + "' is known; see qf vms");
    }
}
