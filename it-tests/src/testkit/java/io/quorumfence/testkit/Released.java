package io.quorumfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Files that releases wrote. The README beside them says how they were made. */
public final class Released {
    private Released() {}

    public static List<String> lines(String name) throws IOException {
        try (InputStream in = open(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    public static void assertSameLines(String name, List<String> actual) throws IOException {
        assertThat(actual).as(name).containsExactlyElementsOf(lines(name));
    }

    /** Unpacks a zip archive into a directory. */
    public static void unpack(String name, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(open(name))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    private static InputStream open(String name) {
        return Objects.requireNonNull(Released.class.getResourceAsStream("/released/" + name), name);
    }
}
