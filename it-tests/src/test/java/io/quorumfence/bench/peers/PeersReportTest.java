package io.quorumfence.bench.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;

class PeersReportTest {
    @Test
    void theTableGivesMedianWorstAndHarm(@TempDir Path dir) throws IOException {
        assertThat(PeersTable.of(sample(dir.resolve("trials.jsonl"))).lines())
                .contains(
                        "| fault | Quorumfence | Pacemaker |",
                        "| power loss, BMC | 12.0 / 30.0 | not run |",
                        "| the same, until qemu starts | 8.0 / 26.0 | not run |",
                        "| power loss, no BMC | not run | – |",
                        "| total outage, 5 s | not run | never (2), **3 killed**, **second writer in 1** |");
    }

    @Test
    void thePublishedTableAndChartComeFromTheRawTrials() throws IOException {
        Path bench = Path.of("..", "bench");
        Trials trials = new Trials(bench.resolve("peers/trials.jsonl"));

        assertThat(Files.readString(bench.resolve("README.md"))).contains(PeersTable.of(trials));
        assertThat(Files.readString(bench.resolve("peers.svg"))).isEqualTo(PeersChart.of(trials));
    }

    @Test
    void theChartIsSvgWithALabelForEachBar(@TempDir Path dir) throws IOException, XPathExpressionException {
        InputSource svg = new InputSource(new StringReader(PeersChart.of(sample(dir.resolve("trials.jsonl")))));

        assertThat(XPathFactory.newInstance().newXPath().evaluate("string(/*)", svg))
                .containsSubsequence("power loss, BMC", "Quorumfence", "12.0 / 30.0", "power loss, no BMC")
                .doesNotContain("Pacemaker");
    }

    @Test
    void aRunContinuesFromAFileThatAnEditorSaved(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("trials.jsonl");
        String table = PeersTable.of(sample(file));
        Files.writeString(file, "\uFEFF\r\n" + Files.readString(file).strip().replace("\n", "\r\n"));

        Trials continued = new Trials(file);
        assertThat(PeersTable.of(continued)).isEqualTo(table);
        assertThat(continued.has(Setup.QUORUMFENCE, Fault.POWER_LOSS, 6)).isFalse();
        continued.add(new Trial(Setup.QUORUMFENCE, Fault.POWER_LOSS, 6, 1.0, 2.0, 0, false));

        assertThat(new Trials(file).has(Setup.QUORUMFENCE, Fault.POWER_LOSS, 6)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"setup\":\"PACEM", "{\"setup\":\"SBD\",\"fault\":\"PACKET_LOSS\"}", "null"})
    void aDamagedLineIsNamed(String line, @TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("trials.jsonl"), "\n" + line);

        assertThatThrownBy(() -> new Trials(file)).hasMessageContaining("trials.jsonl, line 2 is no trial");
    }

    private static Trials sample(Path file) throws IOException {
        Trials trials = new Trials(file);
        double[] seconds = {30, 11, 12, 10, 13};
        for (int i = 0; i < seconds.length; i++) {
            trials.add(new Trial(Setup.QUORUMFENCE, Fault.POWER_LOSS, i + 1, seconds[i] - 4, seconds[i], 0, false));
        }
        trials.add(new Trial(Setup.PACEMAKER, Fault.TOTAL_OUTAGE, 1, 5.0, 9.0, 1, true));
        trials.add(new Trial(Setup.PACEMAKER, Fault.TOTAL_OUTAGE, 2, null, null, 2, false));
        return trials;
    }
}
