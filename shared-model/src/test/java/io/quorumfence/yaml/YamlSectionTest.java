package io.quorumfence.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class YamlSectionTest {
    private static <T> T read(String text, Function<YamlSection, T> read) {
        return YamlSection.read("test.yaml", text, new Dialect(Map.of(), false), read);
    }

    private static Duration duration(String text) {
        return read("wait: " + text, top -> top.duration("wait", Duration.ZERO));
    }

    @ParameterizedTest
    @CsvSource({"1.5s,1500", "20 s,20000", "20\u00A0s,20000", "10min,600000", "1m30s,90000", "2 Hours,7200000"})
    void readsDurationsAsPeopleWriteThem(String text, long ms) {
        assertThat(duration(text)).hasMillis(ms);
    }

    @ParameterizedTest
    @ValueSource(strings = {"20", "1.5", "1m30", "1,500s", "-1s", "1s1s", "5 months", "999999999h"})
    void refusesDurationsThatAreAmbiguousOrTooLong(String text) {
        assertThatThrownBy(() -> duration(text)).hasMessageStartingWith("wait: '" + text + "'");
    }

    @Test
    void ownKeysOverrideMergedOnesAndTheFirstMergeWins() {
        String text = "x-a: &a {p: 1, q: 1}\nx-b: &b {q: 2, r: 2}\nc: {<<: [*a, *b], p: 3}";
        Map<String, String> merged = read(text, top -> top.map("c", key -> key));
        assertThat(merged).isEqualTo(Map.of("p", "3", "q", "1", "r", "2"));
    }

    @Test
    void refusesAFileOfMoreThanOneMiBBeforeItScansIt() {
        assertThatThrownBy(() -> duration("1s\nx-a: " + "a".repeat(1 << 20))).hasMessageContaining("limit of 1 MiB");
    }

    @Test
    void oneAnchorServesAllHostsOfALargeCell() {
        String text = "x-a: &a {port: 22}\nhosts:\n" + "  - {<<: *a}\n".repeat(64);
        var ports = read(text, top -> top.list("hosts", host -> host.number("port", 1, 1, 99)));
        assertThat(ports).hasSize(64).containsOnly(22);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a:/\tb: 1 | a tab | 2",
                "a:/  b: 1/\tc: 1 | a tab | 3",
                "a:/\u00A0\u00A0b: 1 | no-break space | 2",
                "a: 1/b:\u00A02/c: 3 | no-break space | 2",
                "a: x\u00A0/b: 1 | no-break space | 1",
                "a: &a [*a] | alias contains itself | 1",
                "a: 1/---/b: 1 | second document | 3",
                "a: 1/b: x\u0007y | U+0007 | 2",
                "a: {<<: 1} | takes a mapping | 1"
            })
    void namesTheCauseAndTheLine(String lines, String cause, int line) {
        assertThatThrownBy(() -> YamlValue.parse(lines.replace('/', '\n')))
                .hasMessageContaining(cause)
                .hasMessageEndingWith("(line " + line + ")");
    }

    @Test
    void anEmptyValueIsTheDefaultOnlyWhereTheDialectSaysSo() {
        Function<YamlSection, Integer> port = top -> top.number("port", 7, 1, 9);
        assertThatThrownBy(() -> read("port:", port)).hasMessageStartingWith("port: is empty");
        assertThat(YamlSection.read("f", "port:", new Dialect(Map.of(), true), port))
                .isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-8,false", "UTF-16LE,true", "UTF-16BE,true", "windows-1252,false"})
    void readsTheEncodingsThatEditorsSave(String charset, boolean mark, @TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("f"), ((mark ? "\uFEFF" : "") + "a: é").getBytes(charset));
        assertThat(TextFile.read(file)).isEqualTo("a: é");
    }
}
