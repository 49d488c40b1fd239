package io.quorumfence.coordinator.cli;

import static io.quorumfence.coordinator.cli.Screens.objects;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code qf explain vm|host|request}. Changes nothing. */
@Command(name = "explain", description = "Says in plain sentences what happened to a VM, a host or a request.")
final class ExplainCommand {
    private static final String HISTORY = "/v1/decisions?limit=1000";

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Command(name = "host", description = "The host's state, who sees it, and whether it can be fenced.")
    void host(@Mixin NamedHost host) {
        print(Explanations.host(qf.client().get(host.path(""))));
    }

    @Command(name = "vm", description = "Where the VM is, how it is protected, and why it was last refused or moved.")
    void vm(
            @Parameters(paramLabel = "VM", description = "UUID or name") String named,
            @Option(names = "--cell", paramLabel = "CELL") @Nullable String cell) {
        CoordinatorClient client = qf.client();
        List<JsonObject> cells = CellPages.cells(client, cell);
        List<VmInventory.Row> rows = VmInventory.of(cells, client.get("/v1/vms/classes")).rows().stream()
                .filter(row -> row.vm().equalsIgnoreCase(named) || row.name().equals(named))
                .toList();
        List<String> ids = rows.stream().map(VmInventory.Row::vm).distinct().toList();
        if (ids.size() > 1) {
            throw new CliFault(Exit.USAGE, "several VMs are named '" + named + "': " + String.join(", ", ids));
        }
        String id = ids.isEmpty() ? named : ids.get(0);
        List<String> lines = new ArrayList<>();
        rows.forEach(row -> lines.addAll(placement(row, cells)));
        List<JsonObject> verdicts = history(client, lines).stream()
                .filter(row -> id.equalsIgnoreCase(row.getString("vm")))
                .toList();
        if (rows.isEmpty()) {
            if (verdicts.isEmpty()) {
                throw new CliFault(Exit.USAGE, "no VM '" + named + "' is known; see qf vm list --all");
            }
            lines.add("VM " + id + " is not listed by any host.");
        }
        if (!verdicts.isEmpty()) {
            lines.addAll(course(verdicts.subList(verdicts.size() - 1, verdicts.size())));
        }
        print(lines);
    }

    @Command(name = "request", description = "How a start or fence request was decided, and on what evidence.")
    void request(@Parameters(paramLabel = "ID") String id) {
        CoordinatorClient client = qf.client();
        List<String> lines = new ArrayList<>();
        List<JsonObject> verdicts = history(client, lines).stream()
                .filter(row -> id.equals(row.getString("id")))
                .toList();
        lines.addAll(course(verdicts.isEmpty() ? List.of(current(client, id)) : verdicts));
        print(lines);
    }

    /** Only for what the history lacks: the gate counts a look at a request as the delivery of its verdict. */
    private static JsonObject current(CoordinatorClient client, String id) {
        for (String path : List.of("/v1/start-requests/", "/v1/fence-requests/")) {
            CoordinatorClient.Answer answer = client.look(path + URLEncoder.encode(id, StandardCharsets.UTF_8));
            if (answer.body().containsKey("verdict")) {
                return answer.body().mergeIn(answer.body().getJsonObject("request", new JsonObject()));
            }
            if (answer.status() != 404) {
                throw CoordinatorClient.fault(answer);
            }
        }
        throw new CliFault(Exit.USAGE, "this coordinator knows no request '" + id + "'; see qf decisions");
    }

    private static List<JsonObject> history(CoordinatorClient client, List<String> lines) {
        CoordinatorClient.Answer answer = client.look(HISTORY);
        if (answer.status() != 200) {
            lines.add("The history could not be read: " + answer.text("detail") + ".");
        }
        return Explanations.verdicts(answer.body());
    }

    private static List<String> placement(VmInventory.Row row, List<JsonObject> cells) {
        List<String> lines = new ArrayList<>(List.of(row.whereabouts(), Explanations.vmClass(row.vmClass())));
        cells.stream()
                .filter(cell -> cell.getString("cell").equals(row.cell()))
                .flatMap(cell -> objects(cell, "hosts").stream())
                .filter(host -> host.getString("host").equals(row.host()))
                .forEach(host -> {
                    lines.add(Explanations.hostState(host));
                    Explanations.outlook(host).ifPresent(lines::add);
                });
        return lines;
    }

    private static List<String> course(List<JsonObject> verdicts) {
        return Stream.concat(
                        verdicts.stream().map(Explanations::verdict),
                        Explanations.grounds(verdicts.get(verdicts.size() - 1)).stream())
                .toList();
    }

    private void print(List<String> sentences) {
        if (qf.wantsJson()) {
            qf.out()
                    .println(JsonObject.of("explanation", new JsonArray(sentences))
                            .encodePrettily());
        } else {
            sentences.forEach(sentence -> qf.out().println(Screens.printable(sentence)));
        }
        qf.out().flush();
    }
}
