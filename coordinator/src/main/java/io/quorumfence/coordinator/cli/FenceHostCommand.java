package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.HostDetail;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf host fence HOST}: names the VMs that it will stop, asks for the host's name, and waits for the proof. */
@Command(
        name = "fence",
        description = "Has a host fenced whose agent is away, or whose disks or libvirt hang. That stops its VMs, so"
                + " that they may start elsewhere. Exit code 0 fenced, 3 refused, 4 not fenced yet.")
final class FenceHostCommand implements Callable<Integer> {
    private static final String REFUSED = "NOT fenced: ";

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private HostCommand parent;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private NamedHost host;

    @Mixin
    private ByOption by = new ByOption();

    @Option(names = "--why", required = true, paramLabel = "TEXT", description = "kept in the history and the journals")
    @SuppressWarnings("NullAway.Init")
    private String why;

    @Option(
            names = "--confirm",
            paramLabel = "HOST",
            description = "for scripts: the host's name, instead of typing it")
    private @Nullable String confirmed;

    @Option(
            names = "--limit",
            paramLabel = "SECONDS",
            description = "how long to wait until it is fenced; default 90, more on slow storage")
    private @Nullable Integer limit;

    @Override
    public Integer call() {
        Qf qf = parent.qf();
        FencingDialog dialog = new FencingDialog(qf, host, 90_000);
        HostDetail shown = dialog.look().value();
        List<String> statement = new ArrayList<>(List.of(
                Explanations.hostState(shown.summary()),
                "",
                "Fencing resets " + host.name() + " or powers it off. All its VMs stop without a shutdown."));
        Text.orNone(shown.vmConditions()).forEach(vm -> statement.add("  " + Text.vm(vm.vm(), vm.name())));
        statement.add("qf plan --lose " + host.name() + " shows whether other hosts can take them.");
        dialog.confirm(statement, confirmed, REFUSED);
        CoordinatorClient.Answer answer = qf.client()
                .post(host.path("/fence"), ApiJson.object(new Requests.HostFence(by.name, why)), Duration.ZERO);
        if (answer.status() != 202) {
            throw Received.fault(answer, REFUSED);
        }
        Receipts.Confirmed taken =
                Received.of(answer.body(), Receipts.Confirmed.class).value();
        if (!qf.wantsJson()) {
            taken.refusedBy()
                    .forEach(no -> qf.out()
                            .println(Text.printable(no.agent() + " refused, and may prevent the fencing: " + no.code()
                                    + ": " + no.detail())));
            qf.out().flush();
        }
        return dialog.awaitProof(taken.counter(), limit);
    }
}
