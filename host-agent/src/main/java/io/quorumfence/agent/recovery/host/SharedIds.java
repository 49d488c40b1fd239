package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.Mounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Names a disk by what is the same on all hosts that share it. It reads the mount table and sysfs and never the disk,
 * so it works while the disk fails or hangs.
 */
public final class SharedIds {
    private final Identities identities;

    private SharedIds(Identities identities) {
        this.identities = identities;
    }

    /** As the host's mounts are now. */
    public static SharedIds read() throws IOException {
        return new SharedIds(new Identities(Mounts.read(), BlockDevices.OF_HOST));
    }

    /** The path without the symbolic links of local file systems. */
    public Path resolve(String path) {
        return identities.mounts().resolve(path);
    }

    /** Empty for a local disk. */
    public List<String> of(String path) {
        Path real = resolve(path);
        if (!real.startsWith("/dev") || !identities.mounts().covering(real).isLocal()) {
            return identities.byPlace(real);
        }
        try {
            long device = (Long) Files.getAttribute(real, "unix:rdev");
            long major = ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xfffff000L);
            long minor = (device & 0xff) | ((device >>> 12) & 0xffffff00L);
            return identities.devices().id(major + ":" + minor).stream().toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
