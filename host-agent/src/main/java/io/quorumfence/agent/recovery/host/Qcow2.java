package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.disk.FileLooks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads which file a qcow2 image lies on, and whether it holds data. */
final class Qcow2 {
    private static final int HEAD = 8192;
    private static final int MAGIC = 0x514649fb;
    private static final String UNREADABLE = "unreadable";
    private static final String READ = FileLooks.AS_OWNER + """
            for file; do
              { on "$file" head -c 8192 "$file" || [ ! -e "$file" ] || printf unreadable; head -c 8192 /dev/zero; } |
                head -c 8192
            done
            """;
    /** With the default cluster size, the L1 table of a new image ends well within that. */
    private static final String READ_TABLES = FileLooks.AS_OWNER + "on \"$0\" head -c 1048576 \"$0\"";

    private static final Pattern JSON_FILE = Pattern.compile("json:.*\"(?:file\\.)?filename\" ?: ?\"([^\"]+)\".*");

    private Qcow2() {}

    /**
     * The backing file of each of these files that has one; for a file that cannot be read, the file itself. Blocks for
     * as long as the file system does.
     */
    static Map<Path, Path> backingFiles(List<Path> images) throws IOException {
        Map<Path, Path> found = new LinkedHashMap<>();
        if (images.isEmpty()) {
            return found;
        }
        try (InputStream out =
                FileLooks.shell(READ, "sh", images.stream().map(Path::toString).toList())) {
            for (Path image : images) {
                backingFile(image, out.readNBytes(HEAD)).ifPresent(backing -> found.put(image, backing));
            }
        }
        return found;
    }

    /** Empty also if the backing image is on a server, such as {@code rbd:pool/base}. */
    static Optional<Path> backingFile(Path image, byte[] head) {
        if (new String(head, StandardCharsets.ISO_8859_1).startsWith(UNREADABLE + "\0")) {
            return Optional.of(image);
        }
        ByteBuffer header = ByteBuffer.wrap(head);
        if (head.length < 20 || header.getInt(0) != MAGIC) {
            return Optional.empty();
        }
        long offset = header.getLong(8);
        int length = header.getInt(16);
        if (offset <= 0 || length <= 0 || offset > head.length - length) {
            return Optional.empty();
        }
        String name = new String(head, (int) offset, length, StandardCharsets.UTF_8);
        Matcher json = JSON_FILE.matcher(name);
        String file = json.matches() ? json.group(1) : name;
        try {
            return file.matches("[^/]*:.*")
                    ? Optional.empty()
                    : Optional.of(image.resolveSibling(file).normalize());
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** True only if its L1 table can be read and maps no cluster. Blocks for as long as the file system does. */
    static boolean isEmpty(Path image) {
        ByteBuffer start;
        try (InputStream out = FileLooks.shell(READ_TABLES, image.toString(), List.of())) {
            start = ByteBuffer.wrap(out.readAllBytes());
        } catch (IOException e) {
            return false;
        }
        if (start.limit() < HEAD || start.getInt(0) != MAGIC) {
            return false;
        }
        int entries = start.getInt(36);
        long table = start.getLong(40);
        return entries > 0
                && table > 0
                && table <= start.limit() - (long) entries * Long.BYTES
                && IntStream.range(0, entries).allMatch(i -> start.getLong((int) table + i * Long.BYTES) == 0);
    }
}
