package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.DomainLog;
import io.quorumfence.agent.vm.host.port.Hypervisor.End;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds out why a domain ended, so that recovery can restart a crashed VM and leave one down that its owner stopped.
 * libvirt says why in three places: its event, its state and its log. All of them give the reason {@code shutdown} for
 * a qemu that another process has terminated. Only qemu's own line in the log names the sender.
 */
public final class DomainEnds {
    private static final Pattern REASON = Pattern.compile("(?m)^[-0-9]+ [0-9:.+]+: shutting down, reason=(\\w+)");

    /** qemu has no name for a sender that has exited, or that SELinux hides from it. */
    private static final Pattern SIGNAL =
            Pattern.compile(": terminating on signal (\\d+)(?: from pid (\\d+)(?: \\(([^<)].*)\\))?)?");

    private static final String SIGTERM = "15";
    private static final List<String> DAEMONS = List.of("libvirtd", "virtqemud");

    /** In the order of virDomainShutoffReason. */
    private static final List<String> SHUTOFF_REASONS = List.of(
            "unknown", "shutdown", "destroyed", "crashed", "migrated", "saved", "failed", "from_snapshot", "daemon");

    /** Who has asked qemu to shut down, in the order of virDomainEventShutdownDetailType. */
    public enum Asker {
        UNKNOWN,
        GUEST,
        /** A signal, or the monitor's {@code quit}. */
        HOST;

        public static Asker ofEvent(int detail) {
            return detail < values().length ? values()[detail] : UNKNOWN;
        }
    }

    private enum Sender {
        LIBVIRT,
        OTHER,
        UNKNOWN
    }

    private final Path root;
    private final Path log;
    private final boolean hasStart;
    private final Optional<String> reason;

    /** The first one, because libvirt answers each shutdown with a signal of its own. */
    private final Optional<MatchResult> signal;

    /** Reads what the domain's log says of its latest run. */
    public DomainEnds(Path root, String name) {
        this.root = root;
        DomainLog latest = DomainLog.read(root, name);
        String run = latest.run();
        log = latest.file();
        hasStart = latest.hasStart();
        reason = REASON.matcher(run).results().map(line -> line.group(1)).reduce((earlier, later) -> later);
        signal = SIGNAL.matcher(run).results().findFirst();
    }

    /** virDomainEventStoppedDetailType has the same order, without the first and the last. */
    public static Optional<End> ofEvent(int detail) {
        return detail < SHUTOFF_REASONS.size() - 2 ? ofShutoffReason(detail + 1) : Optional.empty();
    }

    public static Optional<End> ofShutoffReason(int reason) {
        return reason < SHUTOFF_REASONS.size() ? ofWord(SHUTOFF_REASONS.get(reason)) : Optional.empty();
    }

    /**
     * Why the run has ended; empty if that is not known.
     *
     * @param witnessed what the event or the state says. A daemon has neither for an end from before its own start
     */
    public Optional<End> end(Optional<End> witnessed, Asker asker) {
        Optional<End> told = witnessed.or(() -> reason.flatMap(DomainEnds::ofWord));
        if (asker == Asker.GUEST || told.orElse(End.STOPPED) != End.STOPPED) {
            return told;
        }
        if (signal.isEmpty()) {
            // A log that has missed the end, as on a full disk, has missed the signal too.
            return asker == Asker.HOST && reason.isEmpty() ? Optional.of(End.CRASHED) : told;
        }
        return switch (sender(signal.get(), witnessed.isPresent())) {
            case LIBVIRT -> told;
            case OTHER -> Optional.of(End.CRASHED);
            case UNKNOWN -> asker == Asker.HOST ? Optional.of(End.CRASHED) : witnessed;
        };
    }

    /**
     * For a qemu that has gone while libvirt does not answer. qemu outlives its guest's shutdown, and logs the signal
     * with which libvirt ends it. So it has also crashed if nothing follows its start.
     */
    public boolean hasCrashed() {
        return (hasStart && reason.isEmpty() && signal.isEmpty())
                || end(Optional.empty(), Asker.UNKNOWN).equals(Optional.of(End.CRASHED));
    }

    private Sender sender(MatchResult line, boolean isWitnessed) {
        String pid = line.group(2);
        String name = line.group(3);
        if (!line.group(1).equals(SIGTERM) || pid == null) {
            return Sender.OTHER;
        }
        if (name != null) {
            return DAEMONS.stream().anyMatch(name::endsWith) ? Sender.LIBVIRT : Sender.OTHER;
        }
        Sender found = Sender.UNKNOWN;
        for (String daemon : DAEMONS) {
            Path file = root.resolve("run/" + daemon + ".pid");
            String running = DomainLog.tail(file).strip();
            if (running.equals(pid)) {
                return Sender.LIBVIRT;
            }
            if (running.matches("\\d+")
                    && DomainLog.tail(root.resolve("proc/" + running + "/comm"))
                            .strip()
                            .equals(daemon)
                    && (isWitnessed
                            || file.toFile().lastModified() < log.toFile().lastModified())) {
                found = Sender.OTHER;
            }
        }
        return found;
    }

    private static Optional<End> ofWord(String reason) {
        return switch (reason) {
            case "shutdown" -> Optional.of(End.STOPPED);
            case "destroyed", "from_snapshot" -> Optional.of(End.DESTROYED);
            case "migrated" -> Optional.of(End.MIGRATED);
            case "saved" -> Optional.of(End.SAVED);
            case "crashed", "failed", "daemon" -> Optional.of(End.CRASHED);
            default -> Optional.empty();
        };
    }
}
