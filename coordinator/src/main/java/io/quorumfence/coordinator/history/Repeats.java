package io.quorumfence.coordinator.history;

import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.Peer.Report;
import io.quorumfence.coordinator.protocol.RebootState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the reports that only repeat what another coordinator reported first. It depends on the reports alone, so
 * coordinators that hold the same reports show the same events. Feed it one topic, oldest first. Pure.
 */
final class Repeats {
    /** How long after a state has ended a slow coordinator, or one with a fast clock, may still report it. */
    private static final long LATE_MS = 60_000;

    private static final Set<String> ENDINGS = Set.of("host-up", "reachable", "alert-cleared", "vm-moved", "vm-up");

    /** Their text depends on the moment at which a coordinator looked. */
    private static final Set<String> WORDED_FREELY = Set.of(
            "host-down",
            "unreachable",
            "alert",
            "alert-cleared",
            "vm-ended",
            "vm-down",
            "vm-moved",
            "vm-up",
            "pending",
            "refuse");

    private static final Pattern FACT = Pattern.compile("\"who\":\"" + Evidence.CATALOG + "\".*?\"saw\":\"([^\"]*)");

    private final Set<String> facts = new HashSet<>();
    private final List<Occurrence> recent = new ArrayList<>();
    private boolean isTroubled;

    private static final class Occurrence {
        final Report first;
        final Set<String> origins = new HashSet<>();
        long openUntilMs = Long.MAX_VALUE;

        Occurrence(Report first) {
            this.first = first;
            origins.add(first.origin());
        }
    }

    /** What a report is about. Empty for an answer to a caller and a call to a cloud, which one coordinator makes. */
    static Optional<String> topic(Report report) {
        if (report.source().equals("d")
                || report.source().equals("f")
                || report.kind().equals("cloudstack")
                || report.kind().equals(CellEvent.POLICY_CHANGED)
                || RebootState.of(report.kind()).isPresent()) {
            return Optional.empty();
        }
        String subject = switch (report.kind()) {
            // An alert's text ends with its code in brackets.
            case "alert", "alert-cleared" ->
                report.host() + " " + report.vm() + " "
                        + report.text().substring(report.text().lastIndexOf('[') + 1);
            case "unreachable", "reachable" -> report.host() + " agent";
            case "drain" -> report.host() + " drain";
            case "requested", "request-failed" -> report.vm() + " " + fact(report);
            default -> Objects.requireNonNullElse(report.vm(), report.host());
        };
        return Optional.of(report.cell() + " " + subject);
    }

    /** What {@link Evidence#CATALOG} calls the reported change. Empty without a catalog, and before release 0.6. */
    static String fact(Report report) {
        Matcher named = FACT.matcher(report.evidence());
        return named.find() ? named.group(1) : "";
    }

    /** A coordinator's second report is a new occurrence, unless it names the same {@link #fact}. */
    boolean isNews(Report report) {
        boolean isNamedAnew = fact(report).isEmpty() || facts.add(fact(report));
        recent.removeIf(known -> known.openUntilMs < report.atMs());
        for (Occurrence known : recent) {
            if (isSameFact(known.first, report) && known.origins.add(report.origin())) {
                passEnded(report, recent.indexOf(known));
                return false;
            }
        }
        // A coordinator that starts reports every host that is up, in case none saw it return.
        if (!isNamedAnew || (report.kind().equals("host-up") && !isTroubled)) {
            return false;
        }
        isTroubled = !ENDINGS.contains(report.kind());
        for (Occurrence known : recent) {
            if (!isTroubled || ENDINGS.contains(known.first.kind()) || isSameFact(known.first, report)) {
                known.openUntilMs = Math.min(known.openUntilMs, report.atMs() + LATE_MS);
            }
        }
        passEnded(report, recent.size());
        recent.add(new Occurrence(report));
        return true;
    }

    /** A coordinator sees changes in their order, so it will not report what had ended before this one. */
    private void passEnded(Report report, int position) {
        if (report.source().equals("e")) {
            recent.subList(0, position).stream()
                    .filter(known -> known.openUntilMs != Long.MAX_VALUE
                            && ENDINGS.contains(known.first.kind()) != ENDINGS.contains(report.kind()))
                    .forEach(known -> known.origins.add(report.origin()));
        }
    }

    private static boolean isSameFact(Report one, Report other) {
        if (!fact(one).isEmpty() && !fact(other).isEmpty()) {
            return fact(one).equals(fact(other));
        }
        return kind(one).equals(kind(other))
                && (one.source().equals("e")
                        ? one.host().equals(other.host())
                        : Objects.equals(one.code(), other.code()))
                && (WORDED_FREELY.contains(kind(one)) || one.text().equals(other.text()));
    }

    /** Earlier releases report a planned stop as vm-ended. */
    private static String kind(Report report) {
        return report.kind().equals(CellEvent.Kind.VM_STOPPED.word()) ? "vm-ended" : report.kind();
    }
}
