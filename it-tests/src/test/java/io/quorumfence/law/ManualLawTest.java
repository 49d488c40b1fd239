package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every page, heading, rule and decision that the manual or the code refers to exists. */
class ManualLawTest {
    private static final Path ROOT = SourceTree.root();
    private static final List<Path> PAGES = SourceTree.files(".md");
    private static final List<Path> SOURCES = SourceTree.files(
            ".java",
            ".c",
            ".h",
            ".sh",
            ".ts",
            ".tsx",
            ".tla",
            ".md",
            ".yaml",
            ".service",
            ".spec",
            "/control",
            "/preinst",
            "/postinst",
            "/prerm",
            "/qf");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LOCAL_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern NAMED_ANCHOR = Pattern.compile("<a id=\"([\\w-]+)\">");
    private static final Pattern PAGE_PATH = Pattern.compile("\\b(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");
    private static final Pattern NUMBER = Pattern.compile("(\\d+)");

    /** Space between two words, which may include the start of a comment's next line. */
    private static final String GAP = "[\\s*/#\\\\]+";

    @Test
    void linksResolve() {
        assertThat(links(ROOT.resolve("docs/README.md"))).contains("internals/safety.md");
        assertThat(PAGES.stream()
                        .flatMap(page -> links(page)
                                .filter(link -> !resolves(page, link))
                                .map(link -> SourceTree.name(page) + ": " + link)))
                .isEmpty();
    }

    @Test
    void citedPagesExist() {
        assertThat(SOURCES.stream()
                        .flatMap(file -> matches(PAGE_PATH, text(file))
                                .filter(path -> !resolves(ROOT.resolve("README.md"), path))
                                .map(path -> SourceTree.name(file) + ": " + path)))
                .isEmpty();
    }

    @Test
    void linksThatTheReleasePrintsResolve() {
        assertThat(printedLinks()).isNotEmpty().allMatch(link -> resolves(ROOT.resolve("README.md"), link));
    }

    @Test
    void citedRulesAreListed() {
        String page = text(ROOT.resolve("docs/internals/safety.md"));
        Stream<String> listed = matches(Pattern.compile("(?m)^### (\\d+)\\. "), page);
        assertThat(cited("[Rr]ules?", "\\d{1,2}[a-z]?\\b")).isNotEmpty().isSubsetOf(listed.toList());
    }

    @Test
    void citedDecisionsAreListed() {
        Stream<String> listed = matches(
                        Pattern.compile("(?m)^\\| ([\\d, ]+) \\|"),
                        text(ROOT.resolve("docs/internals/decisions/README.md")))
                .flatMap(cell -> matches(NUMBER, cell));
        assertThat(cited("[Dd]ecisions?", "0\\d{3}\\b")).isNotEmpty().isSubsetOf(listed.toList());
    }

    private static Stream<String> printedLinks() {
        return SourceTree.lines(ROOT.resolve("it-tests/src/test/resources/printed-links.txt")).stream()
                .filter(line -> !line.startsWith("#"));
    }

    /** The numbers in all citations such as "rules 1, 3 and 11". */
    private static List<String> cited(String noun, String number) {
        Pattern citation =
                Pattern.compile("\\b" + noun + GAP + "(" + number + "(?:(?:,|" + GAP + "and)" + GAP + number + ")*)");
        return SOURCES.stream()
                .flatMap(file -> matches(citation, text(file)))
                .flatMap(numbers -> matches(NUMBER, numbers))
                .distinct()
                .toList();
    }

    private static boolean resolves(Path page, String link) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || anchors(target).anyMatch(parts[1]::equals));
    }

    /** The anchors that GitHub derives from a page's headings, and those that the page names itself. */
    private static Stream<String> anchors(Path page) {
        String prose = prose(page);
        return Stream.concat(matches(HEADING, prose).map(ManualLawTest::anchor), matches(NAMED_ANCHOR, prose));
    }

    static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static Stream<String> links(Path page) {
        return matches(LOCAL_LINK, prose(page));
    }

    private static String prose(Path page) {
        return CODE_BLOCK.matcher(text(page)).replaceAll("");
    }

    private static String text(Path file) {
        return String.join("\n", SourceTree.lines(file));
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }
}
