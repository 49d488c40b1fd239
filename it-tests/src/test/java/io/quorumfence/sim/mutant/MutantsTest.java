package io.quorumfence.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Nightly;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every guard that is taken out of the core must break a promise. An ordinary run checks that every mutant applies. The
 * extended tier plays one quick mutant for each numbered rule. {@code -Dqf.test.tier=nightly} plays all, and the
 * scripts of the pairs with each of their guards alone, as {@code qf sim mutants} does.
 */
class MutantsTest {
    private static final boolean NIGHTLY = "nightly".equals(System.getProperty("qf.test.tier"));
    private static final long QUICK_SEEDS = 300;
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    static Stream<String> mutants() {
        Set<String> covered = new HashSet<>();
        return Mutants.all().stream()
                .filter(mutant ->
                        NIGHTLY || (isQuick(mutant) && mutant.rule().matches("\\d+") && covered.add(mutant.rule())))
                .map(Mutant::name);
    }

    private static boolean isQuick(Mutant mutant) {
        return !mutant.attack().isEmpty() || mutant.seeds() <= QUICK_SEEDS;
    }

    static Stream<String> pairs() {
        return Mutants.all().stream().filter(Mutant::isPair).map(Mutant::name);
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Extended
    void breaksAPromise(String name) {
        MutantCore.Verdict verdict = MutantCore.judge(Mutants.named(name), ROOT);
        assertThat(verdict.isKilled()).as(name + " survives " + verdict.by()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("pairs")
    @EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
    void eachGuardOfAPairHoldsAlone(String name) {
        assertThat(MutantCore.brokenAlone(Mutants.named(name), ROOT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"without-stand-in", "without-hold", "without-freeze"})
    @Nightly
    void theDefaultCampaignFindsANeedlessStop(String name) {
        assertThat(MutantCore.judge(Mutants.named(name), ROOT).broken()).startsWith("STOP seed");
    }

    @Test
    @Nightly
    void theDefaultCampaignFindsAGuestThatArrivesRunning() {
        assertThat(MutantCore.judge(Mutants.named("guest-arrives-running").bySeeds(1_500), ROOT)
                        .broken())
                .startsWith("I1 seed");
    }

    @Test
    void everyMutantApplies() {
        assertAll(Mutants.all().stream().map(mutant -> () -> MutantCore.check(mutant, ROOT)));
    }

    @Test
    void aMutantCompilesInEverySourceDirectory() {
        Set<String> covered = new HashSet<>();
        assertAll(Mutants.all().stream()
                .filter(mutant -> covered.add(mutant.all().get(0).directory()))
                .map(mutant -> () -> MutantCore.checkCompiles(mutant, ROOT)));
    }

    /** After a change to the core, this finds every stale replacement without playing a script or a seed. */
    @Test
    @Nightly
    void everyMutantCompiles() {
        assertAll(Mutants.all().stream().map(mutant -> () -> MutantCore.checkCompiles(mutant, ROOT)));
    }

    @Test
    void theyTakeOutEveryRule() {
        Set<String> rules = Mutants.all().stream().map(Mutant::rule).collect(Collectors.toCollection(TreeSet::new));
        List<String> all =
                IntStream.rangeClosed(1, 31).mapToObj(Integer::toString).toList();
        assertThat(rules).containsAll(all);
        assertThat(Mutants.all()).hasSizeGreaterThanOrEqualTo(30);
    }
}
