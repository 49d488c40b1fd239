package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Notifications.TestResult;
import io.quorumfence.coordinator.protocol.Notifications.TestResults;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code qf alert}: sends test messages, so that an operator finds a broken receiver before a failure does. */
@Command(
        name = "alert",
        description = "Tests the receivers of notifications.",
        subcommands = AlertCommand.TestCommand.class)
final class AlertCommand {

    /** Asks every coordinator, because any of them may have to send the next message. */
    @Command(
            name = "test",
            description = "Has each coordinator send a test message to each receiver. Exit code 1 if one fails.")
    static final class TestCommand extends Subcommand.InCell {
        @Override
        int run() {
            List<TestResult> results = new ArrayList<>();
            List<CliFault> faults = new ArrayList<>();
            for (URI address : qf.client().addresses()) {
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
                    qf,
                    ApiJson.object(new TestResults(results)),
                    results.stream().map(TestCommand::line).toList());
            return results.stream().allMatch(result -> result.trouble().isEmpty()) ? Exit.OK : Exit.DEGRADED;
        }

        private List<TestResult> test(URI address) {
            var answer = qf.client()
                    .connection(address)
                    .send("POST", inCell("/v1/notifications/test"), "{}", Duration.ofSeconds(90));
            List<TestResult> results = answer.ok().value(TestResults.class).results();
            if (results.isEmpty()) {
                throw new CliFault(
                        Exit.USAGE,
                        "the coordinator at " + address + " has no receivers"
                                + (cell == null ? "" : " for cell " + cell)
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
