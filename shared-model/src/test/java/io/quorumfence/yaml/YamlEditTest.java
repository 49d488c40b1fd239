package io.quorumfence.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class YamlEditTest {
    private static final List<String> PATH = List.of("hook", "mode");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a: 😀/hook: {mode: \"off\"} # why | a: 😀/hook: {mode: warn} # why",
                "hook:/  file: x | hook:/  mode: warn/  file: x",
                "hook: {file: x} | hook: {mode: warn, file: x}",
                "hook:/  # mode: off/a: 1 | hook: {mode: warn}/  # mode: off/a: 1",
                "hook: {} | hook: {mode: warn}",
                "a: 1 | hook: {mode: warn}/a: 1"
            })
    void changesOnlyTheValue(String before, String after) {
        assertThat(YamlEdit.set(before.replace('/', '\n'), PATH, "warn")).isEqualTo(after.replace('/', '\n'));
    }

    @Test
    void refusesToChangeAnotherKeyThroughAnAnchor() {
        assertThatThrownBy(() -> YamlEdit.set("a: &a {mode: x}\nhook: *a", PATH, "warn"))
                .hasMessageContaining("by hand");
    }
}
