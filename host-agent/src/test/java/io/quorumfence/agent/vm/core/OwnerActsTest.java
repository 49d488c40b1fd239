package io.quorumfence.agent.vm.core;

import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.catalog.StoredCopies;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Definition.Extras;
import io.quorumfence.agent.vm.host.port.Definition.SealedFile;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.UnknownFields;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What owners and operators do to a VM with UEFI variables and a TPM. */
class OwnerActsTest {
    private static final SealedFile VARIABLES = new SealedFile("/nvram", "v");
    private static final SealedFile TPM = new SealedFile("/tpm", "t");

    private final CoreHost host = CoreHost.runningTheVm();

    private static Definition stored(String xml, SealedFile... firmware) {
        return new Definition(xml, xml, false, Extras.NONE.withFirmware(List.of(firmware)));
    }

    @BeforeEach
    void define() {
        host.definition = stored("<first/>", VARIABLES, TPM);
        host.scan();
    }

    @Test
    void anEditKeepsTheVariablesThatItsDefinitionDoesNotName() {
        host.crash();
        SealedFile newer = new SealedFile("/tpm", "newer");
        Hypervisor.Description edited = new Hypervisor.Description(
                stored("<edited/>", newer), VmProfile.plain("v1", 128), List.of(), "edited", "");
        host.core.scanned(
                new Scan(
                        ++host.nowNs,
                        host.cell(),
                        Map.of(),
                        Map.of(VM, new Hypervisor.Stored("v1", "edited", List.of(), false)),
                        Map.of(VM, new Scan.Described(edited, Map.of(), List.of())),
                        Map.of()),
                host.nowNs);
        assertThat(requireNonNull(host.core.catalog.find(VM).orElseThrow().definition()))
                .isEqualTo(stored("<edited/>", VARIABLES, newer));
    }

    @Test
    void aStartByHandGetsTheFirmwareStateOnlyOnAnotherHostAndWhileTheVmIsDown() {
        CoreHost other = new CoreHost(H2);
        other.follow(host);
        assertThat(other.core.firmwareFor(VM, other.cell()).files()).isEmpty();
        host.crash();
        other.follow(host);
        assertThat(other.core.firmwareFor(VM, other.cell()).files()).containsExactly(VARIABLES, TPM);
        assertThat(host.core.firmwareFor(VM, host.cell()).local().wins(VARIABLES, 0))
                .isTrue();
    }

    @Test
    void aForcedRetryAcceptsAnOldReplicaOnlyForAVmThatIsNotHeld() {
        host.crash();
        Part disk = VolumeFact.published(
                new Part("path /dev/drbd0", Part.Use.DISK, List.of("drbd r0/0")),
                Map.of(VolumeFact.CURRENT_REPLICAS, "h1", VolumeFact.SIZE, "512"),
                List.of());
        Machine held = requireNonNull(host.entry().machine())
                .madeOf(List.of(disk))
                .held(new Machine.Hold(Machine.Hold.BLOCK_JOB, "a copy"));
        host.core.catalog.publishEdit(host.entry().described(host.entry().profile(), held), host.definition);

        assertThat(force()).isEqualTo(held.released(false));

        Part accepted = force().parts().get(0);
        assertThat(VolumeFact.CURRENT_REPLICAS.of(accepted)).isEmpty();
        assertThat(VolumeFact.SIZE.of(accepted)).contains("512");
    }

    @Test
    void anEditThatSharesADiskKeepsItsReplicasAndTheEntrysUnknownFields() {
        host.crash();
        Part disk = VolumeFact.published(
                new Part("path /dev/drbd0", Part.Use.DISK, List.of("drbd r0/0")),
                Map.of(VolumeFact.CURRENT_REPLICAS, "h1"),
                List.of());
        VmEntry down = host.entry();
        Machine machine = requireNonNull(down.machine()).madeOf(List.of(disk));
        UnknownFields later = new UnknownFields(Map.of("future", "1"));
        VmEntry known =
                new VmEntry(VM, down.run(), 0, down.at(), down.state(), down.profile(), 0, List.of(), machine, later);
        host.core.catalog.publishEdit(known, host.definition);
        List<Part> shared = List.of(new Part(disk.need(), Part.Use.SHARED_DISK, disk.ids()));
        Hypervisor.Description edited =
                new Hypervisor.Description(stored("<edited/>"), VmProfile.plain("v1", 128), shared, "edited", "");
        host.core.scanned(
                new Scan(
                        ++host.nowNs,
                        host.cell(),
                        Map.of(),
                        Map.of(VM, new Hypervisor.Stored("v1", "edited", List.of(), false)),
                        Map.of(VM, new Scan.Described(edited, Map.of(), List.of())),
                        Map.of()),
                host.nowNs);

        assertThat(requireNonNull(host.entry().machine()))
                .returns("edited", Machine::stored)
                .returns(List.of(disk), Machine::parts);
        assertThat(host.entry().unknown()).isEqualTo(later);
    }

    @Test
    void anUpdateOfAStoppedVmsCopyKeepsItsUnknownFields() {
        VmProfile profile = host.entry().profile();
        Machine machine = requireNonNull(host.entry().machine());
        UnknownFields later = new UnknownFields(Map.of("future", "1"));
        StoredVm.Copy copy =
                new StoredVm.Copy(0, 1, 1, StoredVm.Presence.COMPLETE, profile, machine, "", List.of(), later);
        StoredCopies copies = host.core.catalog.copies();
        copies.update(VM, copy, new StoredCopies.Content(StoredVm.Presence.ERASED, profile, machine, null));

        assertThat(host.core.catalog.entries().stored(VM).copies())
                .singleElement()
                .returns(StoredVm.Presence.ERASED, StoredVm.Copy::presence)
                .returns(later, StoredVm.Copy::unknown);
    }

    private Machine force() {
        RecoveryCalls.Run run = new RecoveryCalls.Run(VM, host.entry().run());
        host.core.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(), run, null), host.cell());
        return requireNonNull(host.entry().machine());
    }

    @Test
    void aForgottenVmHasNoDisksThatItCouldHaveUsedLast() {
        host.crash();
        RecoveryCalls.Run run = new RecoveryCalls.Run(VM, host.entry().run());
        host.core.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(), null, run), host.cell());
        assertThat(host.entry().state()).isEqualTo(VmEntry.State.STOPPED);
        assertThat(host.entry().machine()).isNull();
    }

    @Test
    void aNewRunFollowsEveryChangeThatThisHostHasHeardOf() {
        long elsewhere = host.entry().stamp() + 1_000_000;
        host.core.catalog.merge(new Bundle(
                List.of(),
                List.of(),
                List.of(),
                new Catalog.Sync(List.of(), List.of(new Catalog.Progress(H2, elsewhere)), List.of())));
        host.active = new Hypervisor.Active(2, true);
        host.scan();
        assertThat(host.entry().run()).isGreaterThan(elsewhere);
    }
}
