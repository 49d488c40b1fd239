package io.quorumfence.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Extended;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A real agent that runs on while somebody begins a new cell on its storages (decision 0195). */
class NewCellTest extends ArmedAgentFixture {
    @Test
    @Extended
    void anAgentOfTheOldCellEndsForGoodAndNotWhileAVmLivesByIt() throws Exception {
        String config = Files.readString(directory.resolve("agent.yaml"));
        Files.writeString(directory.resolve("other.yaml"), config.replace("/run\n", "/other-run\n"));
        initialise("other.yaml", "--force-erase");
        awaitLine("A new cell was initialised on the storages");

        assertThat(agent.waitFor(2, TimeUnit.SECONDS)).as("ended with its VM").isFalse();
        vm.getOutputStream().close();

        assertThat(agent.waitFor()).isEqualTo(AgentMain.EXIT_CONFIG);
    }
}
