package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the servers behind a quorum storage, so that {@code qf doctor} can tell whether the host's lease depends on a
 * single interface. It reads the kernel's tables and Ceph's configuration, and opens no storage.
 */
final class StorageEndpoints {
    private static final List<Endpoint> UNKNOWN = List.of(Endpoint.UNKNOWN);
    private static final Pattern MONITORS = Pattern.compile("(?m)^\\h*mon[ _-]+(?:host|addr)\\h*=([^#;\\r\\n]*)");
    /** IPv6 with or without brackets, or IPv4 or a name, between Ceph's optional protocol, port and nonce. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?:v[12]:)?(?:\\[([\\p{XDigit}:]+)]|((?:\\p{XDigit}*:){2,}\\p{XDigit}+)"
                    + "|([\\w.-]+))(?::\\d+)?(?:/\\d+(?![\\w.]))?");

    private static final Pattern ISCSI = Pattern.compile("/(host\\d+)/session(\\d+)/");

    private final Path root;

    /** @param root holds {@code proc}, {@code sys} and {@code dev} */
    StorageEndpoints(Path root) {
        this.root = root;
    }

    /** Never empty. Each path that is not known to use IP gives {@link Endpoint#UNKNOWN}. */
    List<Endpoint> of(StorageSpec storage) {
        return orUnknown(storage.remote()
                .map(StorageEndpoints::ofService)
                .or(() -> storage.mount().map(this::ofMount))
                .orElseGet(() -> ofDevice(storage.path())));
    }

    /** Ceph's OSDs share the public network with its monitors. */
    private static List<Endpoint> ofService(RemoteStorage service) {
        if (service instanceof RemoteStorage.Etcd etcd) {
            return etcd.endpoints().stream()
                    .flatMap(url -> addresses(URI.create(url).getHost()).stream())
                    .toList();
        }
        String conf = read(Path.of(((RemoteStorage.Rados) service).cephConf())).replaceAll("\\\\\\R", "");
        return MONITORS.matcher(conf)
                .results()
                .flatMap(line -> addresses(line.group(1)).stream())
                .toList();
    }

    private List<Endpoint> ofMount(String point) {
        Mounts.Mount mount = Mounts.parse(read(root.resolve("proc/self/mountinfo")))
                .at(Path.of(point))
                .orElse(null);
        // With SMB multichannel or NFS trunking, the table shows only one of the server's addresses.
        if (mount == null
                || mount.options().stream().anyMatch(option -> option.matches("multichannel|max_connect=.*"))) {
            return UNKNOWN;
        }
        String monitors = value(mount.options(), "mon_addr");
        return switch (mount.type()) {
            case "nfs", "nfs4", "cifs", "smb3" ->
                List.of(new Endpoint(value(mount.options(), "addr"), value(mount.options(), "srcaddr"), ""));
            case "ceph" -> addresses(monitors.isEmpty() ? mount.source().replaceFirst(":/.*", "") : monitors);
            case "fuse.glusterfs" -> addresses(mount.source().replaceFirst(":[^:]*$", ""));
            default -> ofDevice(mount.source());
        };
    }

    private List<Endpoint> ofDevice(String path) {
        return path.startsWith("/dev/")
                ? ofBlock(String.valueOf(real(root.resolve(path.substring(1))).getFileName()))
                : UNKNOWN;
    }

    private List<Endpoint> ofBlock(String name) {
        Path block = real(root.resolve("sys/class/block").resolve(name));
        if (Files.exists(block.resolve("partition"))) {
            return ofBlock(block.getName(block.getNameCount() - 2).toString());
        }
        if (name.matches("rbd\\d+")) {
            return orUnknown(addresses(read(root.resolve("sys/bus/rbd/devices/" + name.substring(3) + "/config_info"))
                    .split(" ", 2)[0]));
        }
        if (name.startsWith("nvme")) {
            return ofNvme(block.resolve("device"));
        }
        Matcher iscsi = ISCSI.matcher(block.toString());
        if (iscsi.find()) {
            return ofIscsi(iscsi.group(1), iscsi.group(2));
        }
        // DRBD lists only its local disk here, and so counts as unknown.
        return orUnknown(names(block.resolve("slaves"))
                .flatMap(lower -> ofBlock(lower).stream())
                .toList());
    }

    /** An adapter that offloads iSCSI does not follow the host's routes. */
    private List<Endpoint> ofIscsi(String host, String session) {
        Path classes = root.resolve("sys/class");
        if (!read(classes.resolve("scsi_host/" + host + "/proc_name")).equals("iscsi_tcp")) {
            return UNKNOWN;
        }
        String bound = read(classes.resolve("iscsi_host/" + host + "/netdev"));
        return List.of(new Endpoint(
                read(classes.resolve("iscsi_connection/connection" + session + ":0/address")),
                read(classes.resolve("iscsi_host/" + host + "/ipaddress")),
                bound.matches("default|[<(].*") ? "" : bound));
    }

    /** @param device a controller, or with native multipath the subsystem that links to all of them */
    private static List<Endpoint> ofNvme(Path device) {
        if (read(device.resolve("transport")).equals("tcp")) {
            List<String> fields = List.of(read(device.resolve("address")).split(",", -1));
            return List.of(
                    new Endpoint(value(fields, "traddr"), value(fields, "host_traddr"), value(fields, "host_iface")));
        }
        return orUnknown(names(device)
                .filter(name -> name.matches("nvme\\d+"))
                .flatMap(name -> ofNvme(device.resolve(name)).stream())
                .toList());
    }

    private static List<Endpoint> addresses(String list) {
        return ADDRESS.matcher(list)
                .results()
                .flatMap(found -> Stream.of(found.group(1), found.group(2), found.group(3)))
                .filter(Objects::nonNull)
                .distinct()
                .map(Endpoint::of)
                .toList();
    }

    private static List<Endpoint> orUnknown(List<Endpoint> found) {
        return found.isEmpty() ? UNKNOWN : found;
    }

    private static String value(List<String> options, String key) {
        return options.stream()
                .filter(option -> option.startsWith(key + "="))
                .map(option -> option.substring(key.length() + 1))
                .findFirst()
                .orElse("");
    }

    private static Stream<String> names(Path directory) {
        return Stream.ofNullable(directory.toFile().list()).flatMap(Stream::of).sorted();
    }

    private static Path real(Path link) {
        try {
            return link.toRealPath();
        } catch (IOException e) {
            return link;
        }
    }

    /** Empty if it cannot be read. */
    private static String read(Path file) {
        try {
            return TextFile.read(file).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
