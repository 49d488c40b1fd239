package io.quorumfence.agent.vm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.testkit.Released;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The catalog on a host's disk. */
class ReplicaFilesTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final VmId VM = VmId.of("5f000000-0000-4000-8000-000000000001");
    private static final Scan.Cell CELL = new Scan.Cell(Optional.empty(), Set.of(), true);

    private Replica replica;

    @TempDir
    private Path directory;

    @BeforeEach
    void load() {
        replica = loaded(directory);
    }

    private static Replica loaded(Path from) {
        return new Replica(new RecoveryCore(H1, new UUID(0, 1), List.of(H2)), from);
    }

    private static Optional<Bundle.Vm> find(Replica in) {
        return in.call(core -> core.catalog.find(VM));
    }

    @Test
    void theLogLearnsTheNameOfAVmThatEntersTheCatalogOrIsLoaded() throws Exception {
        run();
        assertThat(replica.names).containsExactly(Map.entry(VM, "v1"));
        assertThat(loaded(directory).names).containsExactly(Map.entry(VM, "v1"));
    }

    private void run() {
        Hypervisor.Description description = new Hypervisor.Description(
                new Definition("<domain passwd='planted'/>", "<domain/>", false),
                VmProfile.plain("v1", 128),
                List.of(),
                "d1",
                "");
        replica.run(core -> core.scanned(
                new Scan(
                        0,
                        CELL,
                        Map.of(VM, new Hypervisor.Active(1, true)),
                        Map.of(VM, new Hypervisor.Stored("v1", "d1", List.of(), false)),
                        Map.of(VM, new Scan.Described(description, Map.of(), List.of())),
                        Map.of()),
                0));
    }

    @Test
    void fieldsOfALaterReleaseSurviveAPeersBundleARetryAndARestart() throws Exception {
        run();
        JsonNode sent = Messages.tree(Messages.toMap(replica.call(core -> core.catalog.bundle(List.of(VM), null))));
        List<String> levels = List.of("entry", "entry/profile", "entry/machine", "definition", "definition/extras");
        levels.forEach(level -> ((ObjectNode) sent.at("/vms/0/" + level)).put("future", level));
        Bundle bundle = Messages.readResponse(sent, Bundle.class);

        replica.run(core -> core.catalog.merge(bundle));
        replica.run(core -> core.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(VM)), CELL));

        Bundle.Vm kept = find(loaded(directory)).orElseThrow();
        assertThat(kept.entry().edit())
                .isGreaterThan(bundle.vms().get(0).entry().edit());
        assertThat(Messages.tree(Messages.toMap(kept)).findValuesAsText("future"))
                .containsExactlyInAnyOrderElementsOf(levels);
    }

    @Test
    void storesDefinitionsPrivatelyAndSkipsDamagedFiles() throws Exception {
        run();
        Path file = directory.resolve("vm-" + VM + ".json");
        Files.writeString(directory.resolve("cut.json"), Files.readString(file).substring(0, 90));
        Replica next = loaded(directory);
        assertThat(find(next)).isPresent().isEqualTo(find(replica));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(find(next) + " " + Messages.toMap(next.all())).doesNotContain("planted");

        Scan.Ending stopped = new Scan.Ending(Optional.of(Hypervisor.End.STOPPED), false, false);
        replica.run(core -> core.scanned(new Scan(1, CELL, Map.of(), Map.of(), Map.of(), Map.of(VM, stopped)), 1));
        assertThat(file).content().doesNotContain("planted");
    }

    @Test
    void remembersItsDefinitionsAndItsUnconfirmedChangesAcrossARestart() throws Exception {
        run();
        Replica next = loaded(directory);
        assertThat(next.marks()).isNotEqualTo(BeatMarks.NONE).isEqualTo(replica.call(core -> core.catalog.marks()));
        assertThat(next.call(core -> core.stored).all())
                .hasSize(1)
                .isEqualTo(replica.call(core -> core.stored).all());
    }

    @Test
    void remembersThatAnEntryIsBehind() throws Exception {
        run();
        replica.step(new HostInput.Heard(H2, new BeatMarks(List.of(new BeatMarks.Mark(VM, 1L << 40, 0)), 0)));
        Optional<HostId> behind =
                loaded(directory).call(core -> core.catalog.entries().isBehind(VM));
        assertThat(behind).contains(H2);
    }

    @Test
    void remembersARestartThatItHasNotHeardOf() throws Exception {
        run();
        replica.step(new HostInput.Heard(H2, new BeatMarks(List.of(), -(1L << 40))));
        Optional<HostId> behind =
                loaded(directory).call(core -> core.catalog.entries().isBehind(VM));
        assertThat(behind)
                .as("h2 may have restarted the VM without this host's last change")
                .contains(H2);
    }

    @Test
    void claimsNoProgressBesideADamagedEntry() throws Exception {
        replica.run(core -> core.catalog.merge(new Bundle(
                List.of(),
                List.of(),
                List.of(),
                new Catalog.Sync(List.of(), List.of(new Catalog.Progress(H2, 9)), List.of()))));
        assertThat(reached()).isEqualTo(9);
        Files.writeString(directory.resolve("vm-" + VM + ".json"), "");
        assertThat(reached()).isZero();
    }

    private long reached() throws IOException {
        return loaded(directory).call(core -> core.catalog.entries().reached(H2));
    }

    @Test
    void opensTheStoppedVmAndTheRulesThatCommit3d5ff5e7Wrote(@TempDir Path released) throws IOException {
        Released.unpack("3d5ff5e7.zip", released);
        Replica old = loaded(released.resolve("vm-catalog"));
        Catalog catalog = old.call(core -> core.catalog.entries());

        VmPolicy policy = catalog.policy(catalog.vm(VM).orElseThrow());
        assertThat(policy.hosts()).containsExactly(H1, H2);
        assertThat(policy.prefer()).containsExactly(H2);
        assertThat(policy.spread()).containsExactly("web");
        assertThat(policy.together()).containsExactly("shop");
        assertThat(policy.maintenance()).isEqualTo("restart");

        VmId stopped = VmId.of("fe000000-0000-4000-8000-000000000002");
        Bundle bundle = old.call(core -> core.catalog.bundle(List.of(stopped), null));
        assertThat(bundle.storedOrNone()).singleElement().satisfies(stored -> {
            assertThat(stored.copy().host()).isEqualTo(H1);
            assertThat(stored.copy().presence()).isEqualTo(StoredVm.Presence.COMPLETE);
            assertThat(Objects.requireNonNull(stored.definition()).persistent()).contains("<name>stopped</name>");
        });
    }

    @Test
    void opensACatalogThatCommitFe2305f0Wrote(@TempDir Path released) throws IOException {
        Released.unpack("fe2305f0.zip", released);
        Catalog.Changes all = loaded(released.resolve("vm-catalog")).all();
        assertThat(all.vms()).singleElement().matches(vm -> vm.at().host().equals(H2) && vm.machine() != null);
        assertThat(all.policies()).extracting(row -> row.policy().hosts()).containsExactly(List.of(H1, H2));
        assertThat(all.origins()).singleElement().matches(origin -> origin.to().equals(H2));
    }

    @Test
    void opensACatalogThatCommit9a985148Wrote() throws IOException {
        Replica old = loaded(Path.of("src/test/resources/vm-catalog-9a985148"));
        Catalog.Changes all = old.all();
        assertThat(all.vms()).hasSize(4).allMatch(entry -> entry.machine() != null);
        assertThat(all.drains()).hasSize(1);
        assertThat(old.call(core -> core.stored).all()).hasSize(3);
        VmEntry running = all.vms().stream()
                .filter(entry -> entry.state() == VmEntry.State.RUNNING)
                .findFirst()
                .orElseThrow();
        assertThat(Optional.ofNullable(running.machine()).orElseThrow().disks())
                .containsExactlyInAnyOrder("path /qf/vm/s1/77.qcow2", "path /qf/vm/s1/28.qcow2");
        Definition definition = old.call(core -> core.catalog.find(running.vm()))
                .map(Bundle.Vm::definition)
                .orElseThrow();
        assertThat(definition.live()).contains("28.qcow2");
        assertThat(definition.persistent()).contains("77.qcow2").doesNotContain("28.qcow2");
    }

    @Test
    void opensACatalogThatCommit6c12e481Wrote() throws IOException {
        Replica old = loaded(Path.of("src/test/resources/vm-catalog-6c12e481"));
        Catalog.Changes all = old.all();
        assertThat(find(old))
                .contains(new Bundle.Vm(
                        new VmEntry(
                                VM,
                                2,
                                2,
                                new VmEntry.Location(H1, new UUID(0, 1), 3),
                                VmEntry.State.CRASHED,
                                new VmProfile(
                                        "Büro",
                                        128,
                                        List.of("network lan", "path /srv/vm/a.qcow2"),
                                        new VmPolicy(null, 5, null, List.of("db"), null),
                                        false,
                                        "",
                                        false,
                                        List.of("its TPM state is not copied to other hosts")),
                                1,
                                List.of(new VmFailure(
                                        H2, VmFailure.Kind.IMAGE_LOCK, 1, "Failed to get \"write\" lock"))),
                        new Definition("<domain id='3'/>", "<domain/>", true)));
        assertThat(all.vms()).extracting(VmEntry::state).containsExactly(VmEntry.State.CRASHED, VmEntry.State.STOPPED);
        assertThat(all.policies())
                .containsExactly(
                        new Catalog.Policy(VM, 1_700_000_000_000L, new VmPolicy(true, null, List.of(H1, H2), null, 1)));
        assertThat(all.drains()).containsExactly(new Catalog.Drain(H2, 1_700_000_000_001L, true, "root", "new disks"));
    }

    @Test
    void loadsTheTombstonesOfAnOlderAgentWithoutWritingThemAndDeletesTheOldest() throws Exception {
        int count = 2_200;
        for (int run = 1; run <= count; run++) {
            VmId vm = new VmId(new UUID(9, run));
            VmEntry entry = VmEntry.first(vm, new VmEntry.Location(H2, new UUID(0, 2), 1), VmProfile.plain("old", 1))
                    .ended(VmEntry.State.STOPPED)
                    .numbered(run, 0);
            var change = new Catalog.Sync(List.of(new Catalog.Change(vm, run, 0, H2)), List.of(), List.of());
            Bundle file = new Bundle(List.of(new Bundle.Vm(entry, null)), List.of(), List.of(), change);
            Files.writeString(directory.resolve("vm-" + vm + ".json"), Json.encode(Messages.toMap(file)));
        }
        Replica next = loaded(directory);
        assertThat(next.written).isEmpty();
        var reached = new Catalog.Sync(List.of(), List.of(new Catalog.Progress(H2, count)), List.of());
        next.run(core -> core.catalog.merge(new Bundle(List.of(), List.of(), List.of(), reached)));

        scanTwice(next, 0);
        assertThat(next.all().vms()).as("beside a member of unknown release").hasSize(count);

        next.run(core -> core.catalog.fed(H2, new Catalog().page(0).changes()));
        scanTwice(next, 4);
        assertThat(next.mostDeletedAtOnce)
                .as("files for whose deletion a change waits")
                .isEqualTo(Catalog.PAGE_ROWS);
        Replica last = loaded(directory);
        assertThat(last.all().vms()).hasSize(1_000).allMatch(entry -> entry.run() > count - 1_000);
        long forgotten = last.call(core -> core.catalog.entries().tombstones().forgotten(H2));
        assertThat(forgotten).isEqualTo(count - 1_000);

        Path list = directory.resolve("kept-vms");
        Path aside = Files.move(list, directory.resolve("aside"));
        forgotten = loaded(directory)
                .call(core -> core.catalog.entries().tombstones().forgotten(H2));
        assertThat(forgotten)
                .as("without the list, no lost file would be noticed")
                .isZero();
        Files.move(aside, list, StandardCopyOption.REPLACE_EXISTING);

        Files.delete(directory.resolve("vm-" + new UUID(9, count) + ".json"));
        forgotten = loaded(directory)
                .call(core -> core.catalog.entries().tombstones().forgotten(H2));
        assertThat(forgotten).as("a lost file must not pass for a forgotten VM").isZero();
    }

    private static void scanTwice(Replica in, int fromMinute) {
        for (int minute = fromMinute; minute < fromMinute + 2; minute++) {
            long nowNs = TimeUnit.MINUTES.toNanos(minute);
            in.run(core -> core.scanned(new Scan(nowNs, CELL, Map.of(), Map.of(), Map.of(), Map.of()), nowNs));
        }
    }

    @Test
    void aHostThatHasForgottenNothingKnowsAfterARestartHowFarItHadCome() {
        run();
        replica.run(core -> core.catalog.fed(H2, new Catalog().page(0).changes()));
        long reached = replica.call(core -> core.catalog.entries().reached(H1));

        long loaded = loaded(directory).call(core -> core.catalog.entries().reached(H1));
        assertThat(loaded).isPositive().isEqualTo(reached);
    }

    @Test
    void anEntryWhoseSaveFailedIsWrittenAtTheNextAttempt() {
        replica.failingSaves = 1;
        int count = Catalog.PAGE_ROWS + 1;
        replica.run(core -> {
            for (int run = 1; run <= count; run++) {
                VmEntry.Location at = new VmEntry.Location(H2, new UUID(0, 2), run);
                VmEntry entry = VmEntry.first(new VmId(new UUID(9, run)), at, VmProfile.plain("v" + run, 1));
                Bundle.Vm vm = new Bundle.Vm(entry, new Definition("<domain/>", "", false));
                core.catalog.merge(new Bundle(List.of(vm), List.of(), List.of(), null));
            }
        });
        assertThat(replica.written).isEmpty();

        replica.nowNs += TimeUnit.SECONDS.toNanos(11);
        replica.step(new HostInput.Tick());
        assertThat(loaded(directory).all().vms()).hasSize(count);
    }

    @Test
    void theOriginOfAVmSurvivesARestart() throws Exception {
        run();
        replica.run(core -> core.shutdown.begin(false, 0));
        List<VmOrigin> origins =
                loaded(directory).call(core -> core.catalog.entries().origins());
        assertThat(origins)
                .flatExtracting(VmOrigin::homes)
                .containsExactly(new VmOrigin.Home(H1, VmOrigin.Cause.MAINTENANCE));
    }
}
