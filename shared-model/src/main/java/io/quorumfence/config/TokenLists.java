package io.quorumfence.config;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the token files of a cell's coordinators equal. Pure.
 *
 * <p>A token that one file lacks may have been deleted there, so it is copied only where a note asks for it. The notes
 * are comments, which every release skips: {@code # unsent HASH URL} until that coordinator has the token, and
 * {@code # revoked HASH NAME} for ever. A revocation overrules everything else.
 *
 * @param files the text of each file that could be read, by its coordinator's URL
 */
public record TokenLists(Map<String, String> files) {
    private static final String REVOKED = "revoked";
    private static final String UNSENT = "unsent";

    public TokenLists {
        files = new LinkedHashMap<>(files);
    }

    /** The fields of a line without its comment. */
    public static List<String> fields(String line) {
        String text = line.replaceAll("#.*|[\\h\\x{FEFF}]", " ").strip();
        return text.isEmpty() ? List.of() : List.of(text.split(" +", -1));
    }

    /** The note that takes the place of a revoked token's line; empty for a line without a hash. */
    public static Optional<String> revocation(String line) {
        return hash(line)
                .map(hash -> "# " + REVOKED + " " + hash + " " + fields(line).get(0));
    }

    /** The hash that this line notes as revoked. */
    public static Optional<String> revokedBy(String line) {
        return note(line, REVOKED).map(Note::hash);
    }

    /** The note that a coordinator has yet to get the token of this line. */
    public static String unsent(String line, String url) {
        return "# " + UNSENT + " " + hash(line).orElseThrow() + " " + url;
    }

    /** Whether any file has a token of this name. */
    public boolean has(String name) {
        return tokens().anyMatch(line -> fields(line).get(0).equals(name));
    }

    /** Each file with all revocations, and with the tokens that are still to be sent to it. */
    public TokenLists level() {
        return revoking(Set.of());
    }

    /** The same, and every token with one of these names is revoked. */
    public TokenLists revoking(Set<String> names) {
        List<String> revocations = Stream.concat(
                        lines().filter(line -> note(line, REVOKED).isPresent()),
                        tokens().filter(line -> names.contains(fields(line).get(0)))
                                .flatMap(line -> revocation(line).stream()))
                .toList();
        Map<String, String> revoked = byHash(revocations.stream(), TokenLists::revokedBy);
        Map<String, String> valid = byHash(tokens(), TokenLists::hash);
        valid.keySet().removeAll(revoked.keySet());
        Set<Note> unsent = lines().flatMap(line -> note(line, UNSENT).stream()).collect(Collectors.toSet());
        Map<String, String> next = new LinkedHashMap<>();
        files.forEach((url, text) -> {
            Set<String> noted = hashes(text, TokenLists::revokedBy);
            Set<String> present = hashes(text, TokenLists::hash);
            next.put(
                    url,
                    edited(
                            text,
                            line -> hash(line)
                                    .or(() -> note(line, UNSENT).map(Note::hash))
                                    .filter(revoked::containsKey)
                                    .isPresent(),
                            Stream.concat(
                                    where(revoked, hash -> !noted.contains(hash)),
                                    where(
                                            valid,
                                            hash -> !present.contains(hash) && unsent.contains(new Note(hash, url))))));
        });
        return new TokenLists(next);
    }

    /** Without the notes about tokens that have arrived. Write these files only after those of {@link #level}. */
    public TokenLists withoutSent() {
        Predicate<Note> arrived = note ->
                hashes(files.getOrDefault(note.subject, ""), TokenLists::hash).contains(note.hash);
        Map<String, String> next = new LinkedHashMap<>();
        files.forEach((url, text) -> next.put(
                url, edited(text, line -> note(line, UNSENT).filter(arrived).isPresent(), Stream.empty())));
        return new TokenLists(next);
    }

    /** The file for a further coordinator: all revocations, and the tokens that every coordinator accepts. */
    public String common() {
        TokenLists level = level().withoutSent();
        String first = level.files.values().stream().findFirst().orElse("");
        return edited(
                first,
                line -> hash(line)
                        .filter(hash -> !level.lacking(hash).isEmpty())
                        .isPresent(),
                Stream.empty());
    }

    /** By name, the tokens that some coordinators lack although no note says why, and the URLs of these. */
    public Map<String, List<String>> unexplained() {
        TokenLists level = level();
        Map<String, List<String>> found = new LinkedHashMap<>();
        byHash(level.tokens(), TokenLists::hash).forEach((hash, line) -> {
            if (!level.lacking(hash).isEmpty()) {
                found.put(fields(line).get(0), level.lacking(hash));
            }
        });
        return found;
    }

    /** A shell script that replaces a token file, unless it has changed since it was read. The path is trusted. */
    public static String replacement(String path, String before, String after) {
        return """
                file=$(readlink -f '%s')
                part=$(mktemp "$file.XXXXXX")
                trap 'rm -f "$part"' EXIT
                printf %%s '%s' | base64 -d >"$part"
                chown --reference="$file" "$part"
                chmod --reference="$file" "$part"
                sync "$part"
                [ "$(base64 -w0 "$file")" = '%s' ] || { echo "$file has changed meanwhile" >&2; exit 1; }
                mv "$part" "$file"
                sync "${file%%/*}"
                """.formatted(path, base64(after), base64(before));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private record Note(String hash, String subject) {}

    private static Optional<Note> note(String line, String kind) {
        String text = line.replaceAll("[\\h\\x{FEFF}]", " ").strip();
        List<String> words = text.startsWith("#") ? fields(text.substring(1)) : List.of();
        return words.size() == 3 && words.get(0).equals(kind) && isHash(words.get(1))
                ? Optional.of(new Note(words.get(1).toLowerCase(Locale.ROOT), words.get(2)))
                : Optional.empty();
    }

    private static Optional<String> hash(String line) {
        List<String> fields = fields(line);
        return fields.size() == 4 && isHash(fields.get(2))
                ? Optional.of(fields.get(2).toLowerCase(Locale.ROOT))
                : Optional.empty();
    }

    private static boolean isHash(String word) {
        return word.matches("(?i)sha256:[0-9a-f]{64}");
    }

    private List<String> lacking(String hash) {
        return files.entrySet().stream()
                .filter(file -> !hashes(file.getValue(), TokenLists::hash).contains(hash))
                .map(Map.Entry::getKey)
                .toList();
    }

    private Stream<String> lines() {
        return files.values().stream().flatMap(String::lines).map(line -> line.replace("\uFEFF", ""));
    }

    private Stream<String> tokens() {
        return lines().filter(line -> hash(line).isPresent());
    }

    private static Set<String> hashes(String text, Function<String, Optional<String>> hash) {
        return byHash(text.lines(), hash).keySet();
    }

    private static Map<String, String> byHash(Stream<String> lines, Function<String, Optional<String>> hash) {
        Map<String, String> found = new LinkedHashMap<>();
        lines.forEach(line -> hash.apply(line).ifPresent(key -> found.putIfAbsent(key, line)));
        return found;
    }

    private static Stream<String> where(Map<String, String> lines, Predicate<String> hash) {
        return lines.entrySet().stream()
                .filter(entry -> hash.test(entry.getKey()))
                .map(Map.Entry::getValue);
    }

    /** The very same text if nothing is dropped or added. */
    private static String edited(String text, Predicate<String> dropped, Stream<String> more) {
        Collection<String> added = more.toList();
        return added.isEmpty() && text.lines().noneMatch(dropped)
                ? text
                : Stream.concat(text.lines().filter(dropped.negate()), added.stream())
                        .map(line -> line + "\n")
                        .collect(Collectors.joining());
    }
}
