package io.quorumfence.agent.recovery;

import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.RequestObservation.StartAsked;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Asks the recovery core about a start that libvirt's hook reports. It blocks the hook's own thread. */
final class StartGuard {
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Host host;
    private final CompletableFuture<?> loaded;
    private final CompletableFuture<?> synced;

    /**
     * @param loaded completes within seconds, when the catalog has been read from the disk or there is none
     * @param synced completes when every peer's catalog has been fetched, or tried
     */
    StartGuard(Host host, CompletableFuture<?> loaded, CompletableFuture<?> synced) {
        this.host = host;
        this.loaded = loaded;
        this.synced = synced;
    }

    Optional<ReplyCommand> refusal(StartAsked asked) {
        loaded.join();
        if (host.replica().call(core -> core.dependsOnPeers(asked.vm()))) {
            awaitNews();
        }
        return host.replica()
                .call(core -> core.startRefusal(
                        asked.vm(), asked.incoming(), host.cell().get()))
                .<ReplyCommand>map(why -> new ReplyCommand.ReplyRefused(
                        asked.reply(), HostRefusal.DEFINITION_SUPERSEDED.code(), why, false))
                .or(() -> installFirmware(asked));
    }

    private Optional<ReplyCommand> installFirmware(StartAsked asked) {
        try {
            host.hypervisor()
                    .installFirmware(
                            asked.vm(),
                            host.replica()
                                    .call(core -> core.firmwareFor(
                                            asked.vm(), host.cell().get())));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(new ReplyCommand.ReplyRefused(
                    asked.reply(),
                    HostRefusal.FIRMWARE_STATE.code(),
                    "its UEFI variables or TPM state cannot be put in place: " + e.getMessage(),
                    false));
        }
    }

    /** Waits, within a bound, until this host has the peers' catalogs and, by joining, has read their beats. */
    void awaitNews() {
        long begunNs = System.nanoTime();
        while (!(synced.isDone() && host.cell().get().hasJoined(host.self(), host.bootId()))
                && System.nanoTime() - begunNs < WAIT_NS) {
            LockSupport.parkNanos(LOOK_NS);
        }
    }
}
