package io.quorumfence.agent.vm.host;

import io.quorumfence.agent.host.Program;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells an owner's stop from one that the host forced, after which the VM is to run again. libvirt reports both alike:
 * fencing uses {@code virsh destroy}, and a host that shuts down has its guests shut down.
 */
public final class ForcedEnds {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedEnds.class);
    /** Longer than the 25 s after which systemctl gives up by itself. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Path marks;
    private final List<String> systemState;
    private volatile boolean isShuttingDown;

    /** @param systemState a command that prints {@code stopping} while the host shuts down */
    public ForcedEnds(Path run, List<String> systemState) {
        marks = run.resolve("fenced");
        this.systemState = systemState;
    }

    /** Whether fencing ended the VM: {@code qf-fence-helper} writes a file with the process id before it kills. */
    public boolean isFenced(VmId vm) {
        return Files.exists(marks.resolve(vm.toString()));
    }

    /** Removes that file if it is of an earlier run. A file whose process still exists is about the present run. */
    public void forget(VmId vm) throws IOException {
        Path mark = marks.resolve(vm.toString());
        try {
            String pid = Files.readString(mark, StandardCharsets.ISO_8859_1).strip();
            if (!Files.exists(Path.of("/proc", pid))) {
                Files.deleteIfExists(mark);
            }
        } catch (NoSuchFileException e) {
            LOG.trace("VM {} was not fenced in this boot", vm);
        }
    }

    /** The latest answer of {@link #checkShutdown}. Does not block. */
    public boolean isShuttingDown() {
        return isShuttingDown;
    }

    public boolean checkShutdown() {
        try {
            String state = Program.inheriting(systemState).finish("", LIMIT).out();
            isShuttingDown = state.strip().equals("stopping");
        } catch (IOException e) {
            LOG.debug("cannot tell whether the host shuts down: {}", e.getMessage());
        }
        return isShuttingDown;
    }
}
