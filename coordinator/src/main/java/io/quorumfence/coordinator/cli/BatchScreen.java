package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cli.CoordinatorClient.Answer;
import io.quorumfence.coordinator.view.BatchAnswer;
import io.quorumfence.coordinator.view.Outcome;
import io.quorumfence.coordinator.view.Problem;
import io.quorumfence.coordinator.view.StartAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The answers of many requests: a count first, then a line each. */
final class BatchScreen {
    private static final int MULTI_STATUS = 207;

    private BatchScreen() {}

    /** Prints them and says how to exit: refused outweighs pending, pending outweighs allowed. */
    static int print(Qf qf, Answer answer) {
        if (answer.status() != MULTI_STATUS) {
            throw Received.fault(answer, "");
        }
        Received<BatchAnswer> batch = Received.of(answer.body(), BatchAnswer.class);
        batch.print(qf, lines(batch.value()));
        Map<String, Integer> counts = batch.value().counts();
        int open = counts.getOrDefault("PENDING", 0);
        if (counts.getOrDefault("ALLOW", 0) + open < batch.value().results().size()) {
            return Exit.REFUSED;
        }
        return open > 0 ? Exit.PENDING : Exit.OK;
    }

    private static List<String> lines(BatchAnswer batch) {
        List<String> lines = new ArrayList<>();
        List<String> counts = new ArrayList<>();
        batch.counts().forEach((verdict, count) -> counts.add(count + " " + verdict));
        lines.add(counts.isEmpty() ? "no VMs" : String.join(", ", counts));
        batch.results().forEach(result -> lines.add("  " + line(result.answer()) + " [" + result.id() + "]"));
        if (batch.id() != null) {
            lines.add("ask again with --request-id " + batch.id());
        }
        return lines;
    }

    private static String line(Outcome outcome) {
        if (!(outcome instanceof StartAnswer answer)) {
            Problem problem = (Problem) outcome;
            return "NOT ASKED (" + problem.code() + "): " + problem.detail();
        }
        String head = answer.verdict() + " (" + answer.reason() + ") VM "
                + Text.vm(answer.request().vm(), answer.vmName());
        StartAnswer.Grant permit = answer.permit();
        if (permit != null) {
            return head + " on " + permit.destination() + ", permit " + permit.id() + ", " + permit.stage()
                    + ", redeem at " + Objects.requireNonNullElse(permit.redeemUrl(), "its agent");
        }
        return head + (answer.place() == null ? "" : ", place " + answer.place() + " in the queue") + ": "
                + Text.naming(DecisionScreen.detail(answer), answer.request().vm(), answer.vmName());
    }
}
