package io.quorumfence.agent.host.disk;

import io.quorumfence.agent.vmdisk.core.DiskSource;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Ceph image that qemu reaches through librbd. It has no path, and each read costs a new client. */
final class LibRbd {
    private static final String SECONDS = "20";

    private LibRbd() {}

    static DiskAnswer check(String image, DiskSource.Ceph ceph, String key, DiskPrograms programs) {
        String monitors = ceph.monitors().stream().map(LibRbd::address).collect(Collectors.joining(","));
        StringBuilder line = new StringBuilder();
        programs.lane(
                "--look-rbd",
                Stream.of(image, ceph.snapshot(), ceph.config(), ceph.user(), monitors, key, SECONDS),
                line::append);
        DiskAnswer state = DiskAnswer.parse(line.toString());
        if (state.equals(DiskAnswer.UNKNOWN) && !line.isEmpty()) {
            programs.complain("librbd: " + line);
        }
        return state;
    }

    private static String address(DiskSource.Monitor monitor) {
        String host = monitor.host().contains(":") ? "[" + monitor.host() + "]" : monitor.host();
        return monitor.port().isEmpty() ? host : host + ":" + monitor.port();
    }
}
