package io.quorumfence.agent.disk;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.model.recovery.Part;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A VM disk in any other file. It counts as shared only if its mount names a server, as with SMB. */
final class PlainFile implements StorageKind {
    /** {@code SERVERS:/PATH} as for NFS, CephFS, Gluster and Lustre, or {@code //SERVER/SHARE}. */
    private static final Pattern EXPORT = Pattern.compile("([^/]+):(/.*|[^/:]+)|//([^/]+)(/.*)");

    @Override
    public boolean holds(Disk disk) {
        return true;
    }

    @Override
    public List<String> ids(Disk disk) {
        return exports(disk);
    }

    static List<String> exports(Disk disk) {
        Mounts.Mount mount = disk.mount();
        Matcher source = EXPORT.matcher(mount.source());
        if (mount.isLocal() || !source.matches()) {
            return List.of();
        }
        boolean isUnc = source.group(1) == null;
        Path path = Path.of(
                        "/",
                        source.group(isUnc ? 4 : 2),
                        mount.inside(disk.path()).toString())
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
