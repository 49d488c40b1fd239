package io.quorumfence.coordinator.api;

import static io.quorumfence.coordinator.api.HostViews.texts;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.VmUuid;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.protocol.ClassList;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.Status;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmListing;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.status.CellPictures;
import io.quorumfence.coordinator.status.VmStories;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.StoppedConditions;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** {@code GET /v1/status} and the conditions of VMs. Belongs to the gate's loop. */
public final class StatusApi {
    private static final int EVENTS_READ = 200;

    private final GateLoop gate;
    private final CellPictures pictures;
    private final History log;

    public StatusApi(GateLoop gate, CellPictures pictures, History log) {
        this.gate = gate;
        this.pictures = pictures;
        this.log = log;
    }

    public void mount(Router router) {
        Bodies.get(router, "/v1/status", this::status);
        Bodies.get(router, "/v1/vms", this::vms);
        Bodies.get(router, "/v1/vms/classes", this::classes); // before the next route, because it is no VM
        Bodies.get(router, "/v1/vms/:vm", this::story);
    }

    private List<CellPicture> cells(RoutingContext request) throws Refused {
        return Records.some(request, gate).stream().map(pictures::of).toList();
    }

    private void status(RoutingContext request) throws Refused {
        List<CellPicture> cells = cells(request);
        Reply.ok(
                request,
                new Status(
                        worst(cells),
                        Callers.warnings(request),
                        cells.stream().map(CellPicture::status).toList()));
    }

    static Health worst(List<CellPicture> cells) {
        return cells.stream()
                .map(cell -> cell.status().verdict())
                .max(Comparator.naturalOrder())
                .orElse(Health.HEALTHY);
    }

    private void vms(RoutingContext request) throws Refused {
        boolean withStopped = wantsStopped(request);
        List<VmListing.CellVms> vms = cells(request).stream()
                .map(cell -> new VmListing.CellVms(
                        cell.status().cell(),
                        Stream.concat(
                                        cell.vms().values().stream(),
                                        withStopped ? pictures.stopped(cell).stream() : Stream.empty())
                                .toList()))
                .toList();
        Reply.ok(request, new VmListing(vms));
    }

    private void story(RoutingContext request) throws Refused {
        List<CellPicture> cells = cells(request);
        String text = request.pathParam("vm");
        List<VmId> found = VmUuid.parse(text).map(List::of).orElseGet(() -> named(text, cells));
        if (found.size() > 1) {
            throw new Refused("several VMs are named '" + StartRequestBody.shown(text) + "'; use one of " + found);
        }
        if (found.isEmpty()) {
            throw new Refused(unknown(text));
        }
        VmId vm = found.get(0);
        CellPicture cell = cells.stream()
                .max(Comparator.<CellPicture, Boolean>comparing(one -> one.vms().containsKey(vm))
                        .thenComparing(one -> one.names().of(vm).isPresent()))
                .orElseThrow();
        Optional<VmEntry> entry = catalog(cell).flatMap(catalog -> catalog.vm(vm));
        Optional<VmCondition> stopped =
                pictures.planner(cell.view().cell()).flatMap(planner -> StoppedConditions.of(planner, vm));
        events(cell.status().cell(), vm)
                .map(events -> VmStories.of(vm, cell, entry, stopped, events, ""))
                .otherwise(
                        why -> VmStories.of(vm, cell, entry, stopped, List.of(), "the history's disk does not answer"))
                .onSuccess(story -> story.map(told -> Reply.json(200, told))
                        .orElseGet(() -> unknown(text))
                        .send(request))
                .onFailure(request::fail);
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
        return pictures.planner(cell.view().cell()).map(Planner::catalog);
    }

    private Future<List<Event>> events(String cell, VmId vm) {
        List<Future<List<JsonObject>>> reads = Stream.concat(
                        Stream.of(new History.Filter(cell, null, vm.toString(), null, 0, Long.MAX_VALUE)),
                        Stream.of("host-up", "fenced", "suspected", "planned", "failed", "host-down")
                                .map(kind -> new History.Filter(cell, null, null, kind, 0, Long.MAX_VALUE)))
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

    private void classes(RoutingContext request) {
        VmNames names = pictures.names();
        List<ClassList.CellClasses> cells = Records.named(request, gate).stream()
                .map(view -> new ClassList.CellClasses(
                        view.cell().value(),
                        view.record().isPresent(),
                        notProtected(view, names),
                        bestEffort(view, names)))
                .toList();
        Reply.ok(request, new ClassList(cells));
    }

    private static List<ClassList.Unprotected> notProtected(CellView view, VmNames names) {
        return view.record().stream()
                .flatMap(record -> record.exemptions().stream())
                .map(entry -> new ClassList.Unprotected(
                        entry.vm().toString(),
                        names.of(entry.vm()).orElse(null),
                        entry.vmClass(),
                        entry.by(),
                        entry.why(),
                        texts(entry.awaited())))
                .toList();
    }

    /** As this coordinator last saw their definitions. */
    private static List<ClassList.BestEffort> bestEffort(CellView view, VmNames names) {
        return view.state().lastKnown().entrySet().stream()
                .filter(known -> known.getValue().isBestEffort())
                .sorted(Map.Entry.comparingByKey())
                .map(known -> new ClassList.BestEffort(
                        known.getKey().toString(),
                        names.of(known.getKey()).orElse(null),
                        known.getValue().host().value()))
                .toList();
    }

    /** Whether the caller has asked for the stopped VMs too. */
    static boolean wantsStopped(RoutingContext request) throws Refused {
        String text = Objects.requireNonNullElse(request.queryParams().get("stopped"), "false");
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1", "" -> true;
            case "false", "no", "0" -> false;
            default -> throw new Refused("stopped must be true or false");
        };
    }
}
