package io.quorumfence.agent.recovery.host;

import io.quorumfence.file.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;

/** The released form of {@link DurableFiles}, for files that only the agent's user can read. Calls block. */
public final class PrivateFiles {
    private PrivateFiles() {}

    public static Path write(Path file, byte[] content) throws IOException {
        return DurableFiles.write(file, new ByteArrayInputStream(content), DurableFiles.PRIVATE);
    }
}
