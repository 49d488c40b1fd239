package io.quorumfence.agent.disk;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows how long NFSv4 servers would keep the image locks of this host's VMs if the host died. A VM cannot restart
 * before its locks are free, so {@code qf status} shows this with the expected failover time. Thread-safe.
 */
public final class ImageLocks {
    private static final Logger LOG = LoggerFactory.getLogger(ImageLocks.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    /** Linux shows a mount's lease from 5.3 on. This is the default of its server. */
    private static final long USUAL_LEASE_S = 90;
    /**
     * qemu locks byte 101 of an image that it writes, and the kernel joins that lock with the one on byte 100. Under a
     * write delegation, the kernel lists it as a POSIX lock.
     */
    private static final Pattern WRITER =
            Pattern.compile("(?m)^\\d+: (?:OFDLCK|POSIX) .* (\\p{XDigit}+):(\\p{XDigit}+):\\d+ 10[01] 10[1-9]$");

    private static final Pattern LEASE =
            Pattern.compile(" mounted on (\\S+) with fstype nfs4.*(?:\n\t.*)*?lease_time=([1-9]\\d{0,8})");

    private volatile @Nullable Long keptMs;

    /** Returns at once. */
    public void start() {
        Periodic.every("image-locks", PERIOD, this::renew).runNow();
    }

    /** Null if no VM of this host has such a lock. Does not block. */
    public @Nullable Long keptMs() {
        return keptMs;
    }

    private void renew() {
        try {
            keptMs = read(Path.of("/proc")).map(Duration::toMillis).orElse(null);
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot read the host's file locks: {}", Causes.of(e));
        }
    }

    /** Sends no request to a server. */
    static Optional<Duration> read(Path proc) throws IOException {
        List<Mounts.Mount> mounts = Mounts.read(proc.resolve("self/mountinfo")).all().stream()
                .filter(Mounts.Mount::leasesLocks)
                .toList();
        if (mounts.isEmpty()) {
            return Optional.empty();
        }
        Set<String> locked = matches(WRITER, proc.resolve("locks"))
                .map(lock -> Integer.parseInt(lock.group(1), 16) + ":" + Integer.parseInt(lock.group(2), 16))
                .collect(Collectors.toSet());
        Map<String, Long> leases = matches(LEASE, proc.resolve("self/mountstats"))
                .collect(Collectors.toMap(
                        mount -> Mounts.unescaped(mount.group(1)), mount -> Long.valueOf(mount.group(2)), Math::max));
        return mounts.stream()
                .filter(mount -> locked.contains(mount.device()))
                .map(mount ->
                        Duration.ofSeconds(leases.getOrDefault(mount.point().toString(), USUAL_LEASE_S)))
                .max(Duration::compareTo);
    }

    private static Stream<MatchResult> matches(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
                .results();
    }
}
