package io.quorumfence.agent.recovery.host.domain;

import io.quorumfence.agent.recovery.host.Hypervisor.End;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The three places where libvirt says why a domain ended: its event, its state and its log. */
public final class DomainEnds {
    private static final int LOG_TAIL = 16 * 1024;
    private static final Pattern LOG_LINE =
            Pattern.compile("(?m)^[-0-9]+ [0-9:.+]+: (?:starting up|shutting down, reason=(\\w+))");
    private static final String SIGNAL = ": terminating on signal";
    private static final Pattern LOG_LINE_OR_SIGNAL = Pattern.compile(LOG_LINE.pattern() + "|" + SIGNAL);

    /** In the order of virDomainShutoffReason. */
    private static final List<String> SHUTOFF_REASONS = List.of(
            "unknown", "shutdown", "destroyed", "crashed", "migrated", "saved", "failed", "from_snapshot", "daemon");

    private DomainEnds() {}

    /** virDomainEventStoppedDetailType has the same order, without the first and the last. */
    public static Optional<End> ofEvent(int detail) {
        return detail < SHUTOFF_REASONS.size() - 2 ? ofShutoffReason(detail + 1) : Optional.empty();
    }

    public static Optional<End> ofShutoffReason(int reason) {
        return reason < SHUTOFF_REASONS.size() ? ofWord(SHUTOFF_REASONS.get(reason)) : Optional.empty();
    }

    /** For a transient domain that ended while nobody listened, only the log is left. */
    public static Optional<End> ofLog(Path log) {
        return last(LOG_LINE, log).map(line -> line.group(1)).flatMap(DomainEnds::ofWord);
    }

    /**
     * For a qemu that has gone while libvirt does not answer. qemu outlives its guest's shutdown, and logs the signal
     * with which libvirt or an operator ends it. So it has crashed if nothing of that follows its start.
     */
    public static boolean hasCrashed(Path log) {
        return last(LOG_LINE_OR_SIGNAL, log)
                .filter(line -> line.group(1) == null
                        ? !line.group().equals(SIGNAL)
                        : ofWord(line.group(1)).equals(Optional.of(End.CRASHED)))
                .isPresent();
    }

    private static Optional<MatchResult> last(Pattern lines, Path log) {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.max(0, Files.size(log) - LOG_TAIL));
            return lines.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
                    .results()
                    .reduce((earlier, later) -> later);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<End> ofWord(String reason) {
        return switch (reason) {
            case "shutdown" -> Optional.of(End.STOPPED);
            case "destroyed", "from_snapshot" -> Optional.of(End.DESTROYED);
            case "migrated", "saved" -> Optional.of(End.MOVED);
            case "crashed", "failed", "daemon" -> Optional.of(End.CRASHED);
            default -> Optional.empty();
        };
    }
}
