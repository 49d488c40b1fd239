package io.quorumfence.law;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.sim.world.AgentInsight;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The components of the agent's core are layered, and each keeps its state to itself. */
class CoreComponentsLawTest {
    private static final String CORE = "io.quorumfence.agent.fencing.core";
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

    /**
     * The packages that are given a component's class, and so may change its state. All others get an interface such
     * as {@code LeaseView}. Every component has the context.
     */
    private static final Map<String, Set<String>> HOLDERS = Map.ofEntries(
            entry("WorkerStates", Set.of("replica", "host", "lease", "fencing", "membership")),
            entry("Peers", Set.of("witness")),
            entry("LocalHost", Set.of("selffence", "membership")),
            entry("WatchdogStatus", Set.of("lease")),
            entry("VmInventory", Set.of("permit")),
            entry("StartBarriers", Set.of("disk", "permit")),
            entry("Quarantine", Set.of("permit", "membership")),
            entry("SelfFencePolicy", Set.of("lease", "selffence", "membership")),
            entry("Lease", Set.of("selffence", "membership")),
            entry("Fitness", Set.of("witness", "fencing")),
            entry("Witness", Set.of("fencing", "membership")),
            entry("Fencing", Set.of("selffence")),
            entry("VmDisks", Set.of("permit", "selffence")),
            entry("Permits", Set.of("selffence", "membership")),
            entry("LeaseExpiry", Set.of("membership")),
            entry("Pill", Set.of("membership")));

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
    void onlyTheListedPackagesHoldAWholeComponent() {
        Map<String, Set<String>> callers = new TreeMap<>();
        for (JavaField field : ImportedClasses.main().get(AgentState.class).getFields()) {
            JavaClass component = field.getRawType();
            component.getMethodCallsToSelf().stream()
                    .filter(call -> call.getTarget().resolveMember().stream()
                            .noneMatch(method -> method.getModifiers().contains(JavaModifier.STATIC)))
                    .filter(call -> !call.getOriginOwner().isEquivalentTo(AgentInsight.class))
                    .map(call -> call.getOriginOwner().getPackage())
                    .filter(from -> !from.getName().equals(CORE) && !from.equals(component.getPackage()))
                    .forEach(from -> callers.computeIfAbsent(component.getSimpleName(), name -> new TreeSet<>())
                            .add(from.getRelativeName()));
        }
        callers.remove("AgentContext");
        assertThat(callers).containsExactlyInAnyOrderEntriesOf(HOLDERS);
    }

    /** Each top-level class is a slice, together with its nested classes. */
    @Test
    void theClassesOfFencingFormNoCycle() {
        SliceAssignment byClass = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return type.getPackageName().equals(CORE + ".fencing")
                        ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                        : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "the classes of fencing";
            }
        };
        check(slices().assignedFrom(byClass).should().beFreeOfCycles());
    }

    /** These run on the loop's thread, or in a replay. {@code AgentProcess} only creates the state. */
    @Test
    void onlyTheLoopAndTheJournalAreGivenTheState() {
        assertThat(ImportedClasses.main().get(AgentState.class).getDirectDependenciesToSelf().stream()
                        .map(dependency -> dependency.getOriginClass())
                        .filter(type -> type.getPackageName().startsWith("io.quorumfence.agent."))
                        .filter(type -> !type.getPackageName().equals(CORE))
                        .map(JavaClass::getSimpleName))
                .containsOnly(
                        "AgentProcess", "AgentLoop", "EventLog", "JournalLog", "Journal", "StateSnapshot", "Replay");
    }

    /** The simulator reads them in one class. */
    @Test
    void onlyTheCoreUsesItsComponents() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage(CORE + "..")
                .and()
                .doNotBelongToAnyOf(AgentInsight.class)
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
