package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.vm.ArchivedVms;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.CellId;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * What {@code qf cell backup} writes: one gzip stream with a line that names the format, a line with the cell's name,
 * and this record as compressed JSON in an {@link ArchiveSeal}. The stream's checksum shows a cut or damaged archive.
 * Format 1 has the plain JSON after its first line.
 *
 * @param made when, and on which host
 * @param cellFile the JSON of an {@link AppliedFile}
 * @param macKey the digest of the cell's MAC key
 * @param authority the certificate of the cell's authority
 * @param firmwareKeys they open the VMs' firmware state, also after a rotation of the MAC key; in Base64
 * @param files the receivers' files, and others that the cell file names
 * @param reminders sentences about what the old cell knew and a restore does not bring back
 */
record CellArchive(
        String made,
        String cellFile,
        String macKey,
        String authority,
        List<String> firmwareKeys,
        String tokens,
        List<NamedFile> files,
        ArchivedVms vms,
        List<String> reminders) {
    private static final String KIND = "Quorumfence cell archive, format ";
    private static final String PLAIN = "1";
    private static final String SEALED = "2";
    private static final int LINE_MAX = 256;
    private static final int BYTES_MAX = 1 << 30;
    private static final String TOO_LARGE = "larger than the limit of 1 GiB when unpacked";
    private static final int BUFFER_BYTES = 1 << 16;

    /** Opens the same content anew. */
    private interface Source {
        InputStream open() throws IOException;
    }

    /** @param owner as chown takes it, with the group */
    record NamedFile(String path, String owner, String mode, String text) {
        NamedFile {
            if (!isKept(path) || !mode.matches("[0-7]{3}")) {
                throw new IllegalArgumentException("an archive cannot hold " + path);
            }
        }

        /** Below the configuration's directory, and not one of the files that the key directory gives to a host. */
        static boolean isKept(String path) {
            return path.startsWith(GeneratedFiles.ETC)
                    && Path.of(path).normalize().toString().equals(path)
                    && !path.matches(GeneratedFiles.ETC + "(tls/(host|coordinator|ca)[.]|(mac|ssh)[.]key|tokens$).*");
        }

        /** A script that keeps an existing file. If the host lacks the owner, the file stays root's. */
        String creating() {
            String file = Scripts.quoted(path);
            return "if [ ! -e " + file + " ]; then\n" + Scripts.replace(path, mode, text) + "chown -- "
                    + Scripts.quoted(owner) + " " + file + " || true\nfi\n";
        }

        @Override
        public String toString() {
            return path;
        }
    }

    /** Only this user can read the file. It appears whole or not at all. */
    void write(Path file) throws IOException {
        byte[] json = Json.encode(Messages.toMap(this)).getBytes(StandardCharsets.UTF_8);
        if (json.length > BYTES_MAX) {
            throw new IOException("cannot write " + file + ": it would be " + TOO_LARGE);
        }
        String head = KIND + SEALED + "\n" + StoredCellFile.of(applied()).file().cell() + "\n";
        byte[] packed = packed(head, ArchiveSeal.sealed(packed("", json), authority));
        Path part = Path.of(file + ".part");
        try {
            DurableFiles.write(part, new ByteArrayInputStream(packed), DurableFiles.PRIVATE);
            DurableFiles.rename(part, file);
        } catch (IOException e) {
            Files.deleteIfExists(part);
            throw new IOException("cannot write " + Causes.ofFile(file, e), e);
        }
    }

    private static byte[] packed(String head, byte[] body) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(head.getBytes(StandardCharsets.UTF_8));
            out.write(body);
        }
        return packed.toByteArray();
    }

    /**
     * Throws a {@link StartException} that names the cause unless the file is a whole archive that the keys open.
     *
     * @param keys the key directory of the cell that the archive names
     */
    static CellArchive read(Path file, Function<CellId, CellKeys> keys) {
        boolean isArchive = false;
        Source whole = () -> Files.newInputStream(file);
        try (InputStream raw = whole.open();
                InputStream in = new GZIPInputStream(raw, BUFFER_BYTES)) {
            isArchive = follows(in, KIND);
            if (!isArchive) {
                throw new ZipException();
            }
            String format = line(in);
            if (format.equals(PLAIN)) {
                requireWithinLimit(file, whole);
                return parsed(in);
            }
            if (!format.equals(SEALED)) {
                throw new StartException(file + " is from a later release; install that release to restore it");
            }
            String cell = line(in);
            // Ciphertext does not compress. It is read to its end, so that damage is not taken for other keys.
            byte[] sealed = in.readNBytes((int) Math.min(BYTES_MAX, 2 * Files.size(file)));
            if (in.read() >= 0) {
                throw new ZipException();
            }
            byte[] opened = ArchiveSeal.opened(sealed, keys.apply(new CellId(cell)));
            requireWithinLimit(file, () -> new ByteArrayInputStream(opened));
            try (InputStream json = new GZIPInputStream(new ByteArrayInputStream(opened), BUFFER_BYTES)) {
                return parsed(json);
            }
        } catch (IOException e) {
            if (isArchive) {
                throw new StartException(file + " is cut off or damaged; use another copy", e);
            }
            throw e instanceof ZipException || e instanceof EOFException
                    ? new StartException(file + " is not an archive of qf cell backup, or its beginning is damaged", e)
                    : StartException.unreadable("cannot read " + Causes.ofFile(file, e), e);
        }
    }

    /** Unpacks without keeping anything, which also checks the stream's checksum. */
    private static void requireWithinLimit(Path file, Source packed) throws IOException {
        try (InputStream raw = packed.open();
                InputStream in = new GZIPInputStream(raw, BUFFER_BYTES)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long total = 0;
            for (int count = 0; count >= 0; count = in.read(buffer)) {
                total += count;
                if (total > BYTES_MAX + LINE_MAX) {
                    throw new StartException(file + " is " + TOO_LARGE);
                }
            }
        }
    }

    /** The parser's own message is dropped, because it may quote a secret. */
    private static CellArchive parsed(InputStream json) throws IOException {
        try {
            return Messages.readResponse(Messages.parse(json), CellArchive.class);
        } catch (InvalidMessage e) {
            throw new ZipException();
        }
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n' && line.length() < LINE_MAX; next = in.read()) {
            line.append((char) next);
        }
        return line.toString();
    }

    private static boolean follows(InputStream in, String text) throws IOException {
        return new String(in.readNBytes(text.length()), StandardCharsets.UTF_8).equals(text);
    }

    AppliedFile applied() {
        return AppliedFile.parse(cellFile);
    }

    /** Either may have been replaced since the backup. */
    boolean fits(KeyState keys) {
        return List.of(keys.macKey(), keys.nextMacKey()).contains(macKey)
                || KeyState.publicKeys(keys.authority() + keys.retired()).stream()
                        .anyMatch(KeyState.publicKeys(authority)::contains);
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return "the archive of " + made;
    }
}
