package io.quorumfence.sim.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultTableTest {
    private static final Path ROOT = Path.of("..");
    private static final int ONE_PAIR_IN = 60;

    @Test
    void theManualShowsTheRecordedResults() throws IOException {
        String page = Files.readString(ROOT.resolve(FailuresPage.PATH));
        assertThat(page)
                .as("run ./qf sim table --write")
                .isEqualTo(FailuresPage.filled(page, FaultTable.recorded(ROOT)));
    }

    @Test
    void aResultIsWorseOnlyThanABetterRecord(@TempDir Path empty) throws IOException {
        FaultTable played = FaultTable.play(Pattern.compile("(power-loss|storage-cable) 3$"), Optional.empty());
        Path results = empty.resolve(FaultTable.RESULTS);
        Files.createDirectories(results.getParent());
        Files.writeString(results, "storage-cable 3: ok\n");
        assertThat(played.worseThan(FaultTable.recorded(empty))).containsExactly("storage-cable 3: late");
        Files.writeString(results, "storage-cable 3: late\n");
        assertThat(played.worseThan(FaultTable.recorded(empty))).isEmpty();
    }

    @Test
    void theReadmeHasTheCountsOfThreeHostsOnDefaultSettings() throws IOException {
        Section pairs = FailuresPage.defaultPairs(FaultTable.recorded(ROOT));
        Layout three = new Layout(3, false);

        assertThat(ROOT.resolve("README.md"))
                .content()
                .contains(pairs.count("down", three) + " pairs leave a VM down")
                .contains(pairs.count("stopped", three) + " pairs stop healthy VMs");
    }

    @Test
    void aRunOutlastsTheLongLeaseOfALoneHost() {
        assertThat(FaultTable.play(Pattern.compile("maintenance\\+agent-down/two-hosts 2$"), Optional.empty())
                        .lines())
                .singleElement()
                .asString()
                .endsWith("stopped");
    }

    @Test
    void aLayoutWithAMissingResultIsNotShown() {
        FaultTable played = FaultTable.play(Pattern.compile("qemu-crash 2$"), Optional.empty());

        assertThat(new Section(played, row -> row.name().equals("qemu-crash"))
                        .all("Fault")
                        .lines())
                .containsExactly("| Fault | 2 hosts without BMCs |", "|---|---|", "| A qemu crashes | ok |");
    }

    @Test
    @Extended
    void singleFaultsFormerDefectsAndASampleOfPairsAreNoWorseThanRecorded() throws IOException {
        assertNoneIsWorse(ofExtendedTier());
    }

    static List<Entry> ofExtendedTier() throws IOException {
        List<String> defects = Files.readAllLines(Path.of("src/test/resources/sim/regression-entries.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf(':')))
                .toList();
        assertThat(Entry.ALL).extracting(Entry::name).containsAll(defects);
        return Entry.ALL.stream()
                .filter(entry -> !entry.row().isPair() || defects.contains(entry.name()) || isSampled(entry))
                .toList();
    }

    /** By its name, so that a new row does not change which of the others are played. */
    static boolean isSampled(Entry entry) {
        return new SplittableRandom(entry.name().hashCode()).nextInt(ONE_PAIR_IN) == 0;
    }

    static void assertNoneIsWorse(List<Entry> entries) throws IOException {
        assertThat(FaultTable.play(entries, 0, Optional.empty(), line -> {}).worseThan(FaultTable.recorded(ROOT)))
                .as("./qf sim table ENTRY --timeline shows why")
                .isEmpty();
    }
}
