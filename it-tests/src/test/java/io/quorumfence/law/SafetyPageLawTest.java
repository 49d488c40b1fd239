package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.sim.script.Attack;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The classes, models and scripts that the safety argument names exist. */
class SafetyPageLawTest {
    private static final List<String> LINES = SourceTree.lines(SourceTree.root().resolve("docs/internals/safety.md"));
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    @Test
    void codeExists() {
        List<String> files = fileNames(".java", ".c");
        assertThat(named("Code")).isNotEmpty().allMatch(name -> files.contains(name) || files.contains(name + ".java"));
    }

    @Test
    void modelsExist() {
        assertThat(named("Models").map(name -> name + ".tla")).isNotEmpty().isSubsetOf(fileNames(".tla"));
    }

    @Test
    void scriptsExist() {
        List<String> scripts = Attack.all().stream().map(Attack::name).toList();
        assertThat(named("Scripts"))
                .isNotEmpty()
                .allMatch(name -> scripts.stream().anyMatch(script -> script.matches(name.replace("…", ".*"))));
    }

    private static Stream<String> named(String label) {
        return LINES.stream()
                .filter(line -> line.startsWith("Code: "))
                .flatMap(Pattern.compile("\\. ")::splitAsStream)
                .filter(sentence -> sentence.startsWith(label + ": "))
                .flatMap(sentence -> NAME.matcher(sentence).results())
                .map(name -> name.group(1));
    }

    private static List<String> fileNames(String... suffixes) {
        return SourceTree.files(suffixes).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .toList();
    }
}
