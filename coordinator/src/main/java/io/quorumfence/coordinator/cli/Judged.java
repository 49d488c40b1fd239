package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.gate.core.RecoveryRaces;
import io.quorumfence.coordinator.protocol.Decisions;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.Observation;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One verdict on a start or a fence request, for telling it in sentences. Pure.
 *
 * @param at null unless it comes from the history
 * @param wish completes "Request ID to ..."
 */
record Judged(
        String id,
        @Nullable String at,
        @Nullable String cell,
        String wish,
        String verdict,
        String reason,
        String detail,
        List<Observation> evidence,
        String nextStep) {

    /** Oldest first. */
    static List<Judged> all(Decisions history) {
        List<Judged> rows = new ArrayList<>();
        for (Decisions.Decision row : history.decisions()) {
            VmRef vm = new VmRef(row.vm(), Text.vm(row.vm(), row.vmName()));
            rows.add(new Judged(
                    row.id(),
                    row.at(),
                    row.cell(),
                    start(vm, row.lastHost(), row.destination()),
                    row.verdict(),
                    row.reason(),
                    Text.naming(row.detail(), row.vm(), row.vmName()),
                    row.evidence(),
                    refusal(row.verdict(), row.reason())
                            .map(reason ->
                                    reason.nextStep(new HostId(row.lastHost()), new HostId(row.destination()), vm))
                            .orElse("")));
        }
        Text.orNone(history.fenceRequests()).forEach(row -> rows.add(of(row)));
        Collections.reverse(rows);
        rows.sort(Comparator.comparing(row -> Instant.parse(Objects.requireNonNull(row.at()))));
        return rows;
    }

    static Judged of(FenceVerdict row) {
        return new Judged(
                row.id(),
                row.at(),
                row.cell(),
                "fence " + row.host(),
                row.verdict(),
                row.reason(),
                Text.naming(row.detail(), row.vm(), row.vmName()),
                row.evidence(),
                refusal(row.verdict(), row.reason())
                        .map(reason -> Remedies.filled(reason.wouldChange(), new HostId(row.host()), List.of()))
                        .orElse(""));
    }

    static Judged of(StartAnswer answer) {
        StartAnswer.Question asked = answer.request();
        return new Judged(
                answer.id(),
                null,
                asked.cell(),
                start(
                        new VmRef(asked.vm(), Text.vm(asked.vm(), answer.vmName())),
                        asked.lastHost(),
                        asked.destination()),
                answer.verdict(),
                answer.reason(),
                Text.naming(DecisionScreen.detail(answer), asked.vm(), answer.vmName()),
                answer.evidence(),
                Objects.requireNonNullElse(answer.wouldChange(), ""));
    }

    private static String start(VmRef vm, String lastHost, String destination) {
        return "start " + vm.name() + " from " + lastHost + " on " + destination;
    }

    private static Optional<Reason> refusal(String verdict, String code) {
        return Stream.of(Reason.values())
                .filter(reason -> verdict.equals("REFUSE") && reason.code().equals(code))
                .findFirst();
    }

    /** Stays the same when the coordinator learns the VM's name. */
    List<String> key() {
        return List.of(id, String.valueOf(at), verdict, reason);
    }

    String sentence() {
        String outcome = switch (verdict) {
            case "ALLOW" -> "was allowed";
            case "REFUSE" -> RecoveryRaces.isLost(id, reason) ? "was not needed" : "was refused";
            case "PENDING" -> "had to wait";
            default -> "was cancelled";
        };
        return "Request " + id + " to " + wish + " " + outcome + Text.after(" at ", at) + " (" + reason + "): "
                + Phrases.ended(detail);
    }

    /** The evidence, and for a refusal the remedy. */
    List<String> grounds() {
        return Stream.concat(
                        evidence.stream().map(seen -> "Evidence from " + Phrases.ended(DecisionScreen.evidence(seen))),
                        Stream.of(RecoveryRaces.isLost(id, reason) ? RecoveryRaces.NEXT_STEP : nextStep)
                                .filter(step -> !step.isEmpty())
                                .map(step -> "Next: " + step))
                .toList();
    }
}
