package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Decisions;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.coordinator.protocol.VmStory;
import io.vertx.core.json.JsonObject;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code qf explain vm|host|request}. Changes nothing. */
@Command(name = "explain", description = "Says in plain sentences what happened to a VM, a host or a request.")
final class ExplainCommand {
    private static final String HISTORY = "/v1/decisions?limit=1000";

    @ParentCommand
    private Qf qf;

    @Command(name = "host", description = "The host's state, who sees it, and whether it can be fenced.")
    void host(
            @Parameters(paramLabel = "HOST") String host,
            @Option(names = "--cell", paramLabel = "CELL", description = "only this cell, if there are several")
                    @Nullable
                    String cell) {
        print(Explanations.host(qf.read("/v1/hosts/" + Text.encoded(host) + Text.inCell(cell), HostDetail.class)));
    }

    @Command(name = "vm", description = "The VM's state, the reason and next step if it is down, and its history.")
    void vm(
            @Parameters(paramLabel = "VM", description = "UUID or name") String named,
            @Option(names = "--cell", paramLabel = "CELL") @Nullable String cell) {
        CoordinatorClient.Answer answer = qf.client()
                .look("/v1/vms/" + Text.encoded(named) + Text.inCell(cell))
                .ok();
        List<String> lines = Explanations.vm(answer.value(VmStory.class), ZoneId.systemDefault());
        Text.print(qf, explanation(lines).put("story", answer.body()), lines);
    }

    @Command(name = "request", description = "How a start or fence request was decided, and on what evidence.")
    void request(@Parameters(paramLabel = "ID") String id) {
        CoordinatorClient client = qf.client();
        List<String> lines = new ArrayList<>();
        CoordinatorClient.Answer history = client.look(HISTORY);
        List<Judged> verdicts = new ArrayList<>();
        if (history.status() == 200) {
            Judged.all(history.value(Decisions.class)).stream()
                    .filter(row -> row.id().equals(id))
                    .forEach(verdicts::add);
        } else {
            lines.add("The history could not be read: " + history.text("detail") + ".");
        }
        if (verdicts.isEmpty()) {
            verdicts.add(current(client, id));
        }
        verdicts.forEach(verdict -> lines.add(verdict.sentence()));
        lines.addAll(verdicts.get(verdicts.size() - 1).grounds());
        print(lines);
    }

    /** Only for what the history lacks: the gate counts a look at a request as the delivery of its verdict. */
    private static Judged current(CoordinatorClient client, String id) {
        for (String path : List.of("/v1/start-requests/", "/v1/fence-requests/")) {
            CoordinatorClient.Answer answer = client.look(path + Text.encoded(id));
            if (!answer.text("verdict").isEmpty()) {
                return path.contains("fence")
                        ? Judged.of(answer.value(FenceVerdict.class))
                        : Judged.of(answer.value(StartAnswer.class));
            }
            if (answer.status() != 404) {
                throw answer.fault();
            }
        }
        throw new CliFault(Exit.USAGE, "this coordinator knows no request '" + id + "'; see qf decisions");
    }

    private void print(List<String> lines) {
        Text.print(qf, explanation(lines), lines);
    }

    private static JsonObject explanation(List<String> lines) {
        return JsonObject.of(
                "explanation",
                lines.stream()
                        .filter(line -> !line.isEmpty())
                        .map(String::strip)
                        .toList());
    }
}
