package io.quorumfence.agent.vm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.testkit.Released;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What recovery of 0.6.0 leaves to the agent that replaces it. */
class ReleasedRecoveryStateTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final VmId V1 = VmId.of("5f000000-0000-4000-8000-000000000001");
    private static final VmId STOPPED = VmId.of("fe000000-0000-4000-8000-000000000002");
    private static final VmId DEAF = VmId.of("fe000000-0000-4000-8000-000000000003");

    @TempDir
    private Path directory;

    @Test
    void theCatalogKeepsItsVmsAndRules() throws IOException {
        Released.unpack("77855833.zip", directory);
        Replica old = new Replica(new RecoveryCore(H2, new UUID(0, 1), List.of(H1)), directory.resolve("vm-catalog"));
        Catalog catalog = old.call(core -> core.catalog.entries());

        assertThat(old.names).containsOnly(Map.entry(V1, "v1"), Map.entry(STOPPED, "stopped"), Map.entry(DEAF, "deaf"));
        VmPolicy policy = catalog.policy(catalog.vm(V1).orElseThrow());
        assertThat(policy.hosts()).containsExactly(H1, H2);
        assertThat(policy.prefer()).containsExactly(H2);
        assertThat(policy.spread()).containsExactly("web");
        Bundle bundle = old.call(core -> core.catalog.bundle(List.of(STOPPED), null));
        assertThat(bundle.storedOrNone()).singleElement().satisfies(stored -> {
            assertThat(stored.copy().host()).isEqualTo(H1);
            assertThat(Objects.requireNonNull(stored.definition()).persistent()).contains("<name>stopped</name>");
        });
    }

    @Test
    void aShutdownThatAnIntentBeganIsInherited() throws IOException {
        Released.unpack("77855833.zip", directory);

        assertThat(ReplicaFiles.load(directory.resolve("run/stops.json"), HostCommand.Stops.class)
                        .orElseThrow()
                        .guests())
                .singleElement()
                .satisfies(stop -> {
                    assertThat(stop.order().vm()).isEqualTo(DEAF);
                    assertThat(stop.deadlineNs()).isEqualTo(639_790_392_033L);
                });
    }

    /** No file holds intents. An upgraded agent gets them back from a coordinator of 0.6.0, which reads them again. */
    @Test
    void intentsComeBackAsTheyWereSent() throws IOException, InvalidMessage {
        String sent = Released.lines("77855833-intents.json").get(0);
        IntentBook.Shared shared =
                Messages.readRequest(Messages.parse(sent.getBytes(StandardCharsets.UTF_8)), IntentBook.Shared.class);
        IntentBook book = new IntentBook();
        shared.intents().forEach(intent -> book.merge(intent, () -> 1, 0));

        assertThat(shared.intents()).hasSize(6);
        assertThat(new JsonObject(Messages.toMap(new IntentBook.Shared(book.since(0, 0), shared.starting()))).encode())
                .isEqualTo(sent);
    }
}
