package io.quorumfence.law;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The string literals in the product's Java and C sources. Text blocks, which hold scripts and SQL, are left out. */
final class StringLiterals {
    private static final Pattern TOKEN = Pattern.compile(
            "//[^\\n]*+|/\\*.*?\\*/|\"\"\".*?\"\"\"|'(?:\\\\.|[^'\\\\])++'|\"((?:\\\\.|[^\"\\\\]++)*+)\"",
            Pattern.DOTALL);

    record Literal(String file, String text) {}

    private StringLiterals() {}

    /** @param directories from the repository's root */
    static List<Literal> below(List<String> directories) {
        return SourceTree.files(".java", ".c").stream()
                .filter(file -> directories.stream().anyMatch(SourceTree.name(file)::startsWith))
                .filter(file -> !SourceTree.name(file).contains("/test/"))
                .flatMap(StringLiterals::of)
                .toList();
    }

    private static Stream<Literal> of(Path file) {
        return TOKEN.matcher(String.join("\n", SourceTree.lines(file)))
                .results()
                .filter(token -> token.group(1) != null)
                .map(token -> new Literal(SourceTree.name(file), token.group(1)));
    }
}
