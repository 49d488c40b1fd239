package io.quorumfence.law;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.quorumfence.agent.app.AgentMain;
import io.quorumfence.testkit.Extended;
import io.vertx.core.shareddata.SharedData;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What may import what, as ARCHITECTURE.md draws it. */
@Extended
class LayersLawTest {
    private static final String[] SHARED_MODEL = {
        "io.quorumfence.model..",
        "io.quorumfence.step..",
        "io.quorumfence.quorum..",
        "io.quorumfence.record..",
        "io.quorumfence.wire..",
        "io.quorumfence.config.."
    };

    private static final String PLANNER = "io.quorumfence.coordinator.recovery.core";

    @Test
    void thePlannersPackagesImportOnlyEarlierOnes() {
        List<String> layers = List.of("plan", "placement", "lifecycle", "maintenance", "forecast", "intent");
        for (int i = 0; i < layers.size(); i++) {
            String[] later = layers.stream()
                    .skip(i + 1L)
                    .map(name -> PLANNER + "." + name)
                    .toArray(String[]::new);
            check(noClasses()
                    .that()
                    .resideInAPackage(PLANNER + "." + layers.get(i))
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(later).or(resideInAPackage(PLANNER))));
        }
    }

    @Test
    void everyModuleIsScanned() {
        ImportedClasses.main();
    }

    @Test
    void sharedModelImportsOnlyTheJdkJspecifyAndJackson() {
        check(classes()
                .that(resideInAnyPackage(SHARED_MODEL))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(SHARED_MODEL)
                        .or(resideInAnyPackage(
                                "java..", "javax.crypto..", "org.jspecify..", "com.fasterxml.jackson.."))));
    }

    /** Ids and values stand alone; observations, commands and events may also speak of the cell record's values. */
    @Test
    void valuesImportNothingOfOursButValues() {
        check(noClasses()
                .that()
                .resideInAPackage("io.quorumfence.model")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("io.quorumfence..").and(not(resideInAnyPackage("io.quorumfence.model")))));
        check(noClasses()
                .that()
                .resideInAnyPackage("io.quorumfence.model..", "io.quorumfence.quorum..", "io.quorumfence.record..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.quorumfence.step..", "io.quorumfence.wire..", "io.quorumfence.config.."));
    }

    @Test
    void agentAndCoordinatorNeverImportEachOther() {
        check(noClasses()
                .that()
                .resideInAPackage("io.quorumfence.agent..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.quorumfence.coordinator.."));
        check(noClasses()
                .that()
                .resideInAPackage("io.quorumfence.coordinator..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.quorumfence.agent.."));
    }

    @Test
    void applicationsNeverImportTestBenches() {
        check(noClasses()
                .that()
                .resideInAnyPackage("io.quorumfence.agent..", "io.quorumfence.coordinator..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.quorumfence.sim..", "io.quorumfence.lab..", "io.quorumfence.check.."));
    }

    @Test
    void hazelcastStaysInTheClusterPackageAndTheEntryPoint() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages("io.quorumfence.agent.fencing.cluster..", "io.quorumfence.agent.daemon..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.hazelcast..", "io.vertx.spi.cluster.hazelcast.."));
    }

    /** Vert.x's distributed lock lets several holders in at once: a re-entrant key without lease or token. */
    @Test
    void nobodyCallsTheDistributedLockOfSharedData() {
        check(noClasses()
                .should()
                .callMethodWhere(target(owner(assignableTo(SharedData.class)))
                        .and(target(nameMatching("getLock|getLockWithTimeout|withLock")))));
    }

    @Test
    void nobodyUsesInternalsOfVertx() {
        check(noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.vertx.core.internal..", "io.vertx.core.impl.."));
    }

    @Test
    void packagesHaveNoCycles() {
        check(slices().matching("io.quorumfence.(**)").should().beFreeOfCycles());
        check(noClasses()
                .that()
                .doNotBelongToAnyOf(AgentMain.class)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(AgentMain.class));
    }

    @Test
    void everyPackageIsNullMarked() {
        check(classes().should(resideInANullMarkedPackage()));
    }

    /** The role is the name: a port {@code Fencer} has the adapter {@code SshFencer}. */
    @Test
    void typesAreNotNamedAfterNothing() {
        check(noClasses().should().haveNameMatching(".*[.$]\\w*(Manager|Helper|Utils?|Impl)"));
    }

    private static void check(ArchRule rule) {
        // Packages come with the features; the floor in ImportedClasses is what keeps an empty scan from passing.
        rule.allowEmptyShould(true).check(ImportedClasses.main());
    }

    private static ArchCondition<JavaClass> resideInANullMarkedPackage() {
        return new ArchCondition<>("reside in a package marked @NullMarked") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                boolean marked = type.getPackage().isAnnotatedWith(NullMarked.class);
                String where = type.getName() + ": package-info.java of " + type.getPackageName();
                events.add(
                        new SimpleConditionEvent(type, marked, where + (marked ? " is" : " is not") + " @NullMarked"));
            }
        };
    }
}
