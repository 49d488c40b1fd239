package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cli.CoordinatorClient.Answer;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.Host;
import io.quorumfence.coordinator.view.HostDetail;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.coordinator.view.VmCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf host confirm-dead HOST}: says what it will allow, asks for the host's name, and waits for the proof. */
@Command(
        name = "confirm-dead",
        description = "Confirms that a host is dead, so that its VMs may start elsewhere. First make sure that it is"
                + " powered off. A host that is only cut off may be frozen or on hold, and write to the VMs' disks"
                + " again when its link returns. Exit code 0 fenced, 3 refused, 4 not fenced yet.")
final class ConfirmDeadCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private HostCommand parent;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private NamedHost host;

    @Mixin
    private ByOption by = new ByOption();

    @Option(
            names = "--why",
            required = true,
            paramLabel = "TEXT",
            description = "kept in the cell record and the journals")
    @SuppressWarnings("NullAway.Init")
    private String why;

    @Option(
            names = "--confirm",
            paramLabel = "HOST",
            description = "for scripts: the host's name, instead of typing it")
    private @Nullable String confirmed;

    @Option(names = "--override-storm", description = "fence the host although the storm guard's limit is reached")
    private boolean overrideStorm;

    @Option(
            names = "--limit",
            paramLabel = "SECONDS",
            description = "how long to wait until it is fenced; default 45, more on slow storage")
    private @Nullable Integer limit;

    @Override
    public Integer call() {
        FencingDialog dialog = new FencingDialog(parent.qf(), host, 45_000);
        HostDetail shown = dialog.look().value();
        HostDetail.Incarnation life = shown.life();
        if (life == null) {
            throw new CliFault(Exit.REFUSED, "NOT confirmed: " + host.name() + " has never joined the cell");
        }
        dialog.confirm(statement(shown), confirmed, "NOT confirmed: ");
        Requests.Confirmation body = new Requests.Confirmation(
                host.name(), life.counter(), String.valueOf(life.bootId()), by.name, why, overrideStorm);
        Answer answer = parent.qf().client().post(host.path("/confirm-dead"), ApiJson.object(body), Duration.ZERO);
        if (answer.status() != 202) {
            throw Received.fault(answer, "NOT confirmed: ");
        }
        return dialog.awaitProof(life.counter(), limit);
    }

    private List<String> statement(HostDetail shown) {
        Host summary = shown.summary();
        List<String> lines = new ArrayList<>(List.of(Explanations.hostState(summary)));
        summary.seenBy().forEach(seen -> lines.add(Explanations.observer(summary, seen)));
        Map<String, String> names = new HashMap<>(Objects.requireNonNullElse(summary.lastVmNames(), Map.of()));
        Set<String> vms =
                new TreeSet<>(shown.lost() == null ? List.of() : shown.lost().vms());
        for (VmCondition vm : Text.orNone(shown.vmConditions())) {
            names.put(vm.vm(), vm.name());
            vms.add(vm.vm());
        }
        Explanations.suspension(summary.condition()).ifPresent(lines::add);
        lines.add("A silent host that is on hold, or has the action freeze, may still have its VMs.");
        lines.add("");
        lines.add("You are confirming that " + host.name() + " is powered off. These VMs may then start elsewhere:");
        vms.stream().map(vm -> "  " + Text.vm(vm, names.get(vm))).sorted().forEach(lines::add);
        if (vms.isEmpty() || shown.lost() == null || !shown.lost().code().isEmpty()) {
            lines.add("  any VM that it has; its list is empty or not known in full");
        }
        lines.add("If it is still running, they run twice and damage their disks."
                + (overrideStorm ? " The storm guard is overridden." : ""));
        return lines;
    }
}
