package io.quorumfence.agent.fencing.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file system as libvirt sees it, perhaps in a container, to find its hook there. Blocks on the local disk. */
public record DaemonRoot(Path root) {
    public static final DaemonRoot OWN = new DaemonRoot(Path.of("/"));

    private static final int LINKS_MAX = 40;

    /**
     * Where this process finds what the other one calls {@code path}. Symbolic links are followed here, because the
     * kernel would resolve an absolute one against this process's root.
     */
    public Path find(Path path) throws IOException {
        return below(resolve(path.toAbsolutePath(), 0));
    }

    private Path resolve(Path path, int links) throws IOException {
        if (links > LINKS_MAX) {
            throw new IOException(path + ": too many symbolic links");
        }
        Path resolved = OWN.root;
        for (Path name : path) {
            resolved = resolved.resolve(name).normalize();
            if (resolved.getNameCount() > 0 && Files.isSymbolicLink(below(resolved))) {
                resolved = resolve(resolved.resolveSibling(Files.readSymbolicLink(below(resolved))), links + 1);
            }
        }
        return resolved;
    }

    private Path below(Path absolute) {
        return root.resolve(OWN.root.relativize(absolute));
    }
}
