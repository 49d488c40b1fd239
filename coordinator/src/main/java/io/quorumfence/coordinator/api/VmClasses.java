package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.ClassAnswer;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.status.RecordView.Exempt;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** VMs that are not protected: lists them, and takes an operator's wish to an agent that answers. */
final class VmClasses {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");
    private static final Set<String> CLASSES = Set.of("ignore", "protected");
    private static final Set<String> FIELDS = Set.of("class", "by", "why");
    private static final String FORM =
            "the body must be {\"class\": ignore or protected, \"by\": who, \"why\": the reason}";

    private VmClasses() {}

    private record Wish(VmId vm, String vmClass, String by, String why) {}

    static void list(RoutingContext request, GateLoop gate) {
        JsonArray cells = new JsonArray();
        for (CellView view : Records.named(request, gate)) {
            JsonArray vms = new JsonArray();
            view.record().ifPresent(record -> record.exempt().forEach(entry -> vms.add(json(entry))));
            cells.add(new JsonObject()
                    .put("cell", view.state().cell().value())
                    .put("known", view.record().isPresent())
                    .put("notProtected", vms)
                    .put("bestEffort", bestEffort(view)));
        }
        Reply.json(200, new JsonObject().put("cells", cells)).send(request);
    }

    /** As this coordinator last saw their definitions. */
    private static JsonArray bestEffort(CellView view) {
        JsonArray vms = new JsonArray();
        view.state().lastKnown().entrySet().stream()
                .filter(known -> known.getValue().isBestEffort())
                .sorted(Map.Entry.comparingByKey())
                .forEach(known -> vms.add(new JsonObject()
                        .put("vm", known.getKey().toString())
                        .put("host", known.getValue().host().value())));
        return vms;
    }

    private static JsonObject json(Exempt entry) {
        return new JsonObject()
                .put("vm", entry.vm().toString())
                .put("class", entry.vmClass())
                .put("by", entry.by())
                .put("why", entry.why())
                .put("awaited", entry.awaited());
    }

    static void change(RoutingContext request, GateLoop gate) {
        Optional<Wish> asked =
                WishBody.read(request, FIELDS, FORM, body -> wish(request, body, Names.of(request, gate)));
        Optional<CellView> only = asked.isEmpty() ? Optional.empty() : Records.only(request, gate);
        if (only.isEmpty()) {
            return;
        }
        Wish wish = asked.get();
        CellView view = only.get();
        Optional<HostId> agent = Records.answering(view).stream().findFirst();
        if (agent.isEmpty()) {
            Reply.problem(503, "no-agents", "The class was not changed", "no agent of the cell answers", true)
                    .send(request);
            return;
        }
        String prefix = "[vm-class vm=" + wish.vm() + " class=" + wish.vmClass() + " by=\"" + wish.by() + "\"]";
        gate.vmClass(view.state().cell(), agent.get(), wish.vm(), wish.vmClass(), wish.by(), wish.why())
                .onSuccess(answer -> {
                    LOG.warn("{} {}: {} {}", prefix, answer.status(), wish.why(), answer.code());
                    form(wish.vm(), answer).send(request);
                })
                .onFailure(request::fail);
    }

    private static Wish wish(RoutingContext request, JsonObject body, Names names) throws BadBody {
        String vmClass = OneHost.text(body, "class");
        String by = Callers.by(request, body);
        String why = OneHost.text(body, "why");
        if (!CLASSES.contains(vmClass)) {
            throw new BadBody("class must be ignore or protected, not '" + vmClass + "'");
        }
        if (by.length() > Exemption.BY_MAX || why.length() > Exemption.WHY_MAX) {
            throw new BadBody("by has at most " + Exemption.BY_MAX + " characters and why " + Exemption.WHY_MAX
                    + ": both stand in the cell record");
        }
        return new Wish(names.vm("vm", request.pathParam("vm")), vmClass, by, why);
    }

    private static Reply form(VmId vm, ClassAnswer answer) {
        return answer.isDone()
                ? Reply.json(
                        200,
                        new JsonObject()
                                .put("vm", vm.toString())
                                .put("class", answer.vmClass())
                                .put("awaited", new JsonArray(answer.awaited())))
                : Reply.problem(
                        answer.status(),
                        answer.code(),
                        "The class was not changed",
                        answer.detail(),
                        answer.status() == 503);
    }
}
