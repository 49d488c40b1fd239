package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.config.Spans;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.FenceVerdict;
import io.quorumfence.coordinator.view.Requests;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code qf fence-request}. */
@Command(
        name = "fence-request",
        description = "Asks whether a host's VMs are proven stopped. Starts no fencing."
                + " Exit code 0 ALLOW, 3 REFUSE, 4 PENDING.")
final class FenceRequestCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Parameters(paramLabel = "HOST", arity = "0..1", description = "id, address or alias")
    private @Nullable String host;

    @Option(names = "--host", paramLabel = "HOST", description = "the same, as an option")
    private @Nullable String hostOption;

    @Option(names = "--vm", paramLabel = "VM", description = "ask about this VM only: UUID or libvirt name")
    private @Nullable String vm;

    @Mixin
    private CellOption cell = new CellOption();

    @Option(names = "--request-id", paramLabel = "ID", description = "repeats or continues an earlier request")
    private @Nullable String requestId;

    @Option(names = "--wait", paramLabel = "SPAN", description = "wait for a verdict, at most 60s; for example 30s")
    private String wait = "0s";

    @Override
    public Integer call() {
        if ((host == null) == (hostOption == null)) {
            throw new CliFault(Exit.USAGE, "name exactly one host: qf fence-request HOST");
        }
        Requests.Fence body = new Requests.Fence(
                Objects.requireNonNullElse(host, String.valueOf(hostOption)), vm, cell.name, requestId, wait);
        return StartRequestCommand.print(
                qf,
                qf.client()
                        .post(
                                "/v1/fence-requests",
                                ApiJson.object(body),
                                Spans.parse(wait).orElse(Duration.ZERO)),
                FenceVerdict.class,
                DecisionScreen::of);
    }
}
