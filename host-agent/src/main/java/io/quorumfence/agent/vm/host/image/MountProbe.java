package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.FileLooks;
import io.quorumfence.agent.disk.Identities;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells placement which of the VMs' files exist below one mount, and whether that is slow or hangs. Thread-safe. */
public final class MountProbe {
    private static final Logger LOG = LoggerFactory.getLogger(MountProbe.class);
    private static final long SLOW_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long SILENT_NS = TimeUnit.SECONDS.toNanos(10);
    /** A slow storage that answers may take long over many paths. */
    private static final long STUCK_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long STUCK_PER_PATH_NS = TimeUnit.SECONDS.toNanos(1);

    /** A file that exists, and its ids. */
    public record Found(FileLooks.Look look, List<String> ids) {}

    private final Path mount;
    private final Set<String> asked = new HashSet<>();
    private final Map<String, Found> found = new HashMap<>();
    private boolean isBusy;
    private boolean hasAnswered;
    private long begunNs;

    public MountProbe(Path mount) {
        this.mount = mount;
    }

    /** Blocks for as long as the file system does. */
    public static Map<String, Found> look(Path mount, List<String> paths, Runnable answered) throws IOException {
        Map<String, FileLooks.Look> looks = FileLooks.look(mount, paths, answered);
        // Read afterwards, because the look may have set off the automounter.
        Identities identities = Identities.read();
        return looks.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, file -> new Found(file.getValue(), identities.of(file.getValue()))));
    }

    /**
     * Begins a look unless one is under way, and calls back if it has covered new paths.
     *
     * @param areAll forget the other paths
     */
    public synchronized void begin(List<String> paths, boolean areAll, Executor threads, Runnable covered) {
        if (isBusy) {
            return;
        }
        isBusy = true;
        hasAnswered = false;
        begunNs = System.nanoTime();
        boolean isNew = !asked.containsAll(paths);
        threads.execute(() -> {
            Map<String, Found> now = Map.of();
            try {
                now = look(mount, paths, this::answered);
            } catch (IOException | RuntimeException e) {
                LOG.warn("cannot look for VM disks on {}: {}", mount, e.getMessage());
            }
            ended(paths, areAll, now);
            if (isNew) {
                covered.run();
            }
        });
    }

    /** Whether another look would add nothing for this path now. */
    public synchronized boolean covers(String path) {
        return isBusy || asked.contains(path);
    }

    public synchronized Optional<Found> find(String path) {
        return Optional.ofNullable(found.get(path));
    }

    public synchronized Optional<Part.Flaw> flaw(String path) {
        long waitedNs = isBusy ? System.nanoTime() - begunNs : 0;
        if (waitedNs > (hasAnswered ? STUCK_NS + asked.size() * STUCK_PER_PATH_NS : SILENT_NS)) {
            return Optional.of(Part.Flaw.HUNG);
        }
        if (!found.containsKey(path)) {
            return Optional.of(asked.contains(path) ? Part.Flaw.MISSING : Part.Flaw.UNCHECKED);
        }
        return waitedNs > (hasAnswered ? SILENT_NS : SLOW_NS) ? Optional.of(Part.Flaw.SLOW) : Optional.empty();
    }

    /** Whether the file system has answered, and the look at its files has not ended for long. */
    public synchronized boolean isHeldUp() {
        return isBusy && hasAnswered && System.nanoTime() - begunNs > SILENT_NS;
    }

    private synchronized void answered() {
        hasAnswered = true;
    }

    private synchronized void ended(List<String> paths, boolean areAll, Map<String, Found> now) {
        if (areAll) {
            asked.clear();
            found.clear();
        }
        asked.addAll(paths);
        paths.forEach(found::remove);
        found.putAll(now);
        isBusy = false;
    }
}
