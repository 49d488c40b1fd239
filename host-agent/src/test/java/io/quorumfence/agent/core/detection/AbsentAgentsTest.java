package io.quorumfence.agent.core.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.AckRequest;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.Terms;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.GoneSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stand-in of an older release counts the hosts of the epoch in which its agent ended. */
class AbsentAgentsTest {
    private static final List<HostId> HOSTS =
            Stream.of("h1", "h2", "h3", "h4").map(HostId::new).toList();
    private static final Incarnation LIFE = new Incarnation(1, new UUID(0, 1));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | 2 of 3 hosts, itself included. It counts only h1, h2, h3. | false
            2 | a majority of the hosts that its agent last counted.      | true
            3 | 3 of 4 hosts, itself included. Its VMs                    | false
            """)
    void theAlertGivesNoCountForAnEpochThatTheRecordHasDropped(long epoch, String majority, boolean isAtRisk) {
        CellRecord record = new CellRecord(
                new CellId("cell"),
                9,
                1,
                HOSTS,
                List.of(new StorageId("s1")),
                List.of(new GoneSet(1, Set.of(HOSTS.get(3))), new GoneSet(3, Set.of())),
                HOSTS.stream().collect(Collectors.toMap(host -> host, host -> new HostEntry(host, LIFE, false))),
                List.of(),
                List.of(),
                1);
        Terms terms = new Terms(SelfFenceAction.REBOOT, 10, 0, 2, WatchdogKind.DEVICE, true, 4, 2);
        AckRequest heard = new AckRequest(
                HOSTS.get(0), HOSTS.get(1), LIFE, HostPhase.JOINED, 1, 0, 9, 1, epoch, terms, false, false, false);

        String text = AbsentAgents.alert(heard, record, List.of(heard)).text();

        assertThat(text).contains("while it reaches " + majority);
        assertThat(text.contains("may fence itself")).isEqualTo(isAtRisk);
    }
}
