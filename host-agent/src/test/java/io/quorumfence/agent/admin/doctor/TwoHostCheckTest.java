package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TwoHostCheckTest {
    private static final String THIRD = "  - {host: kvm3, addresses: {management: 192.0.2.13}}\n";

    private static Optional<Finding> finding(String member, String more) throws IOException {
        String text = Files.readString(Path.of("src/test/resources/config-spellings/clean.yaml"))
                .replace("storages:\n", member + "storages:\n");
        return TwoHostCheck.of(AgentConfigFile.parse("agent.yaml", text + more, named -> AgentProperties.none())
                .config()
                .cell());
    }

    @Test
    void explainsTheLeaseToChooseAndAcceptsItsOwnAdvice() throws IOException {
        assertThat(finding("", "").orElseThrow().toString())
                .contains("kvm2 dies", "more than 8s", "2s above it", "62s for a minute", "plus at most 14s");
        assertThat(finding("", "deadlines: {self: 62s}\n").orElseThrow().toString())
                .contains("more than 1m");
    }

    @Test
    void aFenceDeviceOrAThirdHostMakesTheAdviceNeedless() throws IOException {
        String bmc = "power: {hosts: [{host: kvm2, levels: [{devices: [{agent: fence_ipmilan}]}]}]}\n";
        assertThat(finding("", bmc).orElseThrow().level()).isEqualTo(Finding.Level.OK);
        assertThat(finding(THIRD, "")).isEmpty();
    }
}
