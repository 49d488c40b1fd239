package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.model.recovery.Part;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gives a file or device the ids that it has on every host that shares it. Whatever has none counts as local. */
record Identities(Mounts mounts, BlockDevices devices) {
    /** {@code SERVERS:/PATH} as for NFS, CephFS, Gluster and Lustre, or {@code //SERVER/SHARE}. */
    private static final Pattern EXPORT = Pattern.compile("([^/]+):(/.*|[^/:]+)|//([^/]+)(/.*)");

    private static final Pattern THIS_HOST = Pattern.compile("|localhost(\\..*)?|127\\..*|\\[?::1]?");
    /** File systems on a shared disk. */
    private static final Set<String> SHARED_DISK = Set.of("gfs2", "ocfs2");
    /** File systems that any of several servers offers, with the same inode numbers on all clients. */
    private static final Set<String> DISTRIBUTED = Set.of(
            "ceph",
            "fuse.ceph-fuse",
            "fuse.glusterfs",
            "gpfs",
            "lustre",
            "beegfs",
            "fuse.mfs",
            "fuse.juicefs",
            "wekafs");

    static boolean isRemote(String server) {
        return !THIS_HOST.matcher(server).matches();
    }

    /** Whether other hosts may see the same file under this path. */
    boolean isShared(String path) {
        String type = mounts.of(path).type();
        return SHARED_DISK.contains(type)
                || DISTRIBUTED.contains(type)
                || !byName(path).isEmpty();
    }

    /** The ids that follow from the mount table alone. */
    List<String> byName(String path) {
        return exports(mounts.resolve(path));
    }

    /** The ids of a file that cannot be looked at. The path must have no symbolic links. */
    List<String> byPlace(Path file) {
        Mounts.Mount mount = mounts.covering(file);
        List<String> ids = new ArrayList<>(exports(file));
        if (SHARED_DISK.contains(mount.type())) {
            devices.id(mount.device()).ifPresent(disk -> ids.add(disk + " " + mount.inside(file)));
        } else if (DISTRIBUTED.contains(mount.type())) {
            ids.add(mount.type() + " " + mount.source() + " " + mount.inside(file));
        }
        return ids;
    }

    /** The ids of a path without symbolic links or of a device's number, unless they need a look at the file. */
    Optional<List<String>> ofResolved(String target) {
        if (!target.startsWith("/")) {
            return target.isEmpty()
                    ? Optional.empty()
                    : Optional.of(devices.id(target).stream().toList());
        }
        return Optional.of(Path.of(target))
                .filter(file -> !DISTRIBUTED.contains(mounts.covering(file).type()))
                .map(this::byPlace);
    }

    List<String> of(FileLooks.Look file) {
        if (file.isBlockDevice()) {
            return devices.id(file.device()).stream().toList();
        }
        if (!file.isFile() && !file.isDirectory()) {
            return List.of();
        }
        Mounts.Mount mount = mounts.covering(file.real());
        List<String> ids = new ArrayList<>(exports(file.real()));
        if (SHARED_DISK.contains(mount.type())) {
            devices.id(mount.device()).ifPresent(disk -> ids.add(disk + " " + mount.inside(file.real())));
        } else if (DISTRIBUTED.contains(mount.type())) {
            // Only Ceph's kernel client shows an id of the cluster.
            String cluster = mount.type().equals("ceph") ? file.fileSystem() : "";
            ids.add(mount.type() + " " + cluster + " inode " + file.inode() + " "
                    + file.real().getFileName());
        }
        return ids;
    }

    private List<String> exports(Path file) {
        Mounts.Mount mount = mounts.covering(file);
        Matcher source = EXPORT.matcher(mount.source());
        if (mount.isLocal() || !source.matches()) {
            return List.of();
        }
        boolean isUnc = source.group(1) == null;
        Path path = Path.of("/", source.group(isUnc ? 4 : 2), mount.inside(file).toString())
                .normalize();
        return Stream.concat(
                        Arrays.stream(source.group(isUnc ? 3 : 1).split(",", -1)),
                        mount.options().stream()
                                .filter(option -> option.startsWith("addr="))
                                .map(option -> option.substring("addr=".length())))
                .filter(Identities::isRemote)
                .distinct()
                .map(server -> Part.EXPORT + server + ":" + path)
                .toList();
    }
}
