package io.quorumfence.agent.vm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.api.ApiSources;
import io.quorumfence.agent.api.Statuses;
import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryAgentTest {
    private static final HostId SELF = new HostId("h1");

    @ParameterizedTest
    @CsvSource({"4096, 4096", "-512, 0"})
    void takesTheMemoryLimitFromACoordinator(long sentMiB, long keptMiB, @TempDir Path directory)
            throws InvalidMessage {
        RecoveryAgent agent = agent(directory);
        ApiCall<?> call =
                agent.extend(new ApiSources(JsonObject::new, Statuses::idle, () -> "", Map.of())).calls().stream()
                        .filter(one -> one.endpoint().path().equals("/v1/recovery/memory"))
                        .findFirst()
                        .orElseThrow();
        assertThat(call.endpoint().membersOnly()).isFalse();
        assertThat(agent.commitLimitMiB()).isEqualTo(Long.MAX_VALUE);

        assertThat(post(call, Map.of("commitMiB", sentMiB))).isEqualTo(RecoveryCalls.Receipt.ACCEPTED);

        assertThat(agent.commitLimitMiB()).isEqualTo(keptMiB);
    }

    private static <T extends Record> Record post(ApiCall<T> call, Map<String, ?> body) throws InvalidMessage {
        return call.handler()
                .apply(Messages.readRequest(Messages.tree(body), call.endpoint().request()))
                .join();
    }

    /** It is never started, so it asks its hypervisor only for the optional access to guests. */
    private static RecoveryAgent agent(Path directory) {
        Hypervisor hypervisor = (Hypervisor) Proxy.newProxyInstance(
                Hypervisor.class.getClassLoader(),
                new Class<?>[] {Hypervisor.class},
                (proxy, method, arguments) -> Optional.empty());
        PeerSettings peers = new PeerSettings(
                Map.of(), 0, new TlsFiles(directory, directory, directory), PeerSettings.HEDGE, PeerSettings.DEADLINE);
        return new RecoveryAgent(
                new RecoveryAgent.Spec(SELF, new UUID(0, 1), directory, directory, peers, events -> hypervisor),
                new CorePermits(SELF, observation -> {}, Optional::empty, new ReplyRouter(1L << 50)),
                () -> new Scan.Cell(Optional.empty(), Set.of(), false));
    }
}
