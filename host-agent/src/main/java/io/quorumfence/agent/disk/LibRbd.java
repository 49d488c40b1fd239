package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.Xml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** A Ceph image that qemu reaches through librbd. It has no path, and each read costs a new client. */
public final class LibRbd {
    private static final int SECONDS = 20;

    private LibRbd() {}

    /** How qemu connects to an image. */
    public static DiskSource.Ceph login(DomainDisk.Image image) {
        Element source = image.xml();
        Optional<Element> auth =
                Xml.first(source, "auth").or(() -> Xml.first((Element) source.getParentNode(), "auth"));
        return new DiskSource.Ceph(
                Xml.all(source, "host")
                        .map(host -> new DiskSource.Monitor(host.getAttribute("name"), host.getAttribute("port")))
                        .toList(),
                Xml.attribute(source, "config", "file"),
                auth.map(known -> known.getAttribute("username")).orElse(""),
                auth.flatMap(known -> Xml.first(known, "secret"))
                        .map(secret -> secret.getAttribute(secret.hasAttribute("uuid") ? "uuid" : "usage"))
                        .orElse(""),
                image.snapshot());
    }

    /**
     * The key of this login, which is the empty text if it names no secret. There is none if the secret is hidden.
     *
     * @param values what libvirt hands out for a secret. It keeps a private one only in a file for root, which it
     *     encrypts since 12.1
     */
    static Optional<String> key(DiskSource.Ceph login, Function<String, Optional<byte[]>> values) {
        return login.secret().isEmpty()
                ? Optional.of("")
                : values.apply(login.secret())
                        .map(Base64.getEncoder()::encodeToString)
                        .or(() -> stored(login.secret()))
                        .filter(key -> !key.isEmpty());
    }

    private static Optional<String> stored(String secret) {
        try {
            return secret.matches("[-\\p{XDigit}]{36}")
                    ? Optional.of(Files.readString(Path.of("/etc/libvirt/secrets", secret + ".base64"))
                            .strip())
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Why {@link #key} gives none. */
    public static String noKey(DiskSource.Ceph login) {
        return "libvirt does not hand out the Ceph key in its secret " + login.secret()
                + ", which may be private; since 12.1 it also encrypts a private secret's file";
    }

    /** What {@code qf-lane} reads on standard input, where no other process sees the key. */
    static Stream<String> input(String image, DiskSource.Ceph ceph, String key) {
        return input(image, ceph, key, SECONDS);
    }

    static Stream<String> input(String image, DiskSource.Ceph ceph, String key, int seconds) {
        String monitors = ceph.monitors().stream().map(LibRbd::address).collect(Collectors.joining(","));
        return Stream.of(image, ceph.snapshot(), ceph.config(), ceph.user(), monitors, key, "" + seconds);
    }

    static DiskAnswer check(
            String image, DiskSource.Ceph ceph, Function<String, Optional<byte[]>> secrets, DiskPrograms programs) {
        Optional<String> key = key(ceph, secrets);
        StringBuilder line = new StringBuilder();
        programs.worker("--look-rbd", input(image, ceph, key.orElse("")), line::append);
        DiskAnswer state = DiskAnswer.parse(line.toString());
        if (state.equals(DiskAnswer.UNKNOWN) && !line.isEmpty()) {
            programs.complain("librbd: " + line + (key.isEmpty() ? "; " + noKey(ceph) : ""));
        }
        return state;
    }

    private static String address(DiskSource.Monitor monitor) {
        String host = monitor.host().contains(":") ? "[" + monitor.host() + "]" : monitor.host();
        return monitor.port().isEmpty() ? host : host + ":" + monitor.port();
    }
}
