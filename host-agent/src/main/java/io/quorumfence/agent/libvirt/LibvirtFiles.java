package io.quorumfence.agent.libvirt;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells when libvirt rewrites its own files about a domain. libvirt has no event for a snapshot, the start of a block
 * job or a change of autostart.
 */
final class LibvirtFiles {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtFiles.class);
    private static final Path STATE = Path.of("/var/lib/libvirt/qemu");
    private static final Pattern LONG_JOB = Pattern.compile("async='(?!none')");
    /** Each has a file for a domain, with the domain's name and a suffix. */
    private static final List<Path> OF_ALL = List.of(
            Path.of("/run/libvirt/qemu"),
            Path.of("/etc/libvirt/qemu"),
            Path.of("/etc/libvirt/qemu/autostart"),
            STATE.resolve("save"));
    /** Each has a directory for a domain, with the domain's name. */
    private static final List<Path> OF_EACH = List.of(STATE.resolve("snapshot"), STATE.resolve("checkpoint"));

    private final Consumer<Predicate<String>> changed;
    private final Map<Path, WatchKey> watched = new ConcurrentHashMap<>();
    private @Nullable WatchService service;

    /** @param changed gets a test for the names of the changed domains, on a thread of this watch */
    LibvirtFiles(Consumer<Predicate<String>> changed) {
        this.changed = changed;
    }

    /**
     * Whether a domain is paused by a migration only because libvirt has restored it so. The source of a migration
     * whose client died in the switch-over has the same status, and must never be resumed.
     */
    static boolean isRestoredPaused(Path root, String name) {
        try {
            String status = Files.readString(root.resolve("run/libvirt/qemu/" + name + ".xml"));
            return status.contains("<domstatus state='paused' reason='migration'")
                    && !LONG_JOB.matcher(status).find()
                    && DomainLog.read(root, name).hasOnlyLoaded();
        } catch (IOException | InvalidPathException e) {
            return false;
        }
    }

    /** Watches the directories that exist by now. One thread at a time calls it. */
    void renew() {
        watched.values().removeIf(key -> !key.isValid());
        OF_ALL.forEach(this::watch);
        for (Path parent : OF_EACH) {
            watch(parent);
            for (String name : Objects.requireNonNullElse(parent.toFile().list(), new String[0])) {
                try {
                    watch(parent.resolve(name));
                } catch (InvalidPathException e) {
                    LOG.trace("this locale cannot name the directory of {}", name);
                }
            }
        }
    }

    private void watch(Path directory) {
        try {
            if (!watched.containsKey(directory)) {
                watched.put(
                        directory,
                        directory.register(
                                service(), StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_DELETE));
            }
        } catch (IOException e) {
            LOG.trace("cannot watch {}: {}", directory, Causes.of(e));
        }
    }

    void close() throws IOException {
        if (service != null) {
            service.close();
        }
    }

    private WatchService service() throws IOException {
        if (service == null) {
            WatchService opened = FileSystems.getDefault().newWatchService();
            Threads.start("libvirt-files", () -> listen(opened));
            service = opened;
        }
        return service;
    }

    private void listen(WatchService events) {
        try {
            while (true) {
                WatchKey key = events.take();
                Path directory = (Path) key.watchable();
                for (WatchEvent<?> event : key.pollEvents()) {
                    String file = String.valueOf(event.context());
                    String name = OF_ALL.contains(directory)
                            ? file.replaceFirst("\\.(xml|save)$", "")
                            : OF_EACH.contains(directory) ? file : String.valueOf(directory.getFileName());
                    changed.accept(event.kind() == StandardWatchEventKinds.OVERFLOW ? any -> true : name::equals);
                }
                key.reset();
            }
        } catch (InterruptedException | ClosedWatchServiceException e) {
            LOG.debug("libvirt's files are no longer watched");
        }
    }
}
