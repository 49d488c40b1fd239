package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.host.Mounts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Tells the doctor whether a quorum storage is mounted at boot, without which the host may be unable to rejoin. */
final class BootMounts {
    private static final List<String> UNIT_DIRECTORIES = List.of("etc/systemd/system", "usr/lib/systemd/system");

    private BootMounts() {}

    /** @param root the host's root directory */
    static boolean restores(Path root, Path point, Mounts mounts) throws IOException {
        boolean isAutomounted = mounts.all().stream()
                .anyMatch(mount -> mount.type().equals("autofs") && point.startsWith(mount.point()));
        return isAutomounted || isInFstab(root, point) || hasUnit(root, point);
    }

    private static boolean isInFstab(Path root, Path point) throws IOException {
        return lines(root.resolve("etc/fstab"))
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("\\s+", -1))
                .filter(fields -> fields.length > 1 && names(Mounts.unescaped(fields[1]), point))
                .anyMatch(fields ->
                        fields.length < 4 || !List.of(fields[3].split(",", -1)).contains("noauto"));
    }

    private static boolean hasUnit(Path root, Path point) throws IOException {
        for (String directory : UNIT_DIRECTORIES) {
            String[] names = root.resolve(directory).toFile().list((in, name) -> name.endsWith(".mount"));
            for (String name : names == null ? new String[0] : names) {
                if (lines(root.resolve(directory).resolve(name))
                        .map(line -> line.split("\\s*=\\s*", 2))
                        .anyMatch(pair -> pair.length == 2 && pair[0].equals("Where") && names(pair[1], point))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Without a UTF-8 locale, as over ssh, Java takes no path with an accented letter. */
    private static boolean names(String text, Path point) {
        try {
            return Path.of(text).equals(point);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static Stream<String> lines(Path file) throws IOException {
        return Files.isRegularFile(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                        .lines()
                        .map(String::strip)
                : Stream.empty();
    }
}
