package io.quorumfence.yaml;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a whole file into memory, and refuses one that is too large, such as a disk image. Blocks; any thread. */
public final class SmallFile {
    /** For configuration, keys and everything else that a user names. */
    public static final int LIMIT_MIB = 16;

    /** For the files in which a service keeps its own state. */
    private static final int STATE_LIMIT_MIB = 256;

    private SmallFile() {}

    /** The file is larger than its reader's limit. */
    public static final class TooLarge extends FileSystemException {
        private static final long serialVersionUID = 1;

        private TooLarge(String name, int limitMiB) {
            super(name, null, "it is larger than the limit of " + limitMiB + " MiB");
        }
    }

    public static byte[] bytes(Path path) throws IOException {
        return bytes(path, LIMIT_MIB);
    }

    /** Reads a file that a service has written for itself, such as an entry of the VM catalog. */
    public static byte[] state(Path path) throws IOException {
        return bytes(path, STATE_LIMIT_MIB);
    }

    /** Fails unless the file is valid UTF-8. */
    public static String text(Path path) throws IOException {
        return text(path, StandardCharsets.UTF_8);
    }

    public static String text(Path path, Charset charset) throws IOException {
        return charset.newDecoder().decode(ByteBuffer.wrap(bytes(path))).toString();
    }

    public static String standardInput() throws IOException {
        return new String(limited(System.in, "standard input", LIMIT_MIB), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(Path path, int limitMiB) throws IOException {
        if (Files.size(path) > limitMiB << 20) {
            throw new TooLarge(path.toString(), limitMiB);
        }
        // A device or a pipe has no size.
        try (InputStream in = Files.newInputStream(path)) {
            return limited(in, path.toString(), limitMiB);
        }
    }

    private static byte[] limited(InputStream in, String name, int limitMiB) throws IOException {
        byte[] content = in.readNBytes(limitMiB << 20);
        if (in.read() >= 0) {
            throw new TooLarge(name, limitMiB);
        }
        return content;
    }
}
