package io.quorumfence.agent.hook;

import io.quorumfence.cause.Causes;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the notes on tmpfs in which the hook records when libvirt was done with a VM, so that this host's ownership of
 * the VM can end. An agent that was told may exit before that, so the next one is told again. A note does not end an
 * ownership that began after it. Notes are kept for a day; an ownership that has not ended by then needs an operator.
 */
final class ReleaseNotes {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseNotes.class);
    private static final long KEPT_NS = Duration.ofDays(1).toNanos();
    /** A host may begin and end thousands of VMs in one incarnation of its agent. */
    private static final int LOOK_EVERY = 1_000;

    private final Path directory;
    private final LongSupplier nowNs;
    private int heard;

    ReleaseNotes(Path directory, LongSupplier nowNs) {
        this.directory = directory;
        this.nowNs = nowNs;
    }

    /** Tells an agent that begins. */
    void tell(Consumer<Observation> inbox) {
        read(inbox);
    }

    /** One more was noted. */
    synchronized void heard() {
        if (++heard % LOOK_EVERY == 0) {
            read(young -> {});
        }
    }

    private void read(Consumer<Observation> inbox) {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (!entry.getFileName().toString().contains(".")) { // else the hook is just writing it
                    read(entry, inbox);
                }
            }
        } catch (NoSuchFileException e) {
            LOG.debug("no VM has ended in this boot");
        } catch (IOException e) {
            LOG.warn("hook: cannot read which VMs have stopped: {}", Causes.of(e));
        }
    }

    private void read(Path entry, Consumer<Observation> inbox) throws IOException {
        String said = Files.readString(entry, StandardCharsets.ISO_8859_1).strip();
        boolean young = said.matches("\\d{1,18}") && nowNs.getAsLong() - Long.parseLong(said) < KEPT_NS;
        if (young) {
            HookLine.released("released v1 vm=" + entry.getFileName() + " said=" + said)
                    .ifPresent(inbox);
        } else {
            Files.deleteIfExists(entry);
        }
    }
}
