package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.admin.setup.AgentView.MachineState;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentViewTest {
    @ParameterizedTest
    @CsvSource({
        // age on storage, age on the network, stage of the claim, gone, result
        "500, null, WITHDRAWN, false, LIVING",
        "9000, 500, WITHDRAWN, false, LIVING",
        "9000, null, WITHDRAWN, false, SILENT",
        "500, null, PROVEN, false, FENCED",
        "500, null, PROVEN, true, OFF",
        "500, 500, PROVEN, false, LIVING",
        "500, 500, PROVEN, true, LIVING"
    })
    void aBeatThatANewAgentHasJustReadDoesNotOutweighAProof(
            String storageAgeMs, String networkAgeMs, String stage, boolean gone, MachineState expected) {
        JsonObject status = new JsonObject("""
                {"v": 1, "cell": "c", "host": "kvm1", "counter": 2, "bootId": "00000000-0000-0000-0000-000000000001",
                 "phase": "JOINED", "lease": {"live": false, "remainingMs": 0}, "storages": [], "alerts": [],
                 "vms": [], "vmsComplete": true, "keeper": {"alive": true, "latched": false, "watchdogOpen": true},
                 "hosts": [{"host": "kvm2", "self": false, "counter": 1, "suspected": false, "suspectAfterMs": 6000,
                            "storageAgeMs": %s, "networkAgeMs": %s, "planes": {}, "vms": [], "vmsComplete": true}],
                 "record": {"version": 9, "members": ["kvm1", "kvm2"], "permits": [],
                            "claims": [{"token": 1, "suspect": "kvm2", "counter": 1, "stage": "%s"}],
                            "hosts": [{"host": "kvm2", "counter": 1, "gone": %s}]}}
                """.formatted(storageAgeMs, networkAgeMs, stage, gone));

        assertThat(AgentView.of(AgentPages.message(status)).member("kvm2").map(AgentView.Member::life))
                .contains(expected);
    }
}
