package io.quorumfence.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.launcher.StandInCheckout.Run;
import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class LauncherTest {
    private static final Path LAUNCHER = Path.of("").toAbsolutePath().resolveSibling("qf");

    @TempDir
    Path directory;

    private StandInCheckout checkout;

    @BeforeEach
    void layOut() {
        checkout = new StandInCheckout(directory, LAUNCHER);
    }

    @Test
    void helpListsTheCommandsAndBuildsNothing() {
        Run run = checkout.qf("--help");

        assertThat(run.exitCode()).isZero();
        assertThat(String.join("\n", run.out()))
                .contains("demo", "test [--all]", "lab", "sim", "bench", "package", "--no-install");
        assertThat(checkout.callsOf("mvn")).isEmpty();
    }

    @Test
    void noCommandIsAUsageError() {
        assertThat(checkout.qf().exitCode()).isEqualTo(64);
    }

    @ParameterizedTest
    @ValueSource(strings = {"frob nicate", "../x", ""})
    void whatIsNoCommandAtAllIsRefusedInOneLineWithoutABuild(String word) {
        Run run = checkout.qf(word);

        assertThat(run.exitCode()).isEqualTo(64);
        assertThat(run.err()).containsExactly("qf: unknown command '" + word + "'; ./qf --help lists the commands");
        assertThat(checkout.callsOf("mvn")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"record", "replay"})
    void theCommandLineIsToldWhereTheAgentsCommandsAre(String word) {
        Run run = checkout.qf(word, "show");

        assertThat(run.exitCode()).isZero();
        assertThat(checkout.callsOf("java"))
                .singleElement()
                .asString()
                .containsPattern("-Dqf.agent=[^]]*/host-agent/target]")
                .endsWith("[io.quorumfence.coordinator.cli.Qf][" + word + "][show]");
    }

    @Test
    void unknownArgumentsOfTestAreRefusedInOneLine() {
        Run run = checkout.qf("test", "--fast");

        assertThat(run.exitCode()).isEqualTo(64);
        assertThat(run.err()).containsExactly("qf: test knows --extended, --all and --shard, not '--fast'");
    }

    @Test
    void otherCommandsGoToThePackagedCommandLineAsTheyAre() {
        Run run = checkout.qf("status", "--cell", "lab 1");

        assertThat(run.exitCode()).isZero();
        assertThat(checkout.callsOf("java"))
                .singleElement()
                .asString()
                .endsWith("[io.quorumfence.coordinator.cli.Qf][status][--cell][lab 1]");
    }

    @Test
    void theExitCodeIsTheProgramsOwn() {
        checkout.set("JAVA_EXIT", "3");

        assertThat(checkout.qf("status").exitCode()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"before", "after"})
    void noInstallNamesEachMissingPackageAndInstallsNothing(String place) {
        checkout.installed("maven gcc");

        Run run =
                place.equals("before") ? checkout.qf("--no-install", "status") : checkout.qf("status", "--no-install");

        assertThat(run.exitCode()).isEqualTo(69);
        assertThat(run.err())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("qf: missing package maven: "),
                        line -> assertThat(line).startsWith("qf: missing package gcc: "));
        assertThat(checkout.callsOf("apt-get")).isEmpty();
    }

    @Test
    void withoutRootMissingPackagesAreNamedAndNotInstalled() {
        checkout.installed("gcc");
        checkout.user(1000);

        Run run = checkout.qf("status");

        assertThat(run.exitCode()).isEqualTo(69);
        assertThat(run.err()).hasSize(2).last().asString().endsWith("run as root: apt-get install gcc");
        assertThat(checkout.callsOf("apt-get")).isEmpty();
    }

    @Test
    void rootInstallsWhatIsMissingAndSaysWhy() {
        checkout.installed("tini gcc");

        Run run = checkout.qf("lab", "up");

        assertThat(run.err()).anyMatch(line -> line.startsWith("qf: installing tini: PID 1"));
        assertThat(checkout.callsOf("apt-get"))
                .hasSize(2)
                .allMatch(line -> line.contains("[--no-install-recommends]"))
                .anyMatch(line -> line.endsWith("[install][tini]"))
                .anyMatch(line -> line.endsWith("[install][gcc]"));
        assertThat(directory.resolve("policy-rc.d")).doesNotExist();
    }

    @Test
    void aFailedInstallationEndsWithOneReasonAndLeavesNoRuleBehind() {
        checkout.installed("tini");
        checkout.breaks("apt-get");

        Run run = checkout.qf("lab", "up");

        assertThat(run.exitCode()).isEqualTo(69);
        assertThat(run.err())
                .last()
                .asString()
                .startsWith("qf: apt-get could not install tini; the whole output is in");
        assertThat(directory.resolve("policy-rc.d")).doesNotExist();
    }

    @Test
    void buildsOnlyWhenSourcesChanged() throws IOException {
        checkout.qf("status");
        checkout.qf("status");
        assertThat(checkout.callsOf("mvn")).hasSize(1);

        Files.writeString(checkout.source("host-agent"), "class A { int changed; }");
        checkout.qf("status");
        assertThat(checkout.callsOf("mvn")).hasSize(2);

        Files.delete(checkout.source("coordinator"));
        checkout.qf("status");
        assertThat(checkout.callsOf("mvn")).hasSize(3);
    }

    @Test
    void aFailedBuildStartsNothingAndIsTriedAgain() {
        checkout.set("MVN_EXIT", "1");
        Run run = checkout.qf("status");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).last().asString().contains("the build failed, see target/qf-build.log");
        assertThat(checkout.callsOf("java")).isEmpty();

        checkout.set("MVN_EXIT", "0");
        assertThat(checkout.qf("status").exitCode()).isZero();
    }

    @Test
    void theDemoFallsBackToLoopbackWithoutRoot() {
        checkout.user(1000);
        checkout.installed("tini");

        assertThat(checkout.qf("demo", "--seed", "7").exitCode()).isZero();
        assertThat(checkout.callsOf("java"))
                .singleElement()
                .asString()
                .endsWith("[io.quorumfence.lab.LabMain][demo][--loopback][--seed][7]");
    }

    @Test
    void theDemoOnLoopbackNeedsNoPackageOfTheLab() {
        checkout.installed("tini libfuse3-dev");

        assertThat(checkout.qf("demo", "--loopback").exitCode()).isZero();
        assertThat(checkout.callsOf("apt-get")).isEmpty();
        assertThat(checkout.callsOf("java")).singleElement().asString().endsWith("[demo][--loopback]");
    }

    @Test
    void whatWasInstalledAfterTheBuildIsBuiltWith() {
        checkout.qf("status");
        checkout.installed("libfuse3-dev");

        checkout.qf("lab", "up");

        assertThat(checkout.callsOf("mvn")).hasSize(2);
    }

    @Test
    void aBuiltCheckoutNeedsNoPackageToBuildWith() {
        checkout.qf("status");
        checkout.installed("maven");
        checkout.user(1000);

        assertThat(checkout.qf("status").exitCode()).isZero();
    }

    @Test
    void theDemoFallsBackToLoopbackWhenNothingMayBeInstalled() {
        checkout.installed("tini libvirt-daemon-system");

        Run run = checkout.qf("demo", "--no-install");

        assertThat(run.exitCode()).isZero();
        assertThat(run.err()).anyMatch(line -> line.startsWith("qf: missing package libvirt-daemon-system: "));
        assertThat(checkout.callsOf("java")).singleElement().asString().endsWith("[demo][--loopback]");
    }

    @Test
    void aRepositoryCommandThatIsNotInTheTreeSaysSo() {
        Run run = checkout.qf("sim");

        assertThat(run.exitCode()).isEqualTo(69);
        assertThat(run.err()).last().asString().startsWith("qf: 'sim' is not part of this tree");
    }

    @Test
    void testBuildsTestsFailsOverAndClosesWithTheRunnersLines() {
        Run run = checkout.qf("test");

        assertThat(run.exitCode()).isZero();
        assertThat(checkout.callsOf("mvn"))
                .satisfiesExactly(
                        call -> assertThat(call).endsWith("[-Dquick][-DskipTests][package]"),
                        call -> assertThat(call).contains("[-Dqf.test.tier=ci]").endsWith("[surefire:test]"));
        assertThat(checkout.callsOf("java")).singleElement().asString().endsWith("[--tier][ci][--again][--json]");
        assertThat(run.out()).last().isEqualTo("[INFO] Tests run: 12, Failures: 0, Errors: 0, Skipped: 4");
    }

    @Test
    void testKeepsTheOutputOfPassingTestsInTheLogAndTimesEachPhase() {
        String screen = String.join("\n", checkout.qf("test").out());

        assertThat(checkout.log()).content().contains("an error that a test expects");
        assertThat(screen)
                .doesNotContain("an error that a test expects")
                .containsPattern("build: passed, \\d+ s\ntests: passed, \\d+ s\nfailover in the lab: passed, \\d+ s")
                .contains("slowest classes: SlowTest 1234 s", "skipped, 4: needs root");
    }

    @Test
    void aFailedTestIsShownAndFailsTheRunButTheFailoverIsStillPlayed() {
        checkout.set("TESTS_SAY", """
                [ERROR] p.SlowTest.adds -- Time elapsed: 0.1 s <<< FAILURE!
                expected: 2 but was: 3
                [INFO] BUILD FAILURE""");

        Run run = checkout.qf("test");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out()).contains("expected: 2 but was: 3").anyMatch(line -> line.startsWith("tests: FAILED"));
        assertThat(checkout.callsOf("java")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Dtest=io/quorumfence/sim/", "!io/quorumfence/sim/"})
    void onTwoCoresAFailureOfEitherMavenFailsTheRun(String argument) {
        checkout.tool("nproc", "echo 2");
        assertThat(checkout.qf("test").exitCode()).isZero();
        assumeTrue(checkout.callsOf("mvn").size() == 3, "skipped: this machine has less than 6 GiB of memory");

        checkout.tool("mvn", "[[ $* = *'" + argument + "'* ]] && r=FAILURE; echo \"[INFO] BUILD ${r:-SUCCESS}\"");

        assertThat(checkout.qf("test").out()).anyMatch(line -> line.matches("tests.*: FAILED.*"));
    }

    @Test
    void onTwoCoresTheTestsThatOnlyComputeGoOnBesideTheScenarios() {
        checkout.tool("nproc", "echo 2");
        assertThat(checkout.qf("test").exitCode()).isZero();
        assumeTrue(checkout.callsOf("mvn").size() == 3, "skipped: this machine has less than 6 GiB of memory");
        checkout.tool("java", ": >\"$CALLS.lab\"");
        checkout.tool("mvn", """
                if [[ $* = *surefire-computing* ]]; then
                    timeout 30 sh -c 'until [ -e "$CALLS.lab" ]; do sleep 0.1; done' || exit
                fi
                echo '[INFO] BUILD SUCCESS'""");

        assertThat(checkout.qf("test").exitCode()).isZero();
    }

    @Test
    void onlyTheSecondMavenGetsAnAutogroupOfTheLowestPriority() throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/autogroup")), "skipped: this kernel has no autogroups");
        checkout.tool("nproc", "echo 2");
        checkout.tool("mvn", """
                [[ $* != *surefire-computing* ]] || cat /proc/self/autogroup >"$CALLS.group"
                echo '[INFO] BUILD SUCCESS'""");

        checkout.qf("test");

        assumeTrue(checkout.callsOf("mvn").size() == 3, "skipped: this machine has less than 6 GiB of memory");
        assertThat(Files.readString(directory.resolve("calls.group")))
                .endsWith(" nice 19\n")
                .isNotEqualTo(Files.readString(Path.of("/proc/self/autogroup")));
    }

    @Test
    void onTwoCoresTheFormattersOwnMavenFailsTheRun() {
        checkout.tool("nproc", "echo 2");
        checkout.tool("mvn", "[[ $* = *spotless:check* ]] && r=FAILURE; echo \"[INFO] BUILD ${r:-SUCCESS}\"");

        Run run = checkout.qf("test", "--extended");

        assumeTrue(
                checkout.callsOf("mvn").stream().anyMatch(call -> call.contains("[-Dspotless.check.skip]")),
                "skipped: this machine has less than 6 GiB of memory");
        assertThat(run.out()).anyMatch(line -> line.startsWith("format checks, beside that: FAILED"));
    }

    @Test
    void anErrorOfMavenItselfIsShownWithoutItsGeneralAdvice() {
        String cause = "[ERROR] Failed to execute goal on project p: Could not resolve dependencies -> [Help 1]";
        checkout.set("TESTS_SAY", cause + "\n[ERROR] -> [Help 1]\n[ERROR] [Help 1] a link\n[INFO] BUILD FAILURE");

        assertThat(checkout.qf("test").out())
                .filteredOn(line -> line.startsWith("[ERROR]"))
                .containsExactly(cause);
    }

    @Test
    void testExtendedLintsAndRunsTheTestsAndScenariosOfItsTier() {
        assertThat(checkout.qf("test", "--extended").exitCode()).isZero();
        assertThat(checkout.callsOf("mvn"))
                .satisfiesExactly(
                        call -> assertThat(call).doesNotContain("-Dquick").endsWith("[verify]"),
                        call -> assertThat(call).contains("[-Dqf.test.tier=extended]"));
        assertThat(checkout.callsOf("java")).singleElement().asString().contains("[--tier][extended]");
    }

    @Test
    void testTakesOneTier() {
        assertThat(checkout.qf("test", "--extended", "--all").exitCode()).isEqualTo(64);
        assertThat(checkout.callsOf("mvn")).isEmpty();
    }

    @Test
    void testAllRunsTheNightlyTier() throws IOException {
        checkout.addNightlyParts();

        assertThat(checkout.qf("test", "--all").exitCode()).isZero();
        assertThat(checkout.callsOf("mvn"))
                .satisfiesExactly(
                        call -> assertThat(call).endsWith("[verify]"),
                        call -> assertThat(call).contains("=nightly]", "[-Dtest=*Test,*Properties,!p/SlowTest.java]"),
                        call -> assertThat(call).contains("=nightly]", "[-Dtest=p/SlowTest.java]"));
        assertThat(checkout.callsOf("java"))
                .hasSize(3)
                .allMatch(call -> call.endsWith("[--tier][nightly][--again][--json]"));
    }

    @Test
    void testAllRepeatsOnlyWhatFailedOrWasInterruptedUntilTheTreeChanges() throws IOException {
        checkout.addNightlyParts();
        checkout.tool("java", "[[ $* != *scenarios/b* ]] || kill -KILL $PPID");
        assertThat(checkout.qf("test", "--all").exitCode()).isEqualTo(137);

        checkout.tool("java", "[[ $* != *scenarios/b* ]]");
        Run failed = checkout.qf("test", "--all");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.out())
                .contains("parts: 1 passed now, 4 passed earlier, 1 failed, 1 left", "FAILED: scenario b");

        checkout.tool("java", "");
        assertThat(checkout.qf("test", "--all").out())
                .contains("parts: 1 passed now, 5 passed earlier, 0 failed, 0 left");
        assertThat(checkout.callsOf("mvn")).hasSize(3);

        Files.writeString(checkout.source("host-agent"), "class A { int changed; }");
        assertThat(checkout.qf("test", "--all").out())
                .contains("parts: 6 passed now, 0 passed earlier, 0 failed, 0 left");
    }

    @Test
    void testAllRepeatsOnlyThePartsThatReadAChangedFile() throws IOException {
        checkout.addNightlyParts();
        checkout.append("it-tests/src/test/java/p/tla/ModelTest.java", "@Nightly");
        assertThat(left()).hasSize(7);
        assertThat(left()).isEmpty();

        checkout.append("README.md", "more");
        assertThat(left()).containsExactly("tests");
        checkout.append("docs/guide/install.md", "more");
        assertThat(left()).containsExactly("tests", "p/SlowTest.java");
        checkout.append("it-tests/scenarios/b/scenario.yaml", "hosts: 2");
        assertThat(left()).containsExactly("tests", "scenario b");
        checkout.append("it-tests/src/test/tla/Lease.tla", "more");
        assertThat(left()).containsExactly("build", "tests", "p/tla/ModelTest.java");
        checkout.append("host-agent/src/main/java/A.java", "more");
        assertThat(left()).hasSize(6).doesNotContain("p/tla/ModelTest.java");
        checkout.append("pom.xml", "more");
        assertThat(left()).hasSize(7);
    }

    @Test
    void theShardsTogetherRunEveryPartOnce() throws IOException {
        checkout.addNightlyParts();

        assertThat(left("--shard", "2/2")).containsExactly("tests", "scenario a", "scenario c");
        assertThat(left("--shard=1/2")).containsExactly("build", "p/SlowTest.java", "scenario b");
        assertThat(left()).isEmpty();
        assertThat(checkout.callsOf("java")).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--shard 1/2", "--all --shard", "--all --shard 0/2", "--all --shard 3/2", "--shard=x --all"})
    void aBadShardIsRefusedInOneLine(String options) {
        Run run = checkout.qf(("test " + options).split(" "));

        assertThat(run.exitCode()).isEqualTo(64);
        assertThat(run.err()).singleElement().asString().startsWith("qf: --shard ");
    }

    /** Runs {@code test --all}, and returns the parts that it named as left when it began. */
    private List<String> left(String... options) {
        Run run = checkout.qf(
                Stream.concat(Stream.of("test", "--all"), Stream.of(options)).toArray(String[]::new));
        assertThat(run.exitCode()).as("%s", run.err()).isZero();
        return run.out().stream()
                .filter(line -> line.startsWith("left: "))
                .map(line -> line.substring("left: ".length()))
                .toList();
    }

    @Test
    void testAllStopsWhenTheTreeChangesDuringAPart() throws IOException {
        checkout.addNightlyParts();
        checkout.tool("java", "echo >>'" + checkout.source("host-agent") + "'");

        assertThat(checkout.qf("test", "--all").err())
                .last()
                .asString()
                .contains("changed during the part 'scenario a'");
    }

    @Test
    void testFailsWhenTheBuildFailsAndCountsNoTestOfYesterday() throws IOException {
        checkout.qf("test");
        assertThat(checkout.report("host-agent")).exists();
        checkout.set("MVN_EXIT", "1");

        Run run = checkout.qf("test");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(checkout.callsOf("java")).hasSize(1);
        assertThat(run.out()).last().isEqualTo("[INFO] Tests run: 0, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(run.out()).anyMatch(line -> line.startsWith("build: FAILED"));
    }

    @Test
    void testFailsWhenAScenarioFails() {
        checkout.set("JAVA_EXIT", "1");

        Run run = checkout.qf("test");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out()).anyMatch(line -> line.startsWith("failover in the lab: FAILED"));
    }
}
