package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that reports crashed VMs while {@link HostWatch} waits for a hypervisor that does not answer. */
final class CrashWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(CrashWatch.class);
    private static final long PERIOD_MS = 2_000;

    private final Host host;

    CrashWatch(Host host) {
        this.host = host;
    }

    @Override
    public void run() {
        try {
            while (true) {
                Thread.sleep(PERIOD_MS);
                look();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() {
        Scan.Cell cell = host.cell().get();
        for (VmEntry entry : host.replica().call(core -> core.unattendedEnds(cell, System.nanoTime()))) {
            String name = entry.profile().name();
            if (!host.forced().isFenced(entry.vm()) && host.hypervisor().hasCrashed(name)) {
                LOG.warn("recovery: VM {} ({}) has crashed while libvirt does not answer", name, entry.vm());
                List<Definition.SealedFile> firmware =
                        host.hypervisor().readAgain(host.replica().call(core -> core.publishedFirmware(entry.vm())));
                host.replica().run(core -> core.crashedUnattended(entry, firmware));
            }
        }
    }
}
