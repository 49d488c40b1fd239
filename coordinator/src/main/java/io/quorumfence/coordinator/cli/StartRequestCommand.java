package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cli.CoordinatorClient.Answer;
import io.quorumfence.coordinator.config.Spans;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.coordinator.view.StartAnswer;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code qf start-request}. */
@Command(
        name = "start-request",
        description = "Requests a permit to start a VM on another host. Exit code 0 ALLOW, 3 REFUSE, 4 PENDING.")
final class StartRequestCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Option(names = "--vm", paramLabel = "VM", description = "UUID or libvirt name")
    private @Nullable String vm;

    @Option(names = "--last-host", paramLabel = "HOST", description = "where it ran last")
    private @Nullable String lastHost;

    @Option(names = "--destination", paramLabel = "HOST", description = "where it is to start")
    private @Nullable String destination;

    @Option(
            names = "--batch",
            paramLabel = "FILE",
            description = "instead: many requests at once, a JSON list of {vm, lastHost, destination, priority,"
                    + " siblings, requestId}; - reads it from standard input")
    private @Nullable Path batch;

    @Option(names = "--priority", paramLabel = "N", description = "-1000 to 1000, default 0; the higher starts first")
    private int priority;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(names = "--sibling", paramLabel = "HOST", description = "a peer that the caller trusts; several times")
    private List<String> siblings = new ArrayList<>();

    @Mixin
    private CellOption cell = new CellOption();

    @Option(
            names = "--request-id",
            paramLabel = "ID",
            description = "the same id gets the same permit; give it to ask again")
    private @Nullable String requestId;

    @Option(names = "--wait", paramLabel = "SPAN", description = "wait for a verdict, at most 60s; for example 30s")
    private @Nullable String wait;

    @Override
    public Integer call() {
        Duration limit = wait == null ? Duration.ZERO : Spans.parse(wait).orElse(Duration.ZERO);
        if (batch != null) {
            return many(batch, limit);
        }
        if (vm == null || lastHost == null || destination == null) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "Missing required options: --vm, --last-host and --destination, or --batch");
        }
        Requests.Start body = new Requests.Start(
                vm, lastHost, destination, siblings.isEmpty() ? null : siblings, priority, cell.name, requestId, wait);
        return print(
                qf,
                qf.client().post("/v1/start-requests", ApiJson.object(body), limit),
                StartAnswer.class,
                DecisionScreen::of);
    }

    private int many(Path file, Duration limit) {
        if (vm != null || lastHost != null || destination != null || requestId != null) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--batch goes with --wait only: the rest belongs in the file");
        }
        JsonObject body = new JsonObject();
        try {
            boolean isInput = file.toString().equals("-");
            String text = isInput ? SmallFile.standardInput() : SmallFile.text(file);
            body.put("requests", new JsonArray(text));
        } catch (SmallFile.TooLarge e) {
            throw new CliFault(Exit.USAGE, "--batch " + e.getMessage());
        } catch (IOException e) {
            throw new CliFault(Exit.USAGE, "--batch " + file + " cannot be read");
        } catch (DecodeException e) {
            throw new CliFault(Exit.USAGE, "--batch " + file + " is not a JSON list of start requests");
        }
        if (wait != null) {
            body.put("wait", wait);
        }
        return BatchScreen.print(qf, qf.client().post("/v1/start-requests/batch", body, limit));
    }

    /** Prints an answer of the gate and says how to exit. */
    static <T extends Record> int print(Qf qf, Answer answer, Class<T> type, Function<T, List<String>> form) {
        String verdict = answer.text("verdict");
        if (verdict.isEmpty()) {
            throw CoordinatorClient.fault(answer);
        }
        Received<T> judged = Received.of(answer.body(), type);
        judged.print(qf, form.apply(judged.value()));
        return switch (verdict) {
            case "ALLOW" -> Exit.OK;
            case "PENDING" -> Exit.PENDING;
            default -> Exit.REFUSED;
        };
    }
}
