package io.quorumfence.agent.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.admin.setup.LocalStorages;
import io.quorumfence.model.StorageId;
import io.quorumfence.testkit.Nightly;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A real, armed agent is taken to other storages by the host's own tools. It is its own network majority. */
@Nightly
class StorageChangeTest extends ArmedAgentFixture {
    @Test
    void growsToThreeStoragesAndReplacesADeadOneWhileItsVmRuns() throws Exception {
        awaitStatus(status -> status.getJsonObject("lease").getValue("storageRenewalAgeMs") != null);
        LocalStorages three = change("s1", "s2", "s3");
        three.close(three.prepare());
        awaitLine("but the cell has changed to [s1, s2, s3]");

        // The command has ended here, and so does the agent. Another file is refused, and the same one finishes.
        killAgent();
        startAgent();
        awaitStatus(status -> status.encode().contains("storages-changed"));
        assertThatThrownBy(() -> change("s9").prepare()).hasMessageContaining("another change");
        finish("s1", "s2", "s3");

        Files.delete(directory.resolve("s1.cell"));
        finish("s4", "s2", "s3");

        assertThatThrownBy(() -> change("s1", "s2", "s3").prepare()).hasMessageContaining("had a storage s1 before");
        assertThat(vm.isAlive()).isTrue();
        assertThat(AgentMain.commandLine().execute("record", "verify", "--config", file().toString()))
                .isZero();
    }

    private String storages(String... ids) {
        return Stream.of(ids)
                .map(id -> "  - {id: " + id + ", path: " + directory.resolve(id + ".cell") + "}\n")
                .collect(Collectors.joining("", "storages:\n", ""));
    }

    private LocalStorages change(String... ids) throws IOException {
        return new LocalStorages(file(), storages(ids));
    }

    private void finish(String... ids) throws Exception {
        LocalStorages change = change(ids);
        Map<StorageId, Long> epochs = change.prepare();
        change.look(epochs);
        change.close(epochs);
        change.admit();
        Files.writeString(file(), Files.readString(file()).replaceFirst("storages:\n( +- .*\n)+", storages(ids)));
        assertThat(new ProcessBuilder("kill", "-HUP", Long.toString(agent.pid()))
                        .start()
                        .waitFor())
                .isZero();
        awaitLine("the agent restarts with it");
        agent.waitFor();
        startAgent();
        JsonObject status = awaitStatus(now -> now.getJsonObject("lease").getValue("storageRenewalAgeMs") != null);
        assertThat(status.getJsonArray("storages")).hasSameSizeAs(ids);
        assertThat(status.encode()).doesNotContain("storages-changed", "config-rejected");
    }
}
