package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.disk.Identities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The released view of {@link Identities}. */
public final class SharedIds {
    private final Identities identities;

    private SharedIds(Identities identities) {
        this.identities = identities;
    }

    /** As the host's mounts are now. */
    public static SharedIds read() throws IOException {
        return new SharedIds(Identities.read());
    }

    /** The path without the symbolic links of local file systems. */
    public Path resolve(String path) {
        return identities.mounts().resolve(path);
    }

    /** Empty for a local disk. */
    public List<String> of(String path) {
        return identities.byPlace(path);
    }
}
