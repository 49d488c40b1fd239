package io.quorumfence.coordinator.access;

import io.quorumfence.config.TokenLists;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The token file: one {@code NAME ROLE HASH CREATED} a line, with {@code #} comments. Every method blocks. A change
 * replaces the file atomically, under a lock between processes, and keeps all other lines, the owner and the mode.
 */
public final class TokenFile {
    private static final String HEADER = "# Quorumfence tokens: name, role, hash, created. Change with qf token.";
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path path;

    public TokenFile(Path path) {
        this.path = path;
    }

    /** The valid tokens, and one message for each invalid line. No message quotes the line: it may hold a secret. */
    public record Contents(List<Token> tokens, List<String> errors, List<String> revokedHashes) {

        public Contents {
            tokens = List.copyOf(tokens);
            errors = List.copyOf(errors);
            revokedHashes = List.copyOf(revokedHashes);
        }
    }

    /**
     * Reads the file.
     *
     * @throws UncheckedIOException if it is missing or unreadable
     */
    public Contents read() {
        List<Token> tokens = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        List<String> lines = lines();
        for (int i = 0; i < lines.size(); i++) {
            List<String> fields = TokenLists.fields(lines.get(i));
            try {
                if (!fields.isEmpty()) {
                    tokens.add(token(fields));
                }
            } catch (IllegalArgumentException e) {
                errors.add(path + ", line " + (i + 1) + ": " + e.getMessage());
            }
        }
        return new Contents(
                tokens,
                errors,
                lines.stream()
                        .flatMap(line -> TokenLists.revokedBy(line).stream())
                        .toList());
    }

    /** The same, with a note for each of these coordinators that it has yet to get the token. */
    public String create(String name, Role role, List<String> others) {
        byte[] random = new byte[SECRET_BYTES];
        RANDOM.nextBytes(random);
        String secret = "qf_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        Token token = new Token(name, role, Token.hashOf(secret), Instant.now().truncatedTo(ChronoUnit.SECONDS));
        change(lines -> {
            if (lines.stream().anyMatch(line -> isNamed(line, name))) {
                throw new IllegalArgumentException(
                        path + " already has a token named " + name + "; revoke it or choose another name");
            }
            String line = name + " " + role.word() + " " + token.hash() + " " + token.created();
            lines.add(line);
            others.forEach(url -> lines.add(TokenLists.unsent(line, url)));
        });
        return secret;
    }

    /**
     * Removes a token, and notes its hash so that no other coordinator's copy brings it back.
     *
     * @throws IllegalArgumentException if no token has this name
     * @throws UncheckedIOException if the file cannot be changed
     */
    public void revoke(String name) {
        change(lines -> {
            List<String> notes = lines.stream()
                    .filter(line -> isNamed(line, name))
                    .flatMap(line -> TokenLists.revocation(line).stream())
                    .toList();
            if (!lines.removeIf(line -> isNamed(line, name))) {
                throw new IllegalArgumentException(path + " has no token of that name; see qf token list");
            }
            lines.addAll(notes);
        });
    }

    /**
     * Replaces the text by what the function makes of it, under the lock.
     *
     * @throws UncheckedIOException if the file cannot be changed
     */
    public void edit(UnaryOperator<String> edit) {
        change(lines -> {
            String next = edit.apply(String.join("\n", lines) + "\n");
            lines.clear();
            lines.addAll(next.lines().toList());
        });
    }

    private static boolean isNamed(String line, String name) {
        return TokenLists.fields(line).indexOf(name) == 0;
    }

    private static Token token(List<String> fields) {
        if (fields.size() != 4) {
            throw new IllegalArgumentException("expected NAME ROLE HASH CREATED, as qf token create writes it");
        }
        try {
            return new Token(
                    fields.get(0),
                    Role.of(fields.get(1)),
                    fields.get(2).toLowerCase(Locale.ROOT),
                    Instant.parse(fields.get(3)));
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("the time must be like 2026-01-31T12:00:00Z", e);
        }
    }

    private List<String> lines() {
        try {
            String text = new String(SmallFile.bytes(path), StandardCharsets.UTF_8);
            if (text.indexOf('\0') >= 0) {
                throw new IOException("it is UTF-16 or binary; save it as UTF-8");
            }
            return text.lines().toList();
        } catch (IOException e) {
            throw failure("read", e);
        }
    }

    private void change(Consumer<List<String>> edit) {
        try {
            Path file = Files.exists(path) ? path.toRealPath() : path.toAbsolutePath();
            Files.createDirectories(file.getParent());
            try (FileChannel lock = FileChannel.open(
                    Path.of(file + ".lock"),
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
                lock.lock();
                List<String> lines = new ArrayList<>(Files.exists(file) ? lines() : List.of(HEADER));
                edit.accept(lines);
                replace(file, lines);
            }
        } catch (IOException e) {
            throw failure("change", e);
        }
    }

    private static void replace(Path file, List<String> lines) throws IOException {
        // The coordinator runs as another user, and the hashes reveal nothing.
        boolean exists = Files.exists(file);
        String mode =
                exists ? PosixFilePermissions.toString(Files.getPosixFilePermissions(file)) : DurableFiles.READABLE;
        Path next = Path.of(file + ".new");
        try {
            DurableFiles.write(next, String.join("\n", lines) + "\n", mode);
            if (exists) {
                PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
                PosixFileAttributeView view = Files.getFileAttributeView(next, PosixFileAttributeView.class);
                view.setOwner(old.owner());
                view.setGroup(old.group());
            }
            DurableFiles.rename(next, file);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    private UncheckedIOException failure(String verb, IOException cause) {
        String why = cause instanceof SmallFile.TooLarge large ? large.getReason() : cause.getMessage();
        if (cause instanceof NoSuchFileException) {
            why = "no such file; qf token create makes it";
        } else if (cause instanceof AccessDeniedException) {
            why = "permission denied";
        }
        return new UncheckedIOException("cannot " + verb + " " + path + ": " + why, cause);
    }
}
