package io.quorumfence.agent.recovery.migration;

import io.quorumfence.agent.host.Libvirt;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.agent.host.Threads;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether libvirt on a migration's destination hangs. qemu takes memory in without it. Any thread. */
final class DestinationWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DestinationWatch.class);

    private final AtomicBoolean isHeard = new AtomicBoolean(true);
    private final CountDownLatch ended = new CountDownLatch(1);

    static DestinationWatch of(String uri) {
        DestinationWatch watch = new DestinationWatch();
        Threads.start("migration-destination", () -> watch.run(new Libvirt(uri)));
        return watch;
    }

    /** Whether a question to it has ended since the last call. An error is no sign of a hang. */
    boolean wasHeard() {
        return isHeard.getAndSet(false);
    }

    void end() {
        ended.countDown();
    }

    private void run(Libvirt destination) {
        try {
            do {
                try {
                    destination.call(LibvirtClient::getLibVersion);
                } catch (IOException e) {
                    LOG.debug("cannot ask libvirt on a migration's destination: {}", e.getMessage());
                }
                isHeard.set(true);
            } while (!ended.await(1, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            destination.disconnect();
        }
    }
}
