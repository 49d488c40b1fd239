package io.quorumfence.agent.fencing.local;

import io.quorumfence.cause.Causes;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the last {@code qf doctor --test-watchdog} measured on this host. The agent allows for a watchdog that fired
 * late, so that peers do not count on a reset too early. Immutable; any thread.
 *
 * @param state the boot in which the host was reset, or {@link #SURVIVED}
 * @param livedMs how long after the keeper's pause the host last wrote the file
 * @param identity what the device calls itself; empty in a stored file that lacks it
 */
public record WatchdogMeasurement(String state, long timeoutMs, long livedMs, String identity) {
    public static final String SURVIVED = "survived";
    public static final WatchdogMeasurement NONE = new WatchdogMeasurement("", 0, 0, "");

    private static final Logger LOG = LoggerFactory.getLogger(WatchdogMeasurement.class);
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\d{1,9}) (\\d{1,9})( .*)?\n");
    /** The test sees neither the time from the last feed to the pause, nor that from its last write to the reset. */
    private static final long UNSEEN_MS = 500;
    /** Devices count in steps of up to a second. */
    private static final long STEP_MS = 1_000;
    /** On some boards, this device counts down twice before it resets. */
    private static final String COUNTS_TWICE = "iTCO_wdt";

    public static Path fileBeside(Path journal) {
        return journal.resolveSibling("watchdog-test");
    }

    /** Blocks. A file that cannot be read counts as no test. */
    public static WatchdogMeasurement read(Path file, UUID boot) {
        try {
            return Files.exists(file) ? parse(TextFile.read(file), boot) : NONE;
        } catch (IOException e) {
            LOG.warn("The watchdog counts as untested, because {} cannot be read: {}", file, Causes.of(e));
            return NONE;
        }
    }

    /** A line from the running boot belongs to a test that has not ended. */
    public static WatchdogMeasurement parse(String line, UUID boot) {
        Matcher words = LINE.matcher(line);
        if (!words.matches() || words.group(1).equals(boot.toString())) {
            return NONE;
        }
        return new WatchdogMeasurement(
                words.group(1),
                Long.parseLong(words.group(2)),
                Long.parseLong(words.group(3)),
                Objects.requireNonNullElse(words.group(4), "").strip());
    }

    /** Always of one length, so that it can be overwritten in place. */
    public String line() {
        return "%-127s\n".formatted(state + " " + timeoutMs + " " + livedMs + " " + identity);
    }

    /** Whether this is a result for the device with that identity. */
    public boolean covers(String device) {
        return timeoutMs > 0 && (identity.isEmpty() || identity.equals(device.strip()));
    }

    public boolean isEarly() {
        return livedMs + UNSEEN_MS + STEP_MS < timeoutMs;
    }

    /** How long after its present timeout that device may reset the host. */
    public long lateMs(String device, long presentTimeoutMs) {
        // An early end may have had another cause, so it does not show that the device is never late.
        if (!covers(device) || isEarly()) {
            return device.equals(COUNTS_TWICE) ? presentTimeoutMs : 0;
        }
        long lateMs = livedMs <= timeoutMs ? 0 : livedMs + UNSEEN_MS - timeoutMs;
        // One test cannot tell a fixed delay from one that grows with the timeout.
        return Math.max(lateMs, lateMs * presentTimeoutMs / timeoutMs);
    }
}
