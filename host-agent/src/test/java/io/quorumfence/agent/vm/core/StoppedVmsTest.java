package io.quorumfence.agent.vm.core;

import static io.quorumfence.agent.vm.core.CoreHost.BOOT;
import static io.quorumfence.agent.vm.core.CoreHost.H1;
import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.catalog.StoredCopies;
import io.quorumfence.agent.vm.core.run.ExaminedVms;
import io.quorumfence.agent.vm.core.step.Operations;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.wire.api.Messages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoppedVmsTest {
    private static final Scan.Cell CELL = new Scan.Cell(Optional.empty(), Set.of(), true);

    private final Libvirt first = new Libvirt(H1, BOOT);
    private final Libvirt second = new Libvirt(H2, BOOT);

    /** A host on which nothing runs. */
    private static final class Libvirt {
        final HostId self;
        final RecoveryCore core;
        final Catalog catalog;
        final Map<VmId, Definition> defined = new HashMap<>();
        final Map<VmId, List<Part>> parts = new HashMap<>();
        final Operations operations;
        long nowNs;

        Libvirt(HostId self, UUID boot) {
            this.self = self;
            core = new RecoveryCore(self, boot, List.of(self.equals(H1) ? H2 : H1));
            catalog = core.catalog.entries();
            operations = new Operations(core, () -> CELL, () -> nowNs);
        }

        void define(String xml, String... tpm) {
            defined.put(VM, definition(xml, tpm));
            scan();
        }

        void undefine() {
            defined.remove(VM);
            scan();
        }

        /** Returns how many VMs it had to describe. */
        int scan() {
            Map<VmId, Hypervisor.Stored> stored = new HashMap<>();
            defined.forEach((vm, one) -> stored.put(vm, new Hypervisor.Stored("v", digest(one), List.of(), false)));
            Map<VmId, Scan.Described> described = new HashMap<>();
            for (VmId vm : core.toDescribe(stored, Set.of(), CELL, ++nowNs)) {
                Definition one = Objects.requireNonNull(defined.get(vm));
                var found = new Hypervisor.Description(
                        one, VmProfile.plain("v", 1), parts.getOrDefault(vm, List.of()), digest(one), "");
                described.put(vm, new Scan.Described(found, Map.of(), List.of()));
            }
            core.scanned(new Scan(nowNs, CELL, Map.of(), stored, described, Map.of()), nowNs);
            return described.size();
        }

        void follow(RecoveryCore peer) {
            Catalog.Changes changes = peer.catalog.entries().since(0);
            core.catalog.merge(peer.catalog.bundle(core.catalog.fed(self.equals(H1) ? H2 : H1, changes), null));
        }

        List<HostId> latest() {
            return catalog.latestCopies(VM).stream().map(StoredVm.Copy::host).toList();
        }

        List<Definition> lookUp() {
            return VmLookup.of(new VmLookup.Request(VM.toString()), core, CELL).matches().stream()
                    .map(VmLookup.Match::definition)
                    .toList();
        }
    }

    private static String digest(Definition definition) {
        return Integer.toHexString(definition.persistent().hashCode());
    }

    private static Definition definition(String xml, String... tpm) {
        List<Definition.SealedFile> files = Stream.of(tpm)
                .map(state -> new Definition.SealedFile("/tpm", state))
                .toList();
        return new Definition(xml, xml, false, Definition.Extras.NONE.withFirmware(files));
    }

    private void exchange() {
        first.follow(second.core);
        second.follow(first.core);
    }

    @Test
    void fiveThousandStoppedVmsAreInNoBeatNoSurveyAndNoEntry() {
        IntStream.range(0, 5_000).forEach(n -> first.defined.put(new VmId(new UUID(1, n)), definition("a")));
        for (int scans = 0; scans <= 5_000 / ExaminedVms.AT_ONCE; scans++) {
            assertThat(first.scan()).isEqualTo(ExaminedVms.AT_ONCE);
        }
        assertThat(first.catalog.stopped()).hasSize(5_000);
        assertThat(first.core.catalog.marks()).isEqualTo(BeatMarks.NONE);
        assertThat(first.core.surveyed()).isEmpty();
        assertThat(first.catalog.since(0).vms())
                .as("what an older coordinator reads")
                .isEmpty();

        long sequence = first.catalog.sequence();
        first.nowNs += CoreHost.MINUTE_NS;
        first.define("new");
        assertThat(first.catalog.since(sequence).storedVms())
                .extracting(StoredVm::vm)
                .containsExactly(VM);
    }

    @Test
    void onlyPeersGetTheDefinition() {
        first.define("vnc-password", "tpm-state");
        exchange();
        assertThat(second.lookUp()).containsExactly(definition("vnc-password", "tpm-state"));
        assertThat(Messages.toMap(second.catalog.since(0)).toString())
                .contains(VM.toString())
                .doesNotContain("vnc-password", "tpm-state");
    }

    @Test
    void aStopPublishesTheDefinitionBeforeItsDisksAreRead() {
        CoreHost host = new CoreHost(H1);
        host.definition = new Definition("live", "edited", false, Definition.Extras.NONE);
        host.active = new Hypervisor.Active(1, true);
        host.scan();
        host.end(Hypervisor.End.STOPPED, false, false);
        second.follow(host.core);
        assertThat(second.lookUp()).containsExactly(definition("edited"));
    }

    @ParameterizedTest
    @CsvSource({"path /root, false", "path /new, true"})
    void aVmThatRanWithOtherDisksIsPublishedWhileItsStorageHangs(String disk, boolean isUnread) {
        CoreHost host = new CoreHost(H1);
        host.definition = definition("a");
        host.parts = Stream.of("/root", "/plugged")
                .map(path -> new Part("path " + path, Part.Use.DISK, List.of("export nas:" + path)))
                .toList();
        host.storedDisks = List.of(disk);
        host.active = new Hypervisor.Active(1, true);
        host.scan();

        host.end(Hypervisor.End.STOPPED, false, false);
        second.follow(host.core);

        assertThat(second.lookUp()).containsExactly(definition("a"));
        Machine machine = second.catalog.latestCopies(VM).get(0).machine();
        assertThat(machine.disks()).containsExactly(disk);
        assertThat(machine.isHeldFor(Machine.Hold.BEHIND)).isEqualTo(isUnread);
        assertThat(machine.sharesDisks()).isEqualTo(!isUnread);
    }

    @Test
    void aHostThatDiesRightAfterAStopLosesNoDefinition() {
        CoreHost host = stoppedAfterARun();

        assertThat(second.core.catalog.fed(H1, host.core.catalog.entries().since(0)))
                .as("still to fetch")
                .containsExactly(VM);

        assertThat(second.lookUp()).containsExactly(definition("a", "tpm"));
    }

    @Test
    void aDefinitionThatVirshHasMovedWithoutItsFirmwareStateIsHeld() {
        CoreHost host = stoppedAfterARun();
        StoredCopies copies = host.core.catalog.copies();
        copies.end(VM, copies.own(VM).orElseThrow(), List.of());
        second.follow(host.core);
        second.scan();

        second.define("moved");

        assertThat(second.catalog.latestCopies(VM))
                .singleElement()
                .matches(copy -> copy.machine().hold() != null);
    }

    private CoreHost stoppedAfterARun() {
        CoreHost host = new CoreHost(H1);
        host.definition = definition("a", "tpm");
        host.active = new Hypervisor.Active(1, true);
        host.scan();
        second.follow(host.core);
        host.end(Hypervisor.End.STOPPED, false, false);
        return host;
    }

    @Test
    void aSpareDefinitionDoesNotKeepTheAutostartOfAnUndefinedOne() {
        first.defined.put(
                VM, definition("a").with(new Definition.Extras(true, List.of(), List.of(), List.of(), false)));
        first.scan();
        exchange();
        second.define("a");
        first.undefine();
        exchange();

        second.scan();

        assertThat(second.lookUp()).containsExactly(definition("a"));
    }

    @Test
    void aForgottenVmOfADeadHostStaysDefined() {
        CoreHost host = new CoreHost(H1);
        host.definition = definition("a", "tpm");
        host.active = new Hypervisor.Active(1, true);
        host.scan();
        second.follow(host.core);
        RecoveryCalls.Run run = new RecoveryCalls.Run(VM, host.entry().run());
        second.core.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(), null, run), CELL);
        assertThat(second.latest()).containsExactly(H1);
        assertThat(second.lookUp()).containsExactly(host.definition);
    }

    @Test
    void aCopiedDefinitionKeepsTheFirmwareStateAfterTheOriginalIsUndefined() {
        first.define("a", "tpm");
        exchange();
        second.define("a");
        first.undefine();
        exchange();
        second.scan();
        assertThat(second.latest()).containsExactly(H2);
        assertThat(second.core.firmwareFor(VM, CELL).files()).containsExactly(new Definition.SealedFile("/tpm", "tpm"));
    }

    @Test
    void anOlderCopyDoesNotBringAnUndefinedVmBack() {
        first.define("a");
        second.define("a");
        exchange();
        first.define("b");
        assertThat(first.latest()).containsExactly(H1);
        first.undefine();
        exchange();
        second.scan();
        assertThat(second.latest()).isEmpty();
    }

    @Test
    void anEditOfAnOlderCopyDoesNotReplaceTheLatest() {
        first.define("a");
        second.define("a");
        exchange();
        first.define("b");
        exchange();
        second.define("c");
        assertThat(second.lookUp()).containsExactlyInAnyOrder(definition("b"), definition("c"));
    }

    @Test
    void twoFirmwareStatesDifferAndNeitherIsOverwritten() {
        first.define("a", "one");
        exchange();
        second.define("a", "two");
        assertThat(second.lookUp()).containsExactlyInAnyOrder(definition("a", "one"), definition("a", "two"));
        assertThat(second.core.firmwareFor(VM, CELL).files()).containsExactly(new Definition.SealedFile("/tpm", "two"));
    }

    @Test
    void aDefinitionThatDisappearsAcrossARebootIsHeld() {
        first.define("a");
        Libvirt rebooted = new Libvirt(H1, new UUID(0, 2));
        rebooted.follow(first.core);
        rebooted.core.stored.remember(first.core.stored.all());
        rebooted.scan();
        assertThat(rebooted.catalog.hold(VM, rebooted.catalog.latestCopies(VM).get(0)))
                .map(Machine.Hold::code)
                .contains(Machine.Hold.UNDEFINED);
    }

    @Test
    void aHostRefusesToStartAVmThatWasDiscardedInItsAbsence() {
        first.define("a");
        exchange();
        second.core.inquiries.discard(new RecoveryCalls.Run(VM, 0));
        exchange();
        first.scan();
        assertThat(first.latest()).isEmpty();
        assertThat(first.core.startRefusal(VM, false, CELL)).isPresent();
    }

    @Test
    void anOrderStartsNothingOnceItsInquiryHasLapsed() {
        first.define("a");
        first.operations.intendStart("i", VM);
        var inquiry = new InventoryCalls.Inquiry("i", VM, null);
        first.core.inquiries.ask(inquiry, first.nowNs);
        long version = first.catalog.latestCopies(VM).get(0).version();
        var order = new RecoveryCalls.Start(VM, 0, 1, 0, new InventoryCalls.Source("i", H1, version, version, false));

        first.nowNs += InventoryCalls.INQUIRY_NS + 1;
        first.scan();
        assertThat(first.operations.start(order)).isFalse();

        first.core.inquiries.ask(inquiry, first.nowNs);
        assertThat(first.operations.start(order)).isTrue();
    }

    @Test
    void theTemplateOfAStoppedCloneStartsOnlyByForce() {
        VmId clone = new VmId(new UUID(1, 1));
        List<String> ids = List.of("export nas:/base");
        first.parts.put(VM, List.of(new Part("path /base", Part.Use.DISK, ids)));
        first.parts.put(clone, List.of(new Part("path /base", Part.Use.BACKING, ids)));
        first.defined.put(clone, definition("clone"));
        first.define("template");
        first.operations.intendStart("i", VM);
        first.core.inquiries.ask(new InventoryCalls.Inquiry("i", VM, null), first.nowNs);
        long version = first.catalog.latestCopies(VM).get(0).version();
        for (boolean force : List.of(false, true)) {
            var order = new RecoveryCalls.Start(
                    VM, 0, force ? 2 : 1, 0, new InventoryCalls.Source("i", H1, version, version, force));
            first.operations.start(order);
            assertThat(first.operations.check(Map.of("path /base", Part.View.present(ids))))
                    .isEqualTo(force);
        }
    }
}
