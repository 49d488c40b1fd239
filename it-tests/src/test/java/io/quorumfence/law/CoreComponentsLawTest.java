package io.quorumfence.law;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.lang.ArchRule;
import io.quorumfence.agent.core.AgentState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The components of the agent's core are layered, and each keeps its state to itself. */
class CoreComponentsLawTest {
    private static final String CORE = "io.quorumfence.agent.core";
    private static final String COMPONENTS = CORE + ".*..";

    /** From the lowest layer up. */
    private static final List<String> LAYERS = List.of(
            "base",
            "storage",
            "network",
            "replica",
            "host",
            "reaction",
            "lease",
            "detection",
            "witness",
            "fencing",
            "disk",
            "permit",
            "vmclass",
            "selffence",
            "membership",
            "alert");

    @Test
    void everyComponentHasALayer() {
        assertThat(ImportedClasses.main().getPackage(CORE).getSubpackages())
                .extracting(JavaPackage::getRelativeName)
                .containsExactlyInAnyOrderElementsOf(LAYERS);
    }

    @Test
    void theArchitecturePageListsTheLayersInOrder() throws IOException {
        String page = Files.readString(Path.of("..", "ARCHITECTURE.md"));
        String section = page.substring(page.indexOf("## The agent's core"), page.indexOf("## The agent's loop"));
        assertThat(Pattern.compile("(?m)^\\| `(\\w+)` \\|").matcher(section).results())
                .extracting(row -> row.group(1))
                .isEqualTo(LAYERS);
    }

    /** The root package is above all of them, so no component receives the {@link AgentState}. */
    @Test
    void aComponentUsesOnlyLowerLayers() {
        for (int i = 0; i < LAYERS.size(); i++) {
            String[] allowed = LAYERS.stream()
                    .limit(i + 1)
                    .map(CoreComponentsLawTest::layer)
                    .toArray(String[]::new);
            check(noClasses()
                    .that()
                    .resideInAPackage(layer(LAYERS.get(i)))
                    .should()
                    .dependOnClassesThat(resideInAPackage(CORE + "..").and(not(resideInAnyPackage(allowed)))));
        }
    }

    @Test
    void onlyTheCoreUsesItsComponents() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage(CORE + "..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(COMPONENTS));
    }

    @Test
    void noStateIsVisibleOutsideItsPackage() {
        check(noFields()
                .that()
                .areDeclaredInClassesThat()
                .resideInAPackage(CORE + "..")
                .and()
                .areNotStatic()
                .should()
                .bePublic()
                .orShould()
                .beProtected());
    }

    @Test
    void theAgentStateOnlyComposesComponents() {
        check(fields().that()
                .areDeclaredIn(AgentState.class)
                .should()
                .beFinal()
                .andShould()
                .haveRawType(resideInAPackage(COMPONENTS)));
    }

    @Test
    void theRootPackageKeepsNoStateOfItsOwn() {
        check(fields().that()
                .areDeclaredInClassesThat(resideInAPackage(CORE))
                .should()
                .beFinal());
    }

    private static String layer(String name) {
        return CORE + "." + name + "..";
    }

    private static void check(ArchRule rule) {
        rule.check(ImportedClasses.main());
    }
}
