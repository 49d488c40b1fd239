package io.quorumfence.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What docs/internals/storage-format.md says of the payloads, in the form in which people read it. */
final class FormatPage {
    private static final Path PAGE = Path.of("..", "docs", "internals", "storage-format.md");
    private static final Pattern FIELD = Pattern.compile(" {2}(\\S+(?: \\S+)*) {2,}(\\S+(?: \\S+)*)( {2,}.*)?");
    private static final Pattern CODES = Pattern.compile("\\| ([a-z ]+) \\| (1 .*) \\|");

    /** Fields of each structure. */
    final Map<String, List<Field>> structures;

    /** Constants of each table, from 1. */
    final Map<String, List<String>> codes;

    private final List<String> lines;

    /** One line of a structure. */
    record Field(String name, String type) {}

    FormatPage() {
        lines = read(PAGE);
        structures = readStructures();
        codes = readCodes();
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> below(String heading) {
        int from = lines.indexOf(heading) + 1;
        int to = from;
        while (to < lines.size() && !lines.get(to).startsWith("#")) {
            to++;
        }
        return lines.subList(from, to);
    }

    private List<String> fenced(String heading) {
        List<String> text = below(heading);
        int from = text.indexOf("```") + 1;
        return text.subList(from, from + text.subList(from, text.size()).indexOf("```"));
    }

    private Map<String, List<Field>> readStructures() {
        Map<String, List<Field>> structures = new LinkedHashMap<>();
        String current = "";
        for (String line : fenced("### Structures")) {
            Matcher field = FIELD.matcher(line);
            if (field.matches()) {
                Objects.requireNonNull(structures.get(current), line).add(new Field(field.group(1), field.group(2)));
            } else if (!line.isEmpty()) {
                current = line;
                structures.put(current, new ArrayList<>());
            }
        }
        return structures;
    }

    private Map<String, List<String>> readCodes() {
        Map<String, List<String>> codes = new LinkedHashMap<>();
        for (String line : below("### Codes")) {
            Matcher row = CODES.matcher(line);
            if (row.matches()) {
                List<String> names = new ArrayList<>();
                for (String entry : row.group(2).split(", ")) {
                    String[] words = entry.split(" ");
                    if (Integer.parseInt(words[0]) != names.size() + 1) {
                        throw new IllegalStateException("out of order: " + line);
                    }
                    names.add(words[1]);
                }
                codes.put(row.group(1), names);
            }
        }
        return codes;
    }

    /** The example's rows: bytes in hex, field, value. */
    List<String> example() {
        return read(PAGE.resolveSibling("ballot-block.txt"));
    }
}
