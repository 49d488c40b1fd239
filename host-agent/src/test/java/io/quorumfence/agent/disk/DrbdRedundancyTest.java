package io.quorumfence.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.Redundancy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against the output of a real DRBD 9 with two replicas and the diskless kvm3. */
class DrbdRedundancyTest {
    private static final Path STATES =
            Path.of(URI.create(String.valueOf(DrbdRedundancyTest.class.getResource("/drbd/9.3.3"))));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            healthy/kvm1                | 1 | ''   | ''
            healthy/kvm2                | 1 | ''   | ''
            diskless-primary/kvm3       | 1 | ''   | ''
            resync-paused/kvm1          | 0 | ''   | r0 would stop, because kvm2 is Inconsistent
            resync-paused/kvm2          | 1 | kvm1 | ''
            one-link-cut/kvm1           | 0 | kvm3 | r0 would stop, because kvm2 is not connected
            one-link-cut/kvm3           | 1 | kvm1 | ''
            secondary-cut-off/kvm3      | 0 | kvm1 | r0 would stop, because kvm2 is not connected
            cut-off-without-quorum/kvm1 | 0 | ''   | r0 would stop, because kvm2 is not connected
            """)
    void aHostMayGoIfTheOthersKeepDataAndQuorum(String name, int spare, String needs, String why) throws IOException {
        Redundancy answer = ask(name, UnaryOperator.identity()).orElseThrow();

        assertThat(answer.spare()).isEqualTo(spare);
        assertThat(String.join(",", answer.needs())).isEqualTo(needs);
        assertThat(answer.why()).isEqualTo(why);
    }

    /** The option replaces the first match in the options of kvm1. With three replicas, kvm3 has a disk too. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | quorum\\s+majority  | $0                                     | 1 | ''
            3 | quorum\\s+majority  | quorum all                             | 0 | too few nodes
            3 | quorum\\s+majority  | quorum 1                               | 2 | ''
            3 | on-no-data[^;]*    | quorum-minimum-redundancy 2            | 1 | ''
            3 | on-no-data[^;]*    | quorum-minimum-redundancy 3            | 0 | for quorum-minimum-redundancy 3
            3 | on-no-data[^;]*    | quorum-minimum-redundancy all          | 0 | for quorum-minimum-redundancy all
            3 | quorum\\s+majority  | quorum-minimum-redundancy all          | 2 | ''
            2 | on-no-data[^;]*    | quorum-minimum-redundancy 2            | 1 | ''
            3 | connect-int[^;]*   | allow-remote-read no                   | 0 | too few nodes
            2 | bitmap[^;]*        | peer-tiebreaker no                     | 0 | too few nodes
            2 | connect-int[^;]*   | fencing resource-only                  | 0 | depends on a handler
            2 | connect-int[^;]*   | fencing resource-and-stonith           | 0 | depends on a handler
            """)
    void theOptionsDecideWhetherTheOthersMayWrite(int replicas, String old, String option, int spare, String why)
            throws IOException {
        String events = Files.readString(STATES.resolve("healthy/kvm1.events"));
        Redundancy answer = DrbdRedundancy.of(
                        replicas == 2 ? events : events.replace("Diskless peer-client:yes", "UpToDate peer-client:no"),
                        Files.readString(STATES.resolve("healthy/kvm1.show")).replaceFirst(old, option),
                        "kvm1")
                .orElseThrow();

        assertThat(answer.spare()).isEqualTo(spare);
        assertThat(answer.why()).contains(why);
    }

    @ParameterizedTest
    @CsvSource({"manual-block/kvm1, 1", "minimum-redundancy-2/kvm2, 1", "fencing-stonith/kvm1, 0"})
    void readsTheOptionsThatLinstorSets(String name, int spare) throws IOException {
        assertThat(ask("../9.3.1/" + name, UnaryOperator.identity())
                        .orElseThrow()
                        .spare())
                .isEqualTo(spare);
    }

    @Test
    void aHostWithoutQuorumAddsNothing() throws IOException {
        assertThat(ask("secondary-cut-off/kvm2", UnaryOperator.identity())).isEmpty();
    }

    @Test
    void aSingleReplicaMattersOnlyWhileAnotherHostUsesIt() throws IOException {
        UnaryOperator<String> single = events -> events.replaceAll("(?m)^.*conn-name:kvm2.*\n", "");

        assertThat(ask("healthy/kvm1", single)).isEmpty();
        assertThat(ask("diskless-primary/kvm1", single).orElseThrow().spare()).isZero();
    }

    @Test
    void onlyARunningResyncHasProgress() throws IOException {
        UnaryOperator<String> statistics =
                events -> events.replace("peer-client:no", "peer-client:no out-of-sync:2049");

        assertThat(ask("resync-paused/kvm1", statistics).orElseThrow().resync())
                .isEqualTo(new Redundancy.Resync(3, "MiB"));
        assertThat(ask("one-link-cut/kvm1", statistics).orElseThrow().resync()).isNull();
    }

    @Test
    void outputThatWasCutShortIsNoAnswer() {
        assertThatThrownBy(() -> ask("healthy/kvm1", events -> events.replace("exists -", "")))
                .hasMessageContaining("run drbdsetup status");
    }

    private static Optional<Redundancy> ask(String name, UnaryOperator<String> edit) throws IOException {
        return DrbdRedundancy.of(
                edit.apply(Files.readString(STATES.resolve(name + ".events"))),
                Files.readString(STATES.resolve(name + ".show")),
                name.substring(name.lastIndexOf('/') + 1));
    }
}
