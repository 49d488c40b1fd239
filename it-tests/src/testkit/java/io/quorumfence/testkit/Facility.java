package io.quorumfence.testkit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Something that a test needs of the machine, and that no package provides. {@code probe.sh} tries each once. */
public enum Facility {
    /** Mount, PID, network, UTS and IPC namespaces, and the right to mount. */
    NAMESPACES,
    FUSE,
    OVERLAY,
    RAW_SOCKET,
    CGROUP,
    BRIDGES,
    LAB;

    private static final int UNAVAILABLE = 77;
    private static final Map<Facility, String> OBSTACLES = new ConcurrentHashMap<>();

    public boolean works() {
        return obstacle().isEmpty();
    }

    /** Skips the calling test, with the probe's reason, unless the facility works. */
    public void require() {
        assumeTrue(works(), this::obstacle);
    }

    private String obstacle() {
        return OBSTACLES.computeIfAbsent(this, Facility::probe);
    }

    private String probe() {
        String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
        try {
            Process probe = new ProcessBuilder("bash", "../it-tests/src/main/lab/probe.sh", word)
                    .redirectErrorStream(true)
                    .start();
            String said = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return switch (probe.onExit().join().exitValue()) {
                case 0 -> "";
                case UNAVAILABLE -> said;
                default -> throw new IllegalStateException("the probe for " + word + " is broken: " + said);
            };
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the probe for " + word, e);
        }
    }
}
