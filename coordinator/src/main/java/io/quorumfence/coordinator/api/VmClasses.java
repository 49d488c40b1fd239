package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.agents.ClassAnswer;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.ClassList;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.VmNames;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** VMs that are not protected: lists them, and takes an operator's wish to an agent that answers. */
final class VmClasses {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");
    private static final Set<String> CLASSES = Set.of("ignore", "protected");

    private VmClasses() {}

    private record Wish(VmId vm, String vmClass, String by, String why) {}

    static void list(RoutingContext request, GateLoop gate, VmNames names) {
        List<ClassList.CellClasses> cells = Records.named(request, gate).stream()
                .map(view -> new ClassList.CellClasses(
                        view.state().cell().value(),
                        view.record().isPresent(),
                        notProtected(view, names),
                        bestEffort(view, names)))
                .toList();
        Reply.json(200, new ClassList(cells)).send(request);
    }

    private static List<ClassList.Unprotected> notProtected(CellView view, VmNames names) {
        return view.record().stream()
                .flatMap(record -> record.exempt().stream())
                .map(entry -> new ClassList.Unprotected(
                        entry.vm().toString(),
                        names.of(entry.vm()).orElse(null),
                        entry.vmClass(),
                        entry.by(),
                        entry.why(),
                        entry.awaited()))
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

    static void change(RoutingContext request, GateLoop gate) throws BadBody {
        Wish wish = wish(request, Names.of(request, gate));
        CellView view = Records.only(request, gate);
        Optional<HostId> agent = Records.answering(view).stream().findFirst();
        if (agent.isEmpty()) {
            Reply.refusal(503, ApiRefusal.NO_AGENTS, "no agent of the cell answers")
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

    private static Wish wish(RoutingContext request, Names names) throws BadBody {
        var body = Bodies.attributed(request, Requests.ClassChange.class);
        String vmClass = Bodies.line("class", body.vmClass());
        String by = body.by();
        String why = Bodies.line("why", body.why());
        if (!CLASSES.contains(vmClass)) {
            throw new BadBody("class must be ignore or protected, not '" + vmClass + "'");
        }
        if (by.length() > Exemption.BY_MAX || why.length() > Exemption.WHY_MAX) {
            throw new BadBody("by has at most " + Exemption.BY_MAX + " characters and why " + Exemption.WHY_MAX
                    + ": both are stored in the cell record");
        }
        return new Wish(names.vm("vm", request.pathParam("vm")), vmClass, by, why);
    }

    private static Reply form(VmId vm, ClassAnswer answer) {
        return answer.isDone()
                ? Reply.json(200, new Receipts.VmClass(vm.toString(), answer.vmClass(), answer.awaited()))
                : Reply.relayed(answer.status(), answer.code(), answer.detail());
    }
}
