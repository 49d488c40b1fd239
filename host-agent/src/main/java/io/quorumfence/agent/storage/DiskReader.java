package io.quorumfence.agent.storage;

import io.quorumfence.agent.disk.DiskAnswer;
import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.DiskLook;
import io.quorumfence.model.command.LocalCommand.LookAtDisk;
import io.quorumfence.model.observation.EffectObservation.DiskLooked;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Reads the first block of the disk of a VM that was stopped for losing it, so that the fencing core learns when the
 * VM's last writes have ended and the disk works again. Each look has a process of its own: the kernel may hold one for
 * as long as the storage hangs, and then it is left to itself. The answer comes when it ends, if ever.
 */
public final class DiskReader {
    private static final int ANSWER_MAX = 400;

    private final Path program;
    private final Consumer<Observation> sink;
    /** To start a process is to read its program, and the disk with that may hang as well. */
    private final Executor starts = Threads.queueing("disk-looks", Threads.ONE_PER_DISK);

    /** @param program the qf-lane binary */
    public DiskReader(Path program, Consumer<Observation> sink) {
        this.program = program.toAbsolutePath();
        this.sink = sink;
    }

    /** Returns at once, on any thread. */
    public void look(LookAtDisk command) {
        starts.execute(() -> start(command));
    }

    private void start(LookAtDisk command) {
        List<String> words =
                List.of(program.toString(), "--storage", command.storage().value(), "--path", command.path(), "--look");
        try (InputStream out = Program.isolated(words).stream("")) {
            String line = new String(out.readNBytes(ANSWER_MAX), StandardCharsets.UTF_8).strip();
            DiskLook result = switch (DiskAnswer.parse(line).result()) {
                case READ -> DiskLook.READ;
                case FAILED -> DiskLook.LOST;
                default -> DiskLook.UNKNOWN;
            };
            sink.accept(new DiskLooked(command.look(), result, line));
        } catch (IOException e) {
            sink.accept(new DiskLooked(command.look(), DiskLook.UNKNOWN, String.valueOf(e.getMessage())));
        }
    }
}
