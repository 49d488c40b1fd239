package io.quorumfence.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Writes files so that a reader, also after a power loss, finds the old contents or the new ones, whole. Calls wait for
 * the disk; on a tmpfs nothing waits. A file has one writer at a time.
 */
public final class DurableFiles {
    public static final String PRIVATE = "rw-------";
    public static final String READABLE = "rw-r--r--";

    private DurableFiles() {}

    /** Only this user may read the new file. */
    public static void replace(Path file, String text) throws IOException {
        replace(file, text, PRIVATE);
    }

    /** An interrupted call may leave the file's name with {@code .new} behind it. */
    public static void replace(Path file, String text, String mode) throws IOException {
        rename(write(Path.of(file + ".new"), text, mode), file);
    }

    /** The first half of a replacement, for a caller that chooses the temporary name or the owner. */
    public static Path write(Path fresh, String text, String mode) throws IOException {
        return write(fresh, new ByteArrayInputStream(text.getBytes(UTF_8)), mode);
    }

    /** Makes the file anew, so it follows no link, and nobody has it open from a time of wider permissions. */
    public static Path write(Path fresh, InputStream content, String mode) throws IOException {
        Files.deleteIfExists(fresh);
        try (FileChannel channel = FileChannel.open(
                fresh,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE)))) {
            content.transferTo(Channels.newOutputStream(channel));
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(mode));
            channel.force(true);
        }
        return fresh;
    }

    /** Returns when the new name is on the disk. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        force(to.toAbsolutePath().resolveSibling("."));
    }

    /** Returns when a file's contents, or the names in a directory, are on the disk. */
    public static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    /** Makes what is missing of the path, for this user only. */
    public static Path privateDirectory(Path directory) throws IOException {
        return Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
}
