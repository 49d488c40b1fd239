package io.quorumfence.agent.recovery.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** The mount table of this host. Looking a path up does not touch its file system. */
record Mounts(List<Mount> all) {
    private static final Set<String> LOCAL = Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs");
    private static final Mount UNKNOWN = new Mount(Path.of("/"), "", List.of());

    record Mount(Path point, String type, List<String> options) {
        boolean isLocal() {
            return LOCAL.contains(type);
        }

        /** An NFSv3 server keeps a client's locks until that client boots again. */
        boolean keepsLocksOfDeadHosts() {
            return type.equals("nfs")
                    && Collections.disjoint(options, Set.of("nolock", "local_lock=all", "local_lock=posix"));
        }
    }

    static Mounts read() throws IOException {
        return parse(new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8));
    }

    static Mounts parse(String table) {
        return new Mounts(table.lines()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length > 3)
                .map(words ->
                        new Mount(Path.of(words[1].replace("\\040", " ")), words[2], List.of(words[3].split(",", -1))))
                .toList());
    }

    /** Follows symbolic links as long as the path stays on local file systems, which do not hang. */
    Mount of(String file) {
        Path path = Path.of(file);
        Path at = Path.of("/");
        for (Path name : path) {
            at = at.resolve(name);
            for (int links = 0; links < 8 && covering(at).isLocal() && Files.isSymbolicLink(at); links++) {
                try {
                    at = at.resolveSibling(Files.readSymbolicLink(at)).normalize();
                } catch (IOException e) {
                    return UNKNOWN;
                }
            }
        }
        return covering(at);
    }

    private Mount covering(Path path) {
        return all.stream()
                .filter(mount -> path.startsWith(mount.point()))
                .reduce((best, next) -> next.point().startsWith(best.point()) ? next : best)
                .orElse(UNKNOWN);
    }
}
