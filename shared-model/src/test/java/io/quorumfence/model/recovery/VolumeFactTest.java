package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeFactTest {
    private static final Part DISK = new Part("path /dev/drbd0", Part.Use.DISK, List.of("drbd r0/0"));

    private static Part published(VolumeFact fact, String value, Part... earlier) {
        return VolumeFact.published(DISK, Map.of(fact, value), List.of(earlier));
    }

    private static Optional<Part.Flaw> flaw(Part part, Map<VolumeFact, String> here) {
        return VolumeFact.compared(part, Part.View.present(DISK.ids()).with(here))
                .flaw();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a,b             | b               | true
            a,b             | c               | false
            a,b             | b,c             | true
            a,the peer of a | b               | true
            a               | b               | false
            a               | b,the peer of b | true
            the peer of a   | a               | false
            the peer of a   | the peer of b   | false
            the peer of a   | the peer of a   | true
            """)
    void aHostMustReadACurrentReplica(String current, String read, boolean isUsable) {
        assertThat(flaw(published(VolumeFact.CURRENT_REPLICAS, current), Map.of(VolumeFact.READ_REPLICAS, read))
                        .isEmpty())
                .isEqualTo(isUsable);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
a,b               | b               | false
a,b,c             | b,c             | false
a,b,c             | a,b             | true
b,c               | b,c             | true
b,c               | b               | false
a,the peer of a   | b               | false
a,the peer of a   | b,the peer of b | true
a,b,at rest       | b               | true
a,b,at rest       | c               | false
""")
    void aStartMustReachEachReplicaThatTheLastHostMayHaveWrittenAlone(String current, String read, boolean isProven) {
        Part.View here = Part.View.present(DISK.ids()).with(Map.of(VolumeFact.READ_REPLICAS, read));
        assertThat(VolumeFact.unproven(
                                published(VolumeFact.CURRENT_REPLICAS, current), here, new HostId("a"), new HostId("b"))
                        .isEmpty())
                .isEqualTo(isProven);
    }

    @Test
    void replicasAreAtRestOnlyFromTheirCloseToTheNextStart() {
        Part part = published(VolumeFact.CURRENT_REPLICAS, "a,b");
        Part.View view = Part.View.present(DISK.ids());
        Part.View open = view.with(Map.of(VolumeFact.READ_REPLICAS, "a,b", VolumeFact.CURRENT_REPLICAS, "a,b"));
        Part closed = VolumeFact.atRest(part, view.with(Map.of(VolumeFact.READ_REPLICAS, "a,b")));

        assertThat(VolumeFact.atRest(part, open)).isEqualTo(part);
        assertThat(VolumeFact.atRest(part, view.with(Map.of(VolumeFact.READ_REPLICAS, "a"))))
                .isEqualTo(part);
        assertThat(closed).isNotEqualTo(part);
        assertThat(VolumeFact.inUse(closed)).isEqualTo(part);
    }

    @Test
    void aSitesHookDoesNotExcuseAnOldOrUnknownReplica() {
        Part part = published(VolumeFact.CURRENT_REPLICAS, "a");

        assertThat(flaw(part, Map.of(VolumeFact.READ_REPLICAS, "a", VolumeFact.NEEDS_HOOK, "8.4")))
                .contains(Part.Flaw.CLOSED);
        assertThat(flaw(part, Map.of(VolumeFact.READ_REPLICAS, "b", VolumeFact.NEEDS_HOOK, "8.4")))
                .contains(Part.Flaw.UNUSABLE);
        assertThat(VolumeFact.compared(part, Part.View.of(Part.Flaw.UNPREPARED)).flaw())
                .contains(Part.Flaw.UNUSABLE);
    }

    @Test
    void aFactStaysUntilAnotherValueIsFound() {
        Part before = published(VolumeFact.CURRENT_REPLICAS, "a");

        assertThat(VolumeFact.CURRENT_REPLICAS.of(published(VolumeFact.SIZE, "512", before)))
                .contains("a");
        assertThat(published(VolumeFact.CURRENT_REPLICAS, "", before)).isEqualTo(DISK);
        assertThat(VolumeFact.CURRENT_REPLICAS.removedFrom(before)).isEqualTo(DISK);
    }

    @Test
    void equalFactsMakeNoTwoDisksTheSame() {
        Map<VolumeFact, String> size = Map.of(VolumeFact.SIZE, "512");
        Part other = new Part(DISK.need(), DISK.use(), List.of("drbd r1/0"));

        assertThat(VolumeFact.published(other, size, List.of()).ids())
                .doesNotContainAnyElementsOf(published(VolumeFact.SIZE, "512").ids());
        assertThat(VolumeFact.published(Part.of("path /dev/sda", DISK.use()), size, List.of())
                        .tiesToHost())
                .isTrue();
    }
}
