package io.quorumfence.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.recovery.VolumeFact;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
            DiskAnswer state = volume.state("9.3.3");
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
        DiskAnswer state = volume(name).state("9.3.3");

        assertThat(state.result()).isEqualTo(result);
        assertThat(state.facts().get(VolumeFact.READ_REPLICAS)).isEqualTo(read);
        assertThat(state.facts().get(VolumeFact.CURRENT_REPLICAS)).isEqualTo(current);
    }

    @ParameterizedTest
    @CsvSource({"9.1.19, HUNG", "9.1.20, FROZEN", "9.2.4, HUNG", "9.2.9, FROZEN"})
    void aSuspendedVolumeHangsIfItsDrbdCannotFailTheWrites(String version, ReadResult result) throws IOException {
        assertThat(volume("suspend-io/kvm1").state(version).result()).isEqualTo(result);
    }

    @Test
    void aMigrationNeedsTwoPrimaries() throws IOException {
        assertThat(volume("healthy/kvm1").state("9.3.3").facts().get(VolumeFact.NO_MIGRATION))
                .isNotEmpty();
        assertThat(volume("two-primaries-allowed/kvm1").state("9.3.3").facts().get(VolumeFact.NO_MIGRATION))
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
        "io-error, 9.3.3, set on-no-quorum suspend-io",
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
        DrbdVolume unset = new DrbdVolume(
                set.status(),
                set.result(),
                new DrbdOptions(others, set.options().peers()),
                "kvm3");

        assertThat(set.advice("9.3.3")).noneMatch(Disks.Advice::isSerious);
        assertThat(unset.advice("9.3.3"))
                .filteredOn(Disks.Advice::isSerious)
                .extracting(Disks.Advice::remedy)
                .containsExactly("set on-no-data-accessible suspend-io");
    }

    @Test
    void twoPrimariesCountForEachConnection() throws IOException {
        UnaryOperator<String> notToKvm1 =
                show -> show.replaceFirst("allow-two-primaries\\s+yes;(\\s+_name\\s+\"kvm1)", "$1");

        assertThat(volume("two-primaries-allowed/kvm2").state("9.3.3").facts()).doesNotContainKey(VolumeFact.BUSY);
        assertThat(volume("two-primaries-allowed/kvm2", notToKvm1)
                        .state("9.3.3")
                        .facts())
                .containsKey(VolumeFact.BUSY);
    }

    @ParameterizedTest
    @CsvSource({"kvm2, true", "kvm3, false"})
    void readsTheConnectionsThatLinstorMakes(String peer, boolean allows) throws IOException {
        String show = Files.readString(STATES.resolveSibling("9.3.1/two-primaries-one-connection/kvm1.show"));
        assertThat(DrbdOptions.parse(show).values())
                .singleElement()
                .matches(options -> options.has(peer, "allow-two-primaries yes") == allows);
    }

    @ParameterizedTest
    @CsvSource({"idle/kvm2, false", "idle/kvm3, true"})
    void aDisklessHostSaysSo(String name, boolean isRemote) throws IOException {
        assertThat(volume(name).state("9.3.3").facts().containsKey(VolumeFact.REMOTE))
                .isEqualTo(isRemote);
    }

    @ParameterizedTest
    @CsvSource({"9.2.18, true", "9.2.19, false", "9.3.1, true", "9.3.2-1, true", "9.3.3, false", "9.3.10, false"})
    void aDisklessPrimaryNeedsARecentVersion(String version, boolean warns) throws IOException {
        assertThat(volume("diskless-primary/kvm3").advice(version).stream().anyMatch(Disks.Advice::isSerious))
                .isEqualTo(warns);
    }

    @Test
    void aPeerOutsideTheQuorumMayBecomeOld() throws IOException {
        DrbdVolume volume = volume("healthy/kvm1", show -> show.replaceFirst("_name", "allow-remote-read no;\n_name"));

        assertThat(volume.state("9.3.3").facts()).containsEntry(VolumeFact.CURRENT_REPLICAS, "kvm1,kvm2");
        assertThat(volume.advice("9.3.3")).extracting(Disks.Advice::remedy).contains("remove allow-remote-read no");
    }

    @Test
    void ninetyDisksWithLinstorsDefaultsGetAllAdviceOnceFromOneReading(@TempDir Path dir) throws IOException {
        String events = Files.readString(STATES.resolve("healthy/kvm1.events")).replace("exists -\n", "");
        String show = Files.readString(STATES.resolve("healthy/kvm1.show"))
                .replaceAll("on-no-data.*", "on-no-quorum io-error;")
                .replaceAll("on-suspended.*", "");
        StringBuilder script = new StringBuilder("#!/bin/sh\necho $1 >>$0.calls\ncat <<END\n");
        List<String> minors = IntStream.range(10, 100).mapToObj(String::valueOf).toList();
        minors.forEach(minor ->
                script.append((events + show).replace("r0", "r" + minor).replace("1000", minor)));
        Path drbdsetup = Files.writeString(dir.resolve("drbdsetup"), script + "exists -\nEND\n");
        assertThat(drbdsetup.toFile().setExecutable(true)).isTrue();
        CellConfig cell = AgentConfigFile.parse(
                        "f",
                        Files.readString(Path.of("src/test/resources/config-spellings/clean.yaml")),
                        named -> AgentProperties.none())
                .config()
                .cell();

        List<Disks.Advice> advice = new Disks(Map.of("drbdsetup", drbdsetup))
                .advice(
                        new Identities(Mounts.parse(""), dir),
                        minors.stream().map(minor -> "/dev/drbd" + minor).toList(),
                        cell);

        assertThat(advice)
                .allMatch(one -> one.text().startsWith("DRBD resources r10, r11, r12 and 87 more: "))
                .extracting(one -> one.remedy().split(" ", -1)[1])
                .containsExactlyInAnyOrder(
                        "on-no-quorum",
                        "on-no-data-accessible",
                        "on-suspended-primary-outdated",
                        "ping-int",
                        "ping-timeout",
                        "allow-two-primaries");
        assertThat(dir.resolve("drbdsetup.calls")).hasContent("show\nevents2");
    }

    @ParameterizedTest
    @CsvSource({
        "ping-int, '', set ping-int 5",
        "ping-int, ping-int 6;, set ping-int 5",
        "ping-int, ping-int 2;, ''",
        "ping-timeout, '', set ping-timeout 30",
        "ping-timeout, ping-timeout 3;, set ping-timeout 30"
    })
    void checksThePingsOfEachConnection(String option, String ofOnePeer, String remedy) throws IOException {
        DrbdVolume volume = volume("io-error/kvm1", show -> show.replaceFirst(option + "\\s+\\d+;", ofOnePeer));

        assertThat(volume.advice("9.3.3").stream().map(Disks.Advice::remedy).filter(text -> text.contains("ping")))
                .isEqualTo(remedy.isEmpty() ? List.of() : List.of(remedy));
    }

    private static DrbdVolume volume(String name) throws IOException {
        return volume(name, UnaryOperator.identity());
    }

    private static DrbdVolume volume(String name, UnaryOperator<String> editOptions) throws IOException {
        DrbdStatus status = DrbdStatus.parse(Files.readString(STATES.resolve(name + ".events")));
        DrbdOptions options = Objects.requireNonNull(
                DrbdOptions.parse(editOptions.apply(Files.readString(STATES.resolve(name + ".show"))))
                        .get("r0"));
        return new DrbdVolume(
                status.volume("1000").orElseThrow(), status.of("1000"), options, name.substring(name.indexOf('/') + 1));
    }
}
