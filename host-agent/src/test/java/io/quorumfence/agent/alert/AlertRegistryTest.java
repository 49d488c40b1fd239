package io.quorumfence.agent.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage.Alert;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AlertRegistryTest {
    private static final VmId WEB = new VmId(new UUID(1, 1));
    private static final VmId UNKNOWN = new VmId(new UUID(1, 2));

    @Test
    void listsTheAlertsOfAllSourcesWithSubjectAndNames() {
        AlertRegistry registry = new AlertRegistry(vm -> vm.equals(WEB) ? Optional.of("web") : Optional.empty());
        registry.register(() -> List.of(new Alert("recovery-held", "db is held", 5L, null, null)));
        AlertSubject subject = AlertSubject.of(new HostId("h1"), List.of(WEB, UNKNOWN));

        assertThat(registry.with(List.of(Alert.of("vm-disk-cached", "VM " + WEB + " is cached.", subject))))
                .extracting(alert -> (Object) Messages.toMap(alert))
                .containsExactly(
                        Map.of(
                                "code", "vm-disk-cached",
                                "text", "VM web is cached.",
                                "host", "h1",
                                "vms",
                                        List.of(
                                                Map.of("vm", WEB.toString(), "name", "web"),
                                                Map.of("vm", UNKNOWN.toString()))),
                        Map.of("code", "recovery-held", "text", "db is held", "sinceMs", 5L));
    }
}
