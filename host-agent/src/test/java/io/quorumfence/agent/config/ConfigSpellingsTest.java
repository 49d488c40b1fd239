package io.quorumfence.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.SshTarget;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.yaml.YamlSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigSpellingsTest {
    private static final Path SAMPLES = Path.of("src/test/resources/config-spellings");

    private static AgentConfig sample(String name) {
        return AgentConfigFile.read(SAMPLES.resolve(name + ".yaml"));
    }

    private static AgentConfig with(String yaml, String properties) throws IOException {
        String text = Files.readString(SAMPLES.resolve("clean.yaml")) + yaml;
        return AgentConfigFile.parse("agent.yaml", text, named -> AgentProperties.of("agent.properties", properties))
                .config();
    }

    private static AgentConfig withProperties(String name) throws IOException {
        return with("", Files.readString(SAMPLES.resolve(name + ".properties")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"commented-section", "letter-case", "quoted-port"})
    void anotherSpellingGivesTheSameConfiguration(String name) {
        assertThat(sample(name)).isEqualTo(sample("clean"));
    }

    @Test
    void readsFractionsSpacesAndLongUnits() {
        CellConfig cell = sample("durations").cell();
        assertThat(cell.deadlines().beat()).hasMillis(1500);
        assertThat(cell.deadlines().self()).hasSeconds(20);
        assertThat(cell.stormWindow()).hasMinutes(10);
    }

    @Test
    void aMemberInheritsThroughAMergeKey() {
        SshTarget second = sample("merge-keys").cell().members().get(1).ssh().orElseThrow();
        assertThat(second.addresses()).containsExactly("192.0.2.12");
        assertThat(second.hostKey()).startsWith("ssh-ed25519 ");
    }

    /** Ids on the storages and the outlets of fence devices come from files that Jackson has read. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "007",
                "010",
                "08",
                "'010'",
                "0x1F",
                "0b11",
                "1_000",
                "+1",
                "1.10",
                "1e3",
                "yes",
                "Off",
                "y",
                "2001:0:0:0:0:0:0:1",
                "10.0.0.1",
                "2026-01-01"
            })
    void aValueKeepsTheMeaningThatJacksonGivesIt(String value) throws IOException {
        String text = "plug: " + value;
        String read = YamlSection.read("f", text, AgentDialect.DIALECT, top -> top.needText("plug"));
        assertThat(read)
                .isEqualTo(
                        YAMLMapper.builder().build().readTree(text).get("plug").asText());
    }

    @ParameterizedTest
    @ValueSource(strings = {"blank", "capital", "hard-reboot"})
    void warnsWhileCloudStackStillResetsTheHost(String name) throws IOException {
        AgentConfig config = withProperties(name);
        assertThat(config.cell().reaction().on()).isTrue();
        assertThat(config.notices()).anyMatch(line -> line.contains("still resets this host"));
    }

    @Test
    void hardRebootIsReboot() throws IOException {
        assertThat(withProperties("hard-reboot").cell().action()).isEqualTo(SelfFenceAction.REBOOT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"=False", " : no \r\n", "=\\\n   false"})
    void warnsThatFalseSwitchesSelfFencingOffUnlessTheYamlDecides(String value) throws IOException {
        String properties = "# C:\\\n" + AgentProperties.REACTION + value;
        assertThat(with("", properties).cell().reaction().on()).isFalse();
        assertThat(with("", properties).notices()).anyMatch(line -> line.contains("also switches self-fencing off"));
        assertThat(with("selfFence: {reaction: on}", properties)).isEqualTo(sample("clean"));
    }

    @Test
    void warnsOfAnActionThatCloudStackDoesNotKnow() throws IOException {
        assertThat(with("", AgentProperties.ACTION + "=stop-vms").notices())
                .anyMatch(line -> line.contains("does not know stop-vms"));
    }

    @Test
    void theReplacedHeartbeatScriptsNeedNoWarning() throws IOException {
        assertThat(with("", "kvm.scripts.dir=/var/lib/quorumfence-cloudstack/kvm"))
                .isEqualTo(sample("clean"));
    }
}
