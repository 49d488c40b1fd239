package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.Notifications.TestResult;
import io.quorumfence.coordinator.view.Notifications.TestResults;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** {@code qf alert}. */
@Command(
        name = "alert",
        description = "Tests the receivers of notifications.",
        subcommands = AlertCommand.TestCommand.class)
final class AlertCommand {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    /** Asks every coordinator, because any of them may have to send the next message. */
    @Command(
            name = "test",
            description = "Has each coordinator send a test message to each receiver. Exit code 1 if one fails.")
    static final class TestCommand implements Callable<Integer> {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private AlertCommand parent;

        @Mixin
        private CellOption cell = new CellOption();

        @Override
        public Integer call() {
            List<TestResult> results = new ArrayList<>();
            List<CliFault> faults = new ArrayList<>();
            for (URI address : parent.qf.client().addresses()) {
                try {
                    results.addAll(test(address));
                } catch (CliFault fault) {
                    faults.add(fault);
                    results.add(new TestResult("", address.toString(), "", String.valueOf(fault.getMessage())));
                }
            }
            if (faults.size() == results.size()) {
                throw faults.get(0);
            }
            Text.print(
                    parent.qf,
                    ApiJson.object(new TestResults(results)),
                    results.stream().map(TestCommand::line).toList());
            return results.stream().allMatch(result -> result.trouble().isEmpty()) ? Exit.OK : Exit.DEGRADED;
        }

        private List<TestResult> test(URI address) {
            CoordinatorClient.Answer answer = parent.qf
                    .client()
                    .connection(address)
                    .send(
                            "POST",
                            "/v1/notifications/test" + Text.inCell(cell.name),
                            new JsonObject(),
                            Duration.ofSeconds(90));
            if (answer.status() != 200) {
                throw CoordinatorClient.fault(answer);
            }
            List<TestResult> results =
                    Received.of(answer.body(), TestResults.class).value().results();
            if (results.isEmpty()) {
                throw new CliFault(
                        Exit.USAGE,
                        "the coordinator at " + address + " has no receivers"
                                + (cell.name == null ? "" : " for cell " + cell.name)
                                + "; add some to the cell file and run qf cell apply");
            }
            return results;
        }

        private static String line(TestResult result) {
            String route = result.receiver().isEmpty()
                    ? result.coordinator()
                    : result.coordinator() + " -> " + result.receiver();
            return Text.printable(
                    result.trouble().isEmpty() ? "OK    " + route : "FAIL  " + route + ": " + result.trouble());
        }
    }
}
