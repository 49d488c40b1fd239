package io.quorumfence.agent.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vmdisk.core.ReadResult;
import io.quorumfence.model.recovery.VolumeFact;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against the output of a real DRBD 9, in the resource directory {@code drbd}. */
class DrbdVolumeTest {
    private static final Path STATES =
            Path.of(URI.create(String.valueOf(DrbdVolumeTest.class.getResource("/drbd/9.3.3"))));

    @Test
    void aVmMayStartOnASecondaryExactlyIfDrbdLetsItOpenTheDevice() throws IOException {
        List<Path> outcomes;
        try (Stream<Path> files = Files.walk(STATES)) {
            outcomes = files.filter(file -> file.toString().endsWith(".open")).toList();
        }
        assertThat(outcomes).isNotEmpty();
        for (Path outcome : outcomes) {
            String name = STATES.relativize(outcome).toString().replace(".open", "");
            DrbdVolume volume = volume(name);
            DiskAnswer state = volume.state();
            if (!volume.status().isPrimary()) {
                assertThat(state.isUsable()
                                && !state.facts().containsKey(VolumeFact.BUSY)
                                && !state.facts().containsKey(VolumeFact.NEEDS_HOOK))
                        .as("%s: %s", name, state)
                        .isEqualTo(Files.readString(outcome).equals("opened\n"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            healthy/kvm1                  | READ      | kvm1,kvm2 | ''
            healthy/kvm2                  | READ      | kvm2      |
            diskless-primary/kvm3         | READ      | kvm1,kvm2 | ''
            resync-paused/kvm2            | READ      | kvm1      |
            one-link-cut/kvm2             | NO_QUORUM |           |
            one-link-cut/kvm3             | READ      |           |
            cut-off-without-quorum/kvm1   | READ      | kvm1      | kvm1
            cut-off-without-quorum/kvm2   | READ      | kvm2      |
            suspend-io/kvm1               | FROZEN    |           |
            diskless-primary-cut-off/kvm3 | FROZEN    |           |
            forced-secondary/kvm1         | NO_QUORUM |           |
            io-error/kvm1                 | NO_QUORUM |           |
            """)
    void tellsWhichReplicasAHostReadsAndWrites(String name, ReadResult result, String read, String current)
            throws IOException {
        DiskAnswer state = volume(name).state();

        assertThat(state.result()).isEqualTo(result);
        assertThat(state.facts().get(VolumeFact.READ_REPLICAS)).isEqualTo(read);
        assertThat(state.facts().get(VolumeFact.CURRENT_REPLICAS)).isEqualTo(current);
    }

    @Test
    void aMigrationNeedsTwoPrimaries() throws IOException {
        assertThat(volume("healthy/kvm1").state().facts().get(VolumeFact.NO_MIGRATION))
                .isNotEmpty();
        assertThat(volume("two-primaries-allowed/kvm1").state().facts().get(VolumeFact.NO_MIGRATION))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "healthy, 9.3.3, ''",
        "healthy, 9.2.9, ''",
        "healthy, 9.2.12, ''",
        "healthy, 9.1.20, ''",
        "healthy, 9.2.8, upgrade.*",
        "healthy, 9.1.19, upgrade.*",
        "healthy, 9.0.32-1, upgrade.*",
        "io-error, 9.2.8, set on-no-quorum suspend-io",
        "cut-off-without-quorum, 9.3.3, set quorum majority.*"
    })
    void warnsOnlyOfWhatDiffersFromTheManual(String state, String version, String remedy) throws IOException {
        assertThat(volume(state + "/kvm1").advice(version).stream()
                        .filter(Disks.Advice::isSerious)
                        .map(Disks.Advice::remedy)
                        .collect(Collectors.joining("\n")))
                .matches(remedy);
    }

    @Test
    void aDisklessHostMustSuspendWithoutData() throws IOException {
        DrbdVolume set = volume("diskless-primary/kvm3");
        List<String> others = set.options().lines().stream()
                .filter(line -> !line.startsWith("on-no-data"))
                .toList();
        DrbdVolume unset = new DrbdVolume(set.status(), set.result(), new DrbdOptions(others, 2), "kvm3");

        assertThat(set.advice("9.3.3")).noneMatch(Disks.Advice::isSerious);
        assertThat(unset.advice("9.3.3"))
                .filteredOn(Disks.Advice::isSerious)
                .extracting(Disks.Advice::remedy)
                .containsExactly("set on-no-data-accessible suspend-io");
    }

    private static DrbdVolume volume(String name) throws IOException {
        DrbdStatus status = DrbdStatus.parse(Files.readString(STATES.resolve(name + ".events")));
        DrbdOptions options = Objects.requireNonNull(DrbdOptions.parse(Files.readString(STATES.resolve(name + ".show")))
                .get("r0"));
        return new DrbdVolume(
                status.volume("1000").orElseThrow(), status.of("1000"), options, name.substring(name.indexOf('/') + 1));
    }
}
