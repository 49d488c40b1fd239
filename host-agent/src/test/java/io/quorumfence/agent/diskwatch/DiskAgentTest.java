package io.quorumfence.agent.diskwatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.Json;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DiskAgentTest {
    private static final CellRecord RECORD = CellRecord.first(
            new CellId("cell"), List.of(new HostId("h1"), new HostId("h2")), List.of(new StorageId("s1")));

    /** The answer of an agent that sends no record. */
    public record OlderHeard(boolean heard) {}

    private static <T extends Record> T sent(Record answer, Class<T> type) throws InvalidMessage {
        return Messages.readResponse(
                Messages.parse(Json.encodeToBuffer(Messages.toMap(answer)).getBytes()), type);
    }

    @Test
    void theAnswerToAReportCarriesTheRecord() throws InvalidMessage {
        DiskPeers.Heard answer = DiskPeers.Heard.of(Optional.of(RECORD));

        assertThat(sent(answer, DiskPeers.Heard.class).news()).contains(new PeerObservation.RecordHeard(RECORD));
        assertThat(sent(answer, OlderHeard.class).heard()).isTrue();
    }

    @Test
    void anAnswerWithoutAReadableRecordIsNoNews() throws InvalidMessage {
        for (Record answer : List.<Record>of(
                DiskPeers.Heard.of(Optional.empty()), new OlderHeard(true), new DiskPeers.Heard(true, "damaged!"))) {
            assertThat(sent(answer, DiskPeers.Heard.class).news()).isEmpty();
        }
    }
}
