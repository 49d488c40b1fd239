package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.gate.core.RecoveryRaces;
import io.quorumfence.coordinator.protocol.BatchAnswer;
import io.quorumfence.coordinator.protocol.Decisions;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.Observation;
import io.quorumfence.coordinator.protocol.Outcome;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Verdicts as lines for people. Pure. */
final class DecisionScreen {
    private DecisionScreen() {}

    static List<String> of(StartAnswer answer) {
        List<String> lines = new ArrayList<>();
        String vm = answer.request().vm();
        StartAnswer.Grant permit = answer.permit();
        if (permit != null) {
            lines.add("ALLOW (" + answer.reason() + ")" + after(answer.decidedInMs()) + ": VM "
                    + Text.vm(vm, answer.vmName()) + " may start once on host " + permit.destination());
            lines.add("  permit " + permit.id() + " is " + Phrases.words(permit.stage()) + ", and expires in "
                    + Text.span(permit.expiresInMs()));
            if (permit.redeemUrl() != null) {
                lines.add("  redeem it right before the start:");
                lines.add("    qf redeem " + permit.redeemUrl() + " --host " + permit.destination() + " --vm " + vm
                        + " --ca FILE --certificate FILE --key FILE");
            }
        } else {
            lines.add(notAllowed(answer.verdict(), answer.reason(), answer.title(), answer.deadlineInMs()));
            lines.add("  " + Text.naming(detail(answer), vm, answer.vmName()));
        }
        lines.addAll(ending(answer.id(), answer.verdict(), answer.evidence(), answer.wouldChange()));
        return lines;
    }

    static String detail(StartAnswer answer) {
        return answer.awaiting() != null ? answer.awaiting() : Objects.requireNonNullElse(answer.detail(), "");
    }

    static List<String> of(FenceVerdict answer) {
        List<String> lines = new ArrayList<>();
        String detail = Text.naming(answer.detail(), answer.vm(), answer.vmName());
        if (answer.verdict().equals("ALLOW")) {
            lines.add("ALLOW (" + answer.reason() + ", " + Phrases.words(String.valueOf(answer.level())) + ")"
                    + after(answer.decidedInMs()) + ": " + detail);
            lines.add(
                    Boolean.TRUE.equals(answer.hooksEnforce())
                            ? "  the libvirt hooks enforce a single start of each VM"
                            : "  not every libvirt hook enforces: the caller must start each VM only once");
        } else {
            lines.add(notAllowed(answer.verdict(), answer.reason(), answer.title(), answer.deadlineInMs()));
            lines.add("  " + detail);
        }
        lines.addAll(ending(answer.id(), answer.verdict(), answer.evidence(), answer.wouldChange()));
        return lines;
    }

    private static String notAllowed(
            String verdict, String reason, @Nullable String title, @Nullable Long deadlineInMs) {
        return verdict + " (" + reason + ")"
                + (deadlineInMs == null ? Text.after(": ", title) : ", at most " + Text.span(deadlineInMs) + " more");
    }

    private static String after(@Nullable Long tookMs) {
        return tookMs == null ? "" : ", after " + Text.span(tookMs);
    }

    private static List<String> ending(
            String id, String verdict, List<Observation> evidence, @Nullable String wouldChange) {
        List<String> lines = new ArrayList<>();
        if (!evidence.isEmpty()) {
            lines.add("Evidence:");
        }
        evidence.forEach(seen -> lines.add("  " + evidence(seen)));
        if (wouldChange != null) {
            lines.add("Next: " + wouldChange);
        }
        switch (verdict) {
            case "ALLOW" -> lines.add("request id " + id);
            case "PENDING" ->
                lines.add("ask again with --request-id " + id + ", and add --wait to wait for the verdict");
            case "REFUSE" -> lines.add("ask again with --request-id " + id);
            default -> {}
        }
        return lines;
    }

    static String evidence(Observation seen) {
        return seen.who() + (seen.who().equals(seen.host()) ? "" : ", about " + seen.host()) + ": " + seen.saw()
                + Text.after(" on ", seen.plane())
                + (seen.ageMs() == null ? "" : ", " + Text.span(seen.ageMs()) + " earlier");
    }

    /** {@code qf decisions}. */
    static List<String> history(Decisions listed) {
        List<String> lines = new ArrayList<>();
        for (Decisions.Decision row : listed.decisions()) {
            String verdict = RecoveryRaces.isLost(row.id(), row.reason()) ? "NOT-NEEDED" : row.verdict();
            lines.add(row.at() + "  " + verdict + " " + row.reason() + "  VM " + Text.vm(row.vm(), row.vmName())
                    + "  " + row.lastHost() + " -> " + row.destination() + "  " + Text.span(row.tookMs()) + "  request "
                    + row.id());
            lines.add("    " + Text.naming(row.detail(), row.vm(), row.vmName()));
        }
        for (FenceVerdict row : Text.orNone(listed.fenceRequests())) {
            lines.add(row.at() + "  " + row.verdict() + " " + row.reason() + "  host " + row.host()
                    + (row.vm() == null ? "" : "  VM " + Text.vm(row.vm(), row.vmName())) + "  fence request "
                    + row.id());
            lines.add("    " + Text.naming(row.detail(), row.vm(), row.vmName()));
        }
        for (Decisions.OperatorAct act : listed.operators()) {
            lines.add(act.at() + "  operator " + act.by() + ": " + act.what()
                    + (act.counter() == 0
                            ? "  cell " + act.cell()
                            : "  host " + act.host() + " incarnation " + act.counter())
                    + "  " + act.result());
            lines.add("    " + (act.why().isEmpty() ? "" : act.why() + "; ") + act.detail());
        }
        return lines.isEmpty() ? List.of("no decisions yet") : lines;
    }

    /** The answers of many requests: a count first, then a line each. */
    static List<String> of(BatchAnswer batch) {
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
            return head + " on " + permit.destination() + ", permit " + permit.id() + ", "
                    + Phrases.words(permit.stage())
                    + ", redeem at " + Objects.requireNonNullElse(permit.redeemUrl(), "its agent");
        }
        return head + (answer.place() == null ? "" : ", place " + answer.place() + " in the queue") + ": "
                + Text.naming(detail(answer), answer.request().vm(), answer.vmName());
    }
}
