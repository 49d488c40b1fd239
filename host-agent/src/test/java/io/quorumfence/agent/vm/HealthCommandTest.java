package io.quorumfence.agent.vm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.migration.HostChecks.Verdict;
import io.quorumfence.agent.vm.core.step.HostCommand.Health;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthCommandTest {
    private static Health run(String script, Duration timeout) throws InterruptedException {
        return new HealthCommand(List.of("/bin/sh", "-c", script), timeout).run();
    }

    private static Health run(String script) throws InterruptedException {
        return run(script, Duration.ofMinutes(1));
    }

    @Test
    void theFirstWordDecides() throws InterruptedException {
        assertThat(run("echo ok; echo drain")).isEqualTo(new Health(Verdict.OK, ""));
        assertThat(run("printf '\\n DRAIN: fan\\0332\\r\\n'")).isEqualTo(new Health(Verdict.DRAIN, "fan 2"));
        assertThat(run("cat; echo avoid; head -c 300000 /dev/zero").verdict()).isEqualTo(Verdict.AVOID);
    }

    @Test
    void nonsenseAndFailuresAreNoAnswer() throws InterruptedException {
        for (String script : List.of("true", "echo drained", "echo secret", "echo drain; exit 2", "printf '\\377'")) {
            Health result = run(script);
            assertThat(result.verdict()).as(script).isEqualTo(Verdict.FAILED);
            assertThat(result.detail()).doesNotContain("secret");
        }
        assertThat(new HealthCommand(List.of("/no/such/program"), Duration.ofMinutes(1))
                        .run()
                        .detail())
                .startsWith("cannot be run");
    }

    @Test
    void aCommandThatHangsIsKilledWhateverItHasPrinted() throws InterruptedException {
        assertThat(run("echo drain; exec sleep 60", Duration.ofMillis(200)))
                .isEqualTo(new Health(Verdict.FAILED, "did not finish within 200ms"));
    }
}
