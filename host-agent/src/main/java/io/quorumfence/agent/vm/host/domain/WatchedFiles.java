package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.vm.host.port.WatchedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Notes the state of libvirt's files about a domain, so that the stand-in can tell if the VM changes while no agent
 * runs. It reads them as {@code stand_in_changes.c} does. An unreadable one counts as changed.
 */
public final class WatchedFiles {
    private static final List<String> COUNTED = List.of("<source ", "<mirror ", "<alias ");

    private WatchedFiles() {}

    public static WatchedFile definition(Path root, String name) {
        String path = root.resolve("etc/libvirt/qemu") + "/" + name + ".xml";
        long modifiedNs;
        try {
            modifiedNs = Files.getLastModifiedTime(Path.of(path)).to(TimeUnit.NANOSECONDS);
        } catch (IOException | InvalidPathException e) {
            modifiedNs = 0;
        }
        return new WatchedFile(WatchedFile.Kind.DEFINITION, modifiedNs, path);
    }

    public static List<WatchedFile> run(Path root, String name) {
        String path = root.resolve("run/libvirt/qemu") + "/" + name + ".xml";
        return List.of(
                new WatchedFile(WatchedFile.Kind.STATUS, digest(path), path),
                new WatchedFile(WatchedFile.Kind.LOG, 0, root.resolve("var/log/libvirt/qemu") + "/" + name + ".log"));
    }

    private static long digest(String status) {
        String counted;
        try {
            counted = Files.readString(Path.of(status), StandardCharsets.ISO_8859_1)
                    .lines()
                    .map(String::stripLeading)
                    .dropWhile(line -> !line.startsWith("<domain "))
                    .filter(line ->
                            COUNTED.stream().anyMatch(line::startsWith) && !line.startsWith("<alias name='usb'"))
                    .collect(Collectors.joining());
        } catch (IOException | InvalidPathException e) {
            return 0;
        }
        long digest = 0xcbf29ce484222325L; // FNV-1a
        for (int i = 0; i < counted.length(); i++) {
            digest = (digest ^ counted.charAt(i)) * 0x100000001b3L;
        }
        return digest;
    }
}
