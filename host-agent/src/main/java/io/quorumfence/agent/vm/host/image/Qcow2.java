package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.Program;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads a qcow2 image's backing file and whether it holds data. An external snapshot puts such an overlay on a VM's
 * disk. A restart from an older definition would lose the overlay's data and damage it, so recovery looks for one.
 */
public final class Qcow2 {
    private static final int HEAD = 8192;
    private static final int MAGIC = 0x514649fb;
    /** With the default cluster size, the L1 table of a new image ends well within that. */
    private static final int TABLES = 1 << 20;

    private static final Pattern JSON_FILE = Pattern.compile("json:.*\"(?:file\\.)?filename\" ?: ?\"([^\"]+)\".*");

    private Qcow2() {}

    /**
     * The backing file of each of these files that has one; for a file that cannot be read, the file itself. Blocks for
     * as long as the file system does.
     */
    public static Map<Path, Path> backingFiles(List<Path> images) throws IOException {
        Map<Path, Path> found = new LinkedHashMap<>();
        readHeads(
                images,
                HEAD,
                (image, head) -> head.map(bytes -> backingFile(image, bytes))
                        .orElse(Optional.of(image))
                        .ifPresent(backing -> found.put(image, backing)));
        return found;
    }

    /** One child process reads them all. A file that does not exist has no bytes; one that cannot be read, no head. */
    private static void readHeads(List<Path> files, int size, BiConsumer<Path, Optional<byte[]>> take)
            throws IOException {
        if (files.isEmpty()) {
            return;
        }
        Program worker = Program.isolated(
                List.of(Natives.directory().resolve("qf-lane").toString(), "--heads", Integer.toString(size)));
        try (DataInputStream out = new DataInputStream(
                worker.stream(files.stream().map(file -> file + "\0").collect(Collectors.joining())))) {
            for (Path file : files) {
                int length = out.readInt();
                byte[] head = new byte[Math.max(0, length)];
                out.readFully(head);
                take.accept(file, length < 0 ? Optional.empty() : Optional.of(head));
            }
        } catch (EOFException e) {
            throw new IOException("qf-lane ended before it had read the header of each image", e);
        }
    }

    /** Empty also if the backing image is on a server, such as {@code rbd:pool/base}. */
    public static Optional<Path> backingFile(Path image, byte[] head) {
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
    public static boolean isEmpty(Path image) {
        List<byte[]> read = new ArrayList<>();
        try {
            readHeads(List.of(image), TABLES, (file, head) -> read.add(head.orElse(new byte[0])));
        } catch (IOException e) {
            return false;
        }
        ByteBuffer start = ByteBuffer.wrap(read.get(0));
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
