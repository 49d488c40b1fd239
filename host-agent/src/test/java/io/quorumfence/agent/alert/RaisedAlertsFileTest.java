package io.quorumfence.agent.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.message.AlertSubject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaisedAlertsFileTest {
    private final List<DeliverAlert> told = new ArrayList<>();

    private static DeliverAlert alert(String host, boolean raised) {
        return new DeliverAlert(
                "vm-disk-failed",
                "vda fails",
                raised,
                new AlertSubject(
                        Optional.of(new HostId(host)), List.of(VmId.of("00000000-0000-4000-8000-000000000001"))));
    }

    private void runAgent(Path directory, long forNs, DeliverAlert... changes) {
        told.clear();
        RaisedAlertsFile file = new RaisedAlertsFile(directory, told::add);
        file.load();
        List.of(changes).forEach(file::deliver);
        for (int i = 0; i < 3; i++) {
            file.step(forNs);
        }
    }

    @Test
    void aLaterAgentClearsOnceWhatItDoesNotRaiseAgain(@TempDir Path directory) {
        runAgent(directory, 0, alert("h1", true), alert("h2", true), alert("h3", true), alert("h3", false));
        runAgent(directory, RaisedAlertsFile.GRACE_NS - 1);
        assertThat(told).isEmpty();
        runAgent(directory, RaisedAlertsFile.GRACE_NS, alert("h2", true));
        assertThat(told).containsExactly(alert("h2", true), alert("h1", false));
        runAgent(directory, RaisedAlertsFile.GRACE_NS);
        assertThat(told).containsExactly(alert("h2", false));
    }

    @Test
    void aDamagedFileIsReplaced(@TempDir Path directory) throws Exception {
        for (String text : List.of("", "{}", "{\"alerts\":[null]}", "{\"alerts\":[{\"code\":\"x\",\"host\":\" \"}]}")) {
            Files.writeString(directory.resolve("raised-alerts.json"), text);
            runAgent(directory, 0, alert("h1", true));
            runAgent(directory, RaisedAlertsFile.GRACE_NS);
            assertThat(told).containsExactly(alert("h1", false));
        }
    }
}
