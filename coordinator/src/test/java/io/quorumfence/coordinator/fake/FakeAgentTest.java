package io.quorumfence.coordinator.fake;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Ports;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FakeAgentTest {
    @Test
    void aClosedAgentHasReleasedItsPortAndCanListenOnItAgain(@TempDir Path directory) {
        try (Rig rig = new Rig(directory)) {
            FakeAgent agent = rig.cell.agent("h1");
            for (int i = 0; i < 100; i++) {
                agent.close();
                assertThat(Ports.isFree(agent.port())).isTrue();
                agent.listen();
                assertThat(Ports.isFree(agent.port())).isFalse();
            }
        }
    }
}
