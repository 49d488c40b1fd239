package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.host.ProgramRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KernelChecksTest {
    @ParameterizedTest
    @CsvSource({
        "statx, true, FAIL, kernel",
        "pidfd_send_signal, true, FAIL, kernel",
        "pidfd_getfd, false, FAIL, unsent-writes",
        "pidfd_getfd, true, WARN, unsent-writes"
    })
    void namesTheHostAndTheCallThatItLacks(String call, boolean blocklists, Finding.Level level, String check) {
        Finding finding = KernelChecks.of("kvm1's kernel", new ProgramRun(0, call + "\n", ""), blocklists)
                .get(0);

        assertThat(finding.level()).isEqualTo(level);
        assertThat(finding.check()).isEqualTo(check);
        assertThat(finding.text()).startsWith("kvm1's kernel lacks " + call);
    }

    @Test
    void refusesAHostOnWhichTheHelperDoesNotRun() {
        Finding finding = KernelChecks.of("k", new ProgramRun(1, "", "GLIBC_2.34 not found"), false)
                .get(0);

        assertThat(finding.level()).isEqualTo(Finding.Level.FAIL);
        assertThat(finding.text()).contains("GLIBC_2.34");
    }

    @Test
    void acceptsThisKernel() {
        Path file = Path.of("src/test/resources/config-spellings/clean.yaml");

        assertThat(KernelChecks.of(AgentConfigFile.read(file), Path.of("target/native")))
                .extracting(Finding::level)
                .containsExactly(Finding.Level.OK);
    }
}
