package io.quorumfence.wire.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class MessagesTest {
    private static final JsonMapper JSON = new JsonMapper();

    /** Written by the released agent in simulated incidents. Never regenerate them with a later version. */
    static List<String> releasedStatuses() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/released/status.jsonl"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("releasedStatuses")
    void aStatusIsWholeAgainWithItsTimesAndNoOtherNumberOfThem(String line) throws Exception {
        StatusMessage status = Messages.readResponse(JSON.readTree(line), StatusMessage.class);
        StatusTimes.Split split = StatusTimes.split(status);

        assertThat(StatusTimes.with(split.timeless(), split.times())).isEqualTo(status);
        assertThat(JSON.writeValueAsString(Messages.toMap(split.timeless())))
                .doesNotContainPattern("(AgeMs|ForMs|InMs|sinceMs|remainingMs|nowNs)\":-?[1-9]");
        for (String wrong :
                List.of("", "soon", split.times() + ",1", split.times().replaceFirst(".*?,", ""))) {
            assertThatThrownBy(() -> StatusTimes.with(status, wrong)).isInstanceOf(InvalidMessage.class);
        }
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("releasedStatuses")
    void aReleasedStatusIsReadAndWrittenBackUnchanged(String line) throws Exception {
        StatusMessage status = Messages.readResponse(JSON.readTree(line), StatusMessage.class);

        assertThat(JSON.writeValueAsString(Messages.toMap(status))).isEqualTo(line);
    }

    record Count(int value, boolean isExact) {
        public boolean isZero() {
            return value == 0;
        }
    }

    @Test
    void aPredicateOfAMessageDoesNotBecomeAField() {
        assertThat(Messages.toMap(new Count(0, true))).containsOnlyKeys("value", "isExact");
    }

    @ParameterizedTest
    @CsvSource({
        "/keeper, latched, null, keeper.latched",
        "/lease, live, 1, lease.live",
        "/lease, remainingMs, 1.5, lease.remainingMs",
        "/hosts/0, self, null, hosts[0].self",
        "/hosts/1, vms, [null], hosts[1].vms",
        "/record/claims/0, token, 0, record.claims[0].token",
        "/record/claims/0, stage, 2, record.claims[0].stage"
    })
    void missingOrMistypedEvidenceIsNeverDefaulted(String parent, String field, String value, String named)
            throws IOException {
        JsonNode status = JSON.readTree(releasedStatuses().get(0));
        ((ObjectNode) status.at(parent)).set(field, JSON.readTree(value));

        assertThatThrownBy(() -> Messages.readResponse(status, StatusMessage.class))
                .isInstanceOf(InvalidMessage.class)
                .hasMessageStartingWith("field '" + named + "' is not ");
    }
}
