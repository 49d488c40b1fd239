package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.host.Mounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives a file or device the ids that it has on every host that shares it. Whatever has none counts as local. It reads
 * the mount table, sysfs and udev's database and never the disk, so it works while the disk fails or hangs.
 *
 * @param root the directory that holds {@code sys} and {@code run}
 */
public record Identities(Mounts mounts, Path root) {
    private static final Pattern THIS_HOST = Pattern.compile("|localhost(\\..*)?|127\\..*|\\[?::1]?");

    public Identities(Mounts mounts) {
        this(mounts, Path.of("/"));
    }

    /** As the host's mounts are now. */
    public static Identities read() throws IOException {
        return new Identities(Mounts.read());
    }

    public static boolean isRemote(String server) {
        return !THIS_HOST.matcher(server).matches();
    }

    /** Whether other hosts may see the same file under this path. */
    public boolean isShared(String path) {
        Disk file = file(mounts.resolve(path), null);
        return file.kind() instanceof SharedDiskFile || !file.ids().isEmpty();
    }

    /** The ids that follow from the mount table alone. */
    public List<String> byName(String path) {
        return PlainFile.exports(file(mounts.resolve(path), null));
    }

    /** The ids of a disk that cannot be looked at. */
    public List<String> byPlace(String path) {
        return locate(path).ids();
    }

    /** The disk as the disk watch knows it. */
    public DiskSource source(String path, boolean isWritten) {
        Disk disk = locate(path);
        DiskSource.Kind kind = disk.kind() instanceof DrbdDevice ? DiskSource.Kind.DRBD : DiskSource.Kind.PATH;
        return new DiskSource(kind, path, disk.ids(), isWritten, null);
    }

    /** The ids of a path without symbolic links or of a device's number, unless they need a look at the file. */
    public Optional<List<String>> ofResolved(String target) {
        return Optional.of(target)
                .filter(any -> !any.isEmpty())
                .map(any -> any.startsWith("/") ? file(Path.of(any), null) : device(any))
                .filter(disk -> !(disk.kind() instanceof DistributedFile))
                .map(Disk::ids);
    }

    public List<String> of(FileLooks.Look file) {
        if (file.isBlockDevice()) {
            return device(file.device()).ids();
        }
        return file.isFile() || file.isDirectory() ? file(file.real(), file).ids() : List.of();
    }

    Disk locate(String path) {
        Disk file = file(mounts.resolve(path), null);
        if (!file.path().startsWith("/dev") || !file.mount().isLocal()) {
            return file;
        }
        try {
            long number = (Long) Files.getAttribute(file.path(), "unix:rdev");
            long major = ((number >>> 8) & 0xfff) | ((number >>> 32) & 0xfffff000L);
            long minor = (number & 0xff) | ((number >>> 12) & 0xffffff00L);
            return new Disk(
                    file.path(), file.mount(), device(major + ":" + minor).device(), null, this);
        } catch (IOException e) {
            return file;
        }
    }

    /** @param number major and minor, such as {@code 8:16} */
    Disk device(String number) {
        return inSysfs(root.resolve("sys/dev/block").resolve(number));
    }

    Disk inSysfs(Path link) {
        Path device;
        try {
            device = link.toRealPath();
        } catch (IOException e) {
            device = link;
        }
        Path node = Path.of("/dev/" + device.getFileName());
        return new Disk(node, mounts.covering(node), device, null, this);
    }

    private Disk file(Path path, FileLooks.@Nullable Look look) {
        return new Disk(path, mounts.covering(path), null, look, this);
    }
}
