package io.quorumfence.agent.vm.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.ChangedVm;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskGuardTest {
    private static final VmId OTHER = new VmId(new UUID(0, 2));

    private final CoreHost host = new CoreHost(CoreHost.H2);

    private static Part shared(String path, Part.Use use) {
        return new Part(Part.PATH + path, use, List.of(Part.EXPORT + "nas:" + path));
    }

    private VmEntry runsOnTheOtherHost(Part... images) {
        VmProfile profile = VmProfile.plain("db", 1);
        VmEntry entry = VmEntry.first(CoreHost.VM, new VmEntry.Location(CoreHost.H1, CoreHost.BOOT, 1), profile)
                .described(
                        profile, new Machine(CoreHost.H1, "", List.of(images), false, false, null, false, List.of()));
        host.core.catalog.merge(Bundle.of(List.of(new Bundle.Vm(entry, host.definition))));
        return entry;
    }

    @Test
    void anAgentThatIsTooOldKeepsOthersOffItsDisksAndOnlyOffThose() {
        VmEntry.Location there = new VmEntry.Location(CoreHost.H1, CoreHost.BOOT, 1);
        VmProfile profile = VmProfile.plain("db", 1);
        List<Part> disks = List.of(shared("/a", Part.Use.DISK));
        VmEntry entry = VmEntry.first(CoreHost.VM, there, profile)
                .described(profile, new Machine(CoreHost.H1, "", disks, false, false, null, false, List.of()));
        host.joined.put(CoreHost.H1, new HostEntry(CoreHost.H1, new Incarnation(1, CoreHost.BOOT), false));

        host.core.disks.fetchedUnmerged(CoreHost.H1, new Catalog.Changes(List.of(entry), List.of(), List.of()));
        host.core.disks.fetchedUnmerged(CoreHost.H1, new Catalog.Changes(List.of(), List.of(), List.of()));
        assertThat(start(shared("/a", Part.Use.DISK))).isPresent();
        assertThat(start(shared("/b", Part.Use.DISK))).isEmpty();

        List<VmEntry> ended = List.of(entry.ended(VmEntry.State.STOPPED));
        host.core.disks.fetchedUnmerged(CoreHost.H1, new Catalog.Changes(ended, List.of(), List.of()));
        assertThat(start(shared("/a", Part.Use.DISK))).isEmpty();
    }

    private Optional<String> start(Part... images) {
        return host.core.disks.admit(
                new DiskGuard.Request(OTHER, "new", List.of(images), false), Map.of(), List.of(), host.cell(), 1);
    }

    @ParameterizedTest
    @CsvSource({
        "DISK, DISK, true",
        "DISK, BACKING, true",
        "BACKING, DISK, true",
        "SHARED_DISK, DISK, true",
        "DISK, SHARED_DISK, true",
        "BACKING, SHARED_DISK, true",
        "SHARED_DISK, SHARED_DISK, false",
        "BACKING, BACKING, false"
    })
    void refusesAnImageUnlessBothReadOrBothShareIt(Part.Use theirs, Part.Use ours, boolean isRefused) {
        runsOnTheOtherHost(shared("/a", theirs));

        assertThat(start(shared("/a", ours)).stream())
                .hasSize(isRefused ? 1 : 0)
                .allMatch(why -> why.contains("VM db") && why.endsWith("runs on h1"));
    }

    @Test
    void afterAStreakOfRefusalsItWaitsOnlyForAVmThatHasStopped() {
        DiskGuard guard = host.core.disks;
        long second = 1_000_000_000;
        guard.givesUp("That VM runs on h1", 10 * second, 13 * second);
        guard.givesUp("That VM runs on h1", 13 * second, 16 * second);

        assertThat(guard.givesUp("That VM runs on h1", 16 * second, 16 * second))
                .isTrue();
        assertThat(guard.givesUp("That VM is not yet known to have stopped on h1; try again", 16 * second, 16 * second))
                .isFalse();
    }

    private Optional<String> startBesideAChange(Part.Use theirs, Part ours) {
        var changed = new ChangedVm(CoreHost.H1, CoreHost.VM, "db", List.of(Part.of(ours.need(), theirs)));
        return host.core.disks.admit(
                new DiskGuard.Request(OTHER, "new", List.of(ours), false), Map.of(), List.of(changed), host.cell(), 1);
    }

    @ParameterizedTest
    @CsvSource({
        "/copy, DISK, DISK, true",
        "/base, DISK, BACKING, true",
        "/other, BACKING, BACKING, false",
        "/both, SHARED_DISK, SHARED_DISK, false"
    })
    void aChangeCountsBeforeTheCatalogHasIt(String path, Part.Use theirs, Part.Use ours, boolean isRefused) {
        runsOnTheOtherHost(shared("/base", Part.Use.BACKING));

        assertThat(startBesideAChange(theirs, shared(path, ours)).isPresent()).isEqualTo(isRefused);
    }

    @Test
    void aChangeCountsUntilTheCatalogHasItsIds() {
        runsOnTheOtherHost(Part.of("path /a", Part.Use.DISK));

        assertThat(startBesideAChange(Part.Use.DISK, shared("/a", Part.Use.DISK)))
                .isPresent();
        assertThat(startBesideAChange(Part.Use.DISK, Part.of("path /a", Part.Use.DISK)))
                .isEmpty();
    }

    @Test
    void otherIdsOverruleTheNameInAChange() {
        runsOnTheOtherHost(new Part("path /a", Part.Use.DISK, List.of(Part.EXPORT + "other:/a")));

        assertThat(startBesideAChange(Part.Use.DISK, shared("/a", Part.Use.DISK)))
                .isEmpty();
    }

    @Test
    void aStartWaitsForNoSilentHostAndOnLocalDisksForNoPeer() {
        Set<HostId> peers = Set.of(CoreHost.H1, CoreHost.H2);
        Scan.Cell cell = new Scan.Cell(Optional.empty(), Set.of(CoreHost.H1), true);
        Function<Part, List<HostId>> asked =
                disk -> DiskGuard.peersToAsk(new DiskGuard.Request(OTHER, "new", List.of(disk), false), peers, cell);

        assertThat(asked.apply(shared("/a", Part.Use.DISK))).containsExactly(CoreHost.H2);
        assertThat(asked.apply(Part.of("path /a", Part.Use.DISK))).isEmpty();
    }

    @Test
    void anOverlayFromAnotherHostCanBecomeALeftoverHere() {
        Part overlay = shared("/overlay", Part.Use.DISK);
        runsOnTheOtherHost(overlay, shared("/base", Part.Use.BACKING));

        assertThat(RecoveryCore.publishedParts(
                        Optional.of(host.entry()), CoreHost.H2, List.of(shared("/base", Part.Use.DISK))))
                .contains(overlay);
        assertThat(RecoveryCore.publishedParts(
                        Optional.of(host.entry()), CoreHost.H2, List.of(shared("/copy", Part.Use.DISK))))
                .isEmpty();
    }

    @Test
    void aLocalFileOfTheSamePathIsAnotherDisk() {
        runsOnTheOtherHost(Part.of("path /a", Part.Use.DISK));

        assertThat(start(Part.of("path /a", Part.Use.DISK))).isEmpty();
    }

    @Test
    void aPeerLearnsThatARefusedCloneIsNoOverlayOfTheVm() {
        VmEntry vm = runsOnTheOtherHost(shared("/a", Part.Use.DISK));
        start(shared("/clone", Part.Use.DISK), shared("/a", Part.Use.BACKING));
        host.core.disks.released(OTHER, 2);
        CoreHost peer = new CoreHost(CoreHost.H1);

        peer.core.fetched(CoreHost.H2, host.core.catalog.entries().since(0));

        peer.core.catalog.merge(Bundle.of(List.of(new Bundle.Vm(vm, peer.definition))));
        peer.operations.start(new RecoveryCalls.Start(vm.vm(), vm.run(), CoreHost.PERMIT, 0, null));
        peer.operations.end(HostCommand.Connect.class, 1L);
        assertThat(peer.operations.issued(HostCommand.CheckStart.class).get(0).leftovers())
                .containsExactly(new Machine.Leftover("/clone", Machine.Leftover.Kind.WHILE_EMPTY));
    }
}
