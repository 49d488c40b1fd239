package io.quorumfence.agent.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The mount table, which tells on what storage a VM's disk lies without touching a file system that may hang. */
public record Mounts(List<Mount> all) {
    public static final Path TABLE = Path.of("/proc/self/mountinfo");

    /** File systems that do not wait for another machine. */
    private static final Set<String> LOCAL =
            Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs", "devtmpfs", "overlay");

    private static final Mount UNKNOWN = new Mount(Path.of("/"), "", "", "/", "", List.of());
    private static final Pattern LINE =
            Pattern.compile("(?m)^\\d+ \\d+ (\\S+) (\\S+) (\\S+) (\\S+).*? - (\\S+) (\\S*) (\\S+)$");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /**
     * @param root the directory of the file system that is mounted here
     * @param device major and minor number
     * @param options those of this mount, then those of its file system
     */
    public record Mount(Path point, String type, String source, String root, String device, List<String> options) {
        public boolean isLocal() {
            return LOCAL.contains(type);
        }

        /** An NFSv3 server keeps a client's locks until that client boots again. */
        public boolean keepsLocksOfDeadHosts() {
            return type.equals("nfs")
                    && Collections.disjoint(options, Set.of("nolock", "local_lock=all", "local_lock=posix"));
        }

        /** An NFSv4 server keeps a silent client's locks until that client's lease ends, and may then drop them. */
        public boolean leasesLocks() {
            return type.equals("nfs4");
        }

        /** Where a file below this mount is in its file system. */
        public Path inside(Path file) {
            return Path.of(root).resolve(point.relativize(file)).normalize();
        }
    }

    public static Mounts read() throws IOException {
        return read(TABLE);
    }

    public static Mounts read(Path table) throws IOException {
        return parse(new String(Files.readAllBytes(table), StandardCharsets.UTF_8));
    }

    public static Mounts parse(String mountinfo) {
        return new Mounts(LINE.matcher(mountinfo)
                .results()
                .map(line -> new Mount(
                        Path.of(unescaped(line.group(3))),
                        line.group(5),
                        unescaped(line.group(6)),
                        unescaped(line.group(2)),
                        line.group(1),
                        List.of((line.group(4) + "," + line.group(7)).split(",", -1))))
                .toList());
    }

    /** The topmost mount on exactly this directory. */
    public Optional<Mount> at(Path point) {
        Path wanted = point.normalize();
        return all.stream().filter(mount -> mount.point().equals(wanted)).reduce((lower, upper) -> upper);
    }

    public Mount of(String file) {
        return covering(resolve(file));
    }

    /** Follows symbolic links as long as the path stays on local file systems, which do not hang. */
    public Path resolve(String file) {
        Path path = Path.of(file).normalize();
        for (int links = 0, names = 1; links < 40 && names <= path.getNameCount(); names++) {
            Path at = Path.of("/").resolve(path.subpath(0, names));
            if (covering(at).isLocal() && Files.isSymbolicLink(at)) {
                try {
                    path = at.resolveSibling(Files.readSymbolicLink(at))
                            .resolve(at.relativize(path))
                            .normalize();
                } catch (IOException e) {
                    return path;
                }
                links++;
                names = 0;
            }
        }
        return path;
    }

    public Mount covering(Path path) {
        return all.stream()
                .filter(mount -> path.startsWith(mount.point()))
                .reduce((best, next) -> next.point().startsWith(best.point()) ? next : best)
                .orElse(UNKNOWN);
    }

    /** A path as the kernel writes it in its tables of mounts. */
    public static String unescaped(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
    }
}
