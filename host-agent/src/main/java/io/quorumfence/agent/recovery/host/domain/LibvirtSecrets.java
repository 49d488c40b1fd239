package io.quorumfence.agent.recovery.host.domain;

import io.quorumfence.agent.host.LibvirtClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.libvirt.LibvirtException;

/**
 * Finds the secrets that have a value. libvirt does not tell that of a private secret, so the names of its files are
 * asked first: it keeps a value beside {@code UUID.xml}.
 */
public final class LibvirtSecrets {
    private static final Path FILES = Path.of("/etc/libvirt/secrets");

    private LibvirtSecrets() {}

    /** Their UUIDs. A private secret without files counts as having a value. */
    public static List<String> withValue(LibvirtClient connection) throws LibvirtException, IOException {
        Map<String, List<String>> files = Stream.ofNullable(FILES.toFile().list())
                .flatMap(Stream::of)
                .collect(Collectors.groupingBy(name -> name.split("\\.", 2)[0]));
        List<String> found = new ArrayList<>();
        for (String uuid : connection.listSecrets()) {
            List<String> own = files.getOrDefault(uuid, List.of());
            if (own.isEmpty() ? connection.secretMayHaveValue(uuid) : own.size() > 1) {
                found.add(uuid);
            }
        }
        return found;
    }
}
