package io.quorumfence.coordinator.cli;

import io.quorumfence.config.DurationText;
import io.quorumfence.coordinator.cli.CoordinatorClient.Answer;
import io.quorumfence.coordinator.protocol.BatchAnswer;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf start-request|fence-request|cancel}: the questions to the gate, whose verdicts give the exit code. */
final class RequestCommands {
    private static final int MULTI_STATUS = 207;

    private RequestCommands() {}

    @Command(
            name = "start-request",
            description = "Requests a permit to start a VM on another host. Exit code 0 ALLOW, 3 REFUSE, 4 PENDING.")
    static final class Start extends Subcommand.InCell {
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

        @Option(
                names = "--priority",
                paramLabel = "N",
                description = "-1000 to 1000, default 0; the higher starts first")
        private int priority;

        @Option(names = "--sibling", paramLabel = "HOST", description = "a peer that the caller trusts; several times")
        private List<String> siblings = new ArrayList<>();

        @Option(
                names = "--request-id",
                paramLabel = "ID",
                description = "the same id gets the same permit; give it to ask again")
        private @Nullable String requestId;

        @Option(names = "--wait", paramLabel = "SPAN", description = "wait for a verdict, at most 60s; for example 30s")
        private @Nullable String wait;

        @Override
        int run() {
            Duration limit =
                    wait == null ? Duration.ZERO : DurationText.read(wait).orElse(Duration.ZERO);
            if (batch != null) {
                return many(batch, limit);
            }
            if (vm == null || lastHost == null || destination == null) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(),
                        "Missing required options: --vm, --last-host and --destination, or --batch");
            }
            Requests.Start body = new Requests.Start(
                    vm, lastHost, destination, siblings.isEmpty() ? null : siblings, priority, cell, requestId, wait);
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
            return printBatch(qf, qf.client().post("/v1/start-requests/batch", body, limit));
        }
    }

    @Command(
            name = "fence-request",
            description = "Asks whether a host's VMs are proven stopped. Starts no fencing."
                    + " Exit code 0 ALLOW, 3 REFUSE, 4 PENDING.")
    static final class Fence extends Subcommand.InCell {
        @Parameters(paramLabel = "HOST", arity = "0..1", description = "id, address or alias")
        private @Nullable String host;

        @Option(names = "--host", paramLabel = "HOST", description = "the same, as an option")
        private @Nullable String hostOption;

        @Option(names = "--vm", paramLabel = "VM", description = "ask about this VM only: UUID or libvirt name")
        private @Nullable String vm;

        @Option(names = "--request-id", paramLabel = "ID", description = "repeats or continues an earlier request")
        private @Nullable String requestId;

        @Option(names = "--wait", paramLabel = "SPAN", description = "wait for a verdict, at most 60s; for example 30s")
        private String wait = "0s";

        @Override
        int run() {
            if ((host == null) == (hostOption == null)) {
                throw new CliFault(Exit.USAGE, "name exactly one host: qf fence-request HOST");
            }
            Requests.Fence body = new Requests.Fence(
                    Objects.requireNonNullElse(host, String.valueOf(hostOption)), vm, cell, requestId, wait);
            return print(
                    qf,
                    qf.client()
                            .post(
                                    "/v1/fence-requests",
                                    ApiJson.object(body),
                                    DurationText.read(wait).orElse(Duration.ZERO)),
                    FenceVerdict.class,
                    DecisionScreen::of);
        }
    }

    @Command(name = "cancel", description = "Cancels a start request and ends its permit, unless that is redeemed.")
    static final class Cancel extends Subcommand {
        @Parameters(paramLabel = "REQUEST-ID")
        private String id;

        @Override
        int run() {
            if (!id.matches("[A-Za-z0-9._:-]{1,64}")) {
                throw new CliFault(Exit.USAGE, "'" + id + "' is not a request id");
            }
            Received<StartAnswer> cancelled =
                    qf.client().delete("/v1/start-requests/" + id).ok().as(StartAnswer.class);
            cancelled.print(qf, List.of(DecisionScreen.detail(cancelled.value())));
            return Exit.OK;
        }
    }

    /** Prints an answer of the gate and says how to exit. */
    static <T extends Record> int print(Qf qf, Answer answer, Class<T> type, Function<T, List<String>> form) {
        String verdict = answer.text("verdict");
        if (verdict.isEmpty()) {
            throw answer.fault();
        }
        Received<T> judged = answer.as(type);
        judged.print(qf, form.apply(judged.value()));
        return switch (verdict) {
            case "ALLOW" -> Exit.OK;
            case "PENDING" -> Exit.PENDING;
            default -> Exit.REFUSED;
        };
    }

    /** Prints many answers and says how to exit: refused outweighs pending, pending outweighs allowed. */
    static int printBatch(Qf qf, Answer answer) {
        Received<BatchAnswer> batch = answer.expect("", MULTI_STATUS).as(BatchAnswer.class);
        batch.print(qf, DecisionScreen.of(batch.value()));
        Map<String, Integer> counts = batch.value().counts();
        int open = counts.getOrDefault("PENDING", 0);
        if (counts.getOrDefault("ALLOW", 0) + open < batch.value().results().size()) {
            return Exit.REFUSED;
        }
        return open > 0 ? Exit.PENDING : Exit.OK;
    }
}
