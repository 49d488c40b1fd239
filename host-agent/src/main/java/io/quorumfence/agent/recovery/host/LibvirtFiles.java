package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells when libvirt rewrites its own files about a domain. libvirt has no event for a snapshot, the start of a block
 * job or a change of autostart. This only hastens the polling, so it may miss a change.
 */
final class LibvirtFiles {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtFiles.class);
    private static final String SUFFIX = ".xml";
    private static final List<Path> DIRECTORIES =
            List.of(StatusFiles.DIRECTORY, Path.of("/etc/libvirt/qemu"), Path.of("/etc/libvirt/qemu/autostart"));

    private final Consumer<String> changed;
    private final Map<Path, WatchKey> watched = new ConcurrentHashMap<>();
    private @Nullable WatchService service;

    /** @param changed gets the domain's name, on a thread of this watch */
    LibvirtFiles(Consumer<String> changed) {
        this.changed = changed;
    }

    /** Watches the directories that exist by now. One thread calls it. */
    void renew() {
        watched.values().removeIf(key -> !key.isValid());
        for (Path directory : DIRECTORIES) {
            try {
                if (!watched.containsKey(directory)) {
                    watched.put(
                            directory,
                            directory.register(
                                    service(),
                                    StandardWatchEventKinds.ENTRY_CREATE,
                                    StandardWatchEventKinds.ENTRY_DELETE));
                }
            } catch (IOException e) {
                LOG.trace("cannot watch {}: {}", directory, Causes.of(e));
            }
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
                key.pollEvents().stream()
                        .map(WatchEvent::context)
                        .map(String::valueOf)
                        .filter(file -> file.endsWith(SUFFIX))
                        .forEach(file -> changed.accept(file.substring(0, file.length() - SUFFIX.length())));
                key.reset();
            }
        } catch (InterruptedException | ClosedWatchServiceException e) {
            LOG.debug("libvirt's files are no longer watched");
        }
    }
}
