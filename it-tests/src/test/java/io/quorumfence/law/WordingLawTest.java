package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What users read is in the glossary's terms (docs/reference/concepts.md). */
class WordingLawTest {
    private static final List<String> SOURCES =
            List.of("shared-model/", "host-agent/", "coordinator/", "it-tests/src/main/java/io/quorumfence/lab/demo/");

    /** Keys, codes and fields such as sibling-ssh, {@code siblings} or {@code rung=} stay, and do not match. */
    private static final Pattern DIALECT = Pattern.compile("(?i)(?<![\\w`./=-])(?:life|lives|rungs?|nobody|somebody"
            + "|anybody|everybody|anew|latch(?:ed|es)|climb(?:s|ed)|sibling|T_[a-z]+|both planes|(?:the|a|'s) word"
            + "|(?<!without a )shells?)(?![\\w`=-])");

    @Test
    void theOldTermsAreRecognised() {
        assertThat(List.of(
                        "silent past T_takeover of its own terms",
                        "this life of host ",
                        "a sibling's shell is ending the VMs",
                        "The word was not taken",
                        " is silent on both planes"))
                .allMatch(WordingLawTest::isDialect);
        assertThat(List.of("proof by sibling-ssh", "its lifetime", "the password", "names no `siblings`"))
                .noneMatch(WordingLawTest::isDialect);
    }

    @Test
    void messagesUseTheGlossarysTerms() {
        assertThat(StringLiterals.below(SOURCES).stream()
                        .filter(literal -> literal.text().contains(" ")))
                .hasSizeGreaterThan(1_000)
                .filteredOn(literal -> isDialect(literal.text()))
                .isEmpty();
    }

    @Test
    void exampleFilesUseTheGlossarysTerms() {
        assertThat(SourceTree.files(".yaml").stream()
                        .filter(file -> SourceTree.name(file).startsWith("conf/"))
                        .flatMap(file -> SourceTree.lines(file).stream()))
                .isNotEmpty()
                .filteredOn(WordingLawTest::isDialect)
                .isEmpty();
    }

    private static boolean isDialect(String text) {
        return DIALECT.matcher(text).find();
    }
}
