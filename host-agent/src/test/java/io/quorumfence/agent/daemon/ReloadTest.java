package io.quorumfence.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which member lists a running agent may be reloaded with (decision 0120). */
class ReloadTest {
    private static final String ONE = "  - {host: h1, addresses: {management: 10.0.0.1}}\n";
    private static final String TWO = "  - {host: h2, addresses: {management: 10.0.0.2}}\n";
    private static final String THREE = "  - {host: h3, addresses: {management: 10.0.0.3}}\n";

    @TempDir
    private Path directory;

    private CellConfig cell(String... members) throws IOException {
        String yaml = """
                cell: lab1
                host: h1
                watchdog: {kind: fifo-lab, device: /run/dog}
                planes: [management]
                storages:
                  - {id: s1, path: /dev/vdb}
                security:
                  macKeyFile: /etc/q/mac.key
                  tls: {ca: /etc/q/ca.pem, certificate: /etc/q/host.pem, key: /etc/q/host.key}
                members:
                """;
        Path file = Files.writeString(directory.resolve("agent.yaml"), yaml + String.join("", members));
        return AgentConfigFile.read(file).cell();
    }

    @Test
    void aListMayGrowAtItsEndUpToTheStoragesRoom() throws IOException {
        CellConfig old = cell(ONE, TWO);
        Reload.Seen seen = new Reload.Seen(Optional.empty(), 3);

        assertThat(Reload.misfit(cell(ONE, TWO, THREE), old, seen)).isEmpty();
        assertThat(Reload.misfit(cell(ONE, THREE, TWO), old, seen))
                .hasValueSatisfying(why -> assertThat(why).startsWith("members are [h1, h3, h2] and must begin with"));
        assertThat(Reload.misfit(cell(ONE), old, seen)).isPresent();
        assertThat(Reload.misfit(cell(ONE, TWO, THREE), old, new Reload.Seen(Optional.empty(), 2)))
                .contains("members has 3 hosts, but the storages have room for 2");
    }

    @Test
    void aHostIsMarkedAsRemovedOnlyAfterItWas() throws IOException {
        CellConfig old = cell(ONE, TWO, THREE);
        CellConfig marked = cell(ONE, "  - {host: h2, removed: true}\n", THREE);
        CellRecord record = CellRecord.first(old.cell(), old.hosts(), old.storageIds());
        assertThat(Reload.misfit(marked, old, new Reload.Seen(Optional.of(record), 16)))
                .hasValueSatisfying(why -> assertThat(why).contains("first run qf cell remove-host h2"));

        CellRecord joined = next(record, new RecordChange.Join(new HostId("h1"), new Incarnation(1, new UUID(1, 1))));
        CellRecord without = next(joined, new RecordChange.RemoveHost(new HostId("h2"), false));

        assertThat(Reload.misfit(marked, old, new Reload.Seen(Optional.of(without), 16)))
                .isEmpty();
    }

    private static CellRecord next(CellRecord record, RecordChange change) {
        return ((ChangeResult.Applied) change.applyTo(record)).next();
    }
}
