package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.config.CellConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KillTimeCheckTest {
    private static final String SHARED = "<memoryBacking><source type='memfd'/><access mode='shared'/></memoryBacking>";

    private static CellConfig config(String profile, String more) throws IOException {
        String text = Files.readString(Path.of("src/test/resources/config-spellings/clean.yaml"))
                .replace("profile: normal", "profile: " + profile);
        return AgentConfigFile.parse("agent.yaml", text + more, named -> AgentProperties.none())
                .config()
                .cell();
    }

    private static Optional<Finding> finding(CellConfig cell, long gib, String more, double transparentShare)
            throws IOException {
        String vm = "<domain><name>%s</name><memory>%d</memory>%s</domain>";
        return KillTimeCheck.of(
                cell,
                List.of(
                        DomainDefinition.parse(vm.formatted("web", 1 << 20, "")),
                        DomainDefinition.parse(vm.formatted("db", gib << 20, more))),
                transparentShare);
    }

    private static Finding.Level level(long gib, String more, double transparentShare) throws IOException {
        return finding(config("normal", ""), gib, more, transparentShare)
                .orElseThrow()
                .level();
    }

    @Test
    void theKindOfMemoryDecides() throws IOException {
        assertThat(level(16, "", 0)).isEqualTo(Finding.Level.OK);
        assertThat(level(256, "", 0)).isEqualTo(Finding.Level.WARN);
        assertThat(level(256, "", 1)).isEqualTo(Finding.Level.OK);
        assertThat(level(256, SHARED, 1)).isEqualTo(Finding.Level.WARN);
        assertThat(level(256, "<memoryBacking><hugepages/><access mode='shared'/></memoryBacking>", 0))
                .isEqualTo(Finding.Level.OK);
    }

    @ParameterizedTest
    @CsvSource({"fast, 16", "normal, 32", "normal, 256", "patient, 1024", "normal, 16384"})
    void theConfigurationAcceptsTheAdvisedValueAndTheWarningEnds(String profile, long gib) throws IOException {
        Finding warning = finding(config(profile, ""), gib, SHARED, 0).orElseThrow();
        assertThat(warning.text()).contains("db (" + gib + " GiB)").doesNotContain("web");
        String advised = warning.remedy().replaceFirst("^set agent: \\{(deadlines: \\{.*?})}.*", "$1\n");
        assertThat(finding(config(profile, advised), gib, SHARED, 0))
                .map(Finding::level)
                .contains(Finding.Level.OK);
    }

    @Test
    void onlyVmsThatASelfFenceKillsCount() throws IOException {
        assertThat(level(1024, "<metadata><vm xmlns='urn:quorumfence:vm:1' class='ignore'/></metadata>", 0))
                .isEqualTo(Finding.Level.OK);
        assertThat(finding(config("normal", "selfFence: {action: reboot}\n"), 1024, "", 0))
                .isEmpty();
    }
}
