package io.quorumfence.law;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaPackage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ARCHITECTURE.md lists each program's features in an order that no import runs against, so they form no cycle. */
class FeaturesLawTest {
    @ParameterizedTest
    @ValueSource(strings = {"agent", "coordinator"})
    void everyClassBelongsToAListedFeature(String program) throws IOException {
        JavaPackage root = ImportedClasses.main().getPackage("io.quorumfence." + program);

        assertThat(root.getClasses()).isEmpty();
        assertThat(root.getSubpackages())
                .extracting(JavaPackage::getRelativeName)
                .containsExactlyInAnyOrderElementsOf(features(program));
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent", "coordinator"})
    void aFeatureImportsOnlyEarlierOnes(String program) throws IOException {
        List<String> packages = features(program).stream()
                .map(feature -> "io.quorumfence." + program + "." + feature + "..")
                .toList();

        assertThat(packages).hasSizeGreaterThan(1);
        for (int i = 1; i < packages.size(); i++) {
            noClasses()
                    .that()
                    .resideInAnyPackage(packages.subList(0, i).toArray(String[]::new))
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(packages.get(i))
                    .check(ImportedClasses.main());
        }
    }

    private static List<String> features(String program) throws IOException {
        String page = Files.readString(Path.of("..", "ARCHITECTURE.md"));
        int head = page.indexOf(": " + program + "\n");
        String rows = page.substring(head, page.indexOf("\n\n", head));
        return Pattern.compile("(?m)^  (\\w+) ")
                .matcher(rows)
                .results()
                .map(row -> row.group(1))
                .toList();
    }
}
