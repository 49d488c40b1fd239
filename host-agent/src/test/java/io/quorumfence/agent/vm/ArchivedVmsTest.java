package io.quorumfence.agent.vm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.FileSeal;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.StoredVm.Presence;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchivedVmsTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final VmProfile WEB = VmProfile.plain("web", 64);
    private static final byte[] OLD_KEY = new byte[32];
    private static final byte[] NEW_KEY = "n".repeat(32).getBytes(StandardCharsets.UTF_8);
    private static final Definition PLAIN = new Definition("<live/>", "<stored/>", true);

    @TempDir
    Path directory;

    private final List<String> gaps = new ArrayList<>();

    private static Machine machine(HostId home, String digest) {
        return new Machine(home, digest, List.of(), false, false, null, false, List.of());
    }

    private static VmEntry entry(VmEntry.State state) {
        VmEntry.Location at = new VmEntry.Location(H1, new UUID(2, 2), 1);
        return new VmEntry(VM, 7L << 32, 0, at, state, WEB.startingAtBoot(), 0, List.of(), machine(H1, "a"));
    }

    private static Bundle.Stored copy(HostId host, String digest, Presence presence) {
        return new Bundle.Stored(
                VM, new StoredVm.Copy(0, 9, 9, presence, WEB, machine(host, digest), "", List.of()), PLAIN);
    }

    private void keep(String name, Bundle bundle) throws IOException {
        ReplicaFiles.write(directory.resolve(name + ".json"), bundle);
    }

    private void keepCopies(Bundle.Stored... copies) throws IOException {
        keep("vm", new Bundle(List.of(), List.of(), List.of(), null, null, List.of(copies)));
    }

    private List<Bundle> restoredFiles() throws IOException {
        List<Bundle> bundles = new ArrayList<>();
        for (String text : ArchivedVms.read(directory, gaps::add)
                .files(Set.of(), List.of(NEW_KEY, OLD_KEY))
                .values()) {
            bundles.add(ReplicaFiles.read(text.getBytes(StandardCharsets.UTF_8), Bundle.class));
        }
        return bundles;
    }

    private Catalog restored() throws IOException {
        Catalog catalog = new Catalog();
        for (Bundle bundle : restoredFiles()) {
            catalog.merge(bundle.rows());
            catalog.merge(new Catalog.Changes(List.of(), bundle.policies(), List.of()));
        }
        return catalog;
    }

    @Test
    void aVmThatRanOrWasDownComesBackStoppedWithItsPolicy() throws IOException {
        VmPolicy policy =
                new VmPolicy(null, 5, null, null, null, null, null, null, "agent", null, null, null, List.of(H2), null);
        keep("policy", new Bundle(List.of(), new Catalog().policyRows(VM, policy, 7L << 32), List.of(), null));
        for (VmEntry.State state : List.of(VmEntry.State.RUNNING, VmEntry.State.LOST, VmEntry.State.CRASHED)) {
            keep("vm", Bundle.of(List.of(new Bundle.Vm(entry(state), PLAIN))));
            Catalog catalog = restored();
            assertThat(ArchivedVms.read(directory, gaps::add).ran().contains(VM))
                    .isEqualTo(state != VmEntry.State.CRASHED);
            assertThat(catalog.wanted()).isEmpty();
            assertThat(catalog.latestCopies(VM)).singleElement().satisfies(copy -> {
                assertThat(copy.presence()).isEqualTo(Presence.ERASED);
                assertThat(copy.profile().startsAtBoot()).isFalse();
                assertThat(catalog.hold(VM, copy)).isEmpty();
            });
            assertThat(catalog.setByOperators(VM)).isEqualTo(policy);
        }
        assertThat(gaps).isEmpty();
    }

    @Test
    void firmwareStateOpensWithTheNewKeyAlone() throws IOException {
        Definition.SealedFile sealed =
                new FileSeal(List.of(OLD_KEY)).seal("/vars", new ByteArrayInputStream(new byte[] {1, 2, 3}));
        Definition uefi = PLAIN.with(Definition.Extras.NONE.withFirmware(List.of(sealed)));
        keep("vm", Bundle.of(List.of(new Bundle.Vm(entry(VmEntry.State.RUNNING), uefi))));

        Definition definition = Objects.requireNonNull(
                restoredFiles().get(0).storedOrNone().get(0).definition());
        assertThat(definition.live() + definition.persistent()).isEqualTo("<live/><stored/>");
        assertThat(definition.paused()).isFalse();
        assertThat(new FileSeal(List.of(NEW_KEY))
                        .open(definition.extrasOrNone().firmware().get(0)))
                .hasBinaryContent(new byte[] {1, 2, 3});
    }

    @Test
    void aChangeThatTheHostLacksHoldsTheVm() throws IOException {
        Catalog.Sync sync = new Catalog.Sync(List.of(new Catalog.Change(VM, 8L << 32, 0, H2)), List.of(), List.of());
        keep("vm", new Bundle(List.of(new Bundle.Vm(entry(VmEntry.State.RUNNING), PLAIN)), List.of(), List.of(), sync));
        Catalog catalog = restored();
        assertThat(catalog.hold(VM, catalog.latestCopies(VM).get(0))).isPresent();
        assertThat(gaps).singleElement().asString().contains("VM web may be out of date", "h2");
    }

    @Test
    void equalDefinitionsBecomeOneAndDifferingOnesStayAChoice() throws IOException {
        keepCopies(copy(H1, "a", Presence.DEFINITION), copy(H2, "a", Presence.COMPLETE));
        assertThat(restored().latestCopies(VM)).extracting(StoredVm.Copy::host).containsExactly(H2);
        assertThat(gaps).isEmpty();

        keepCopies(copy(H1, "a", Presence.COMPLETE), copy(H2, "b", Presence.COMPLETE));
        assertThat(restored().latestCopies(VM))
                .hasSize(2)
                .allMatch(copy -> copy.machine().hold() != null);
    }

    @Test
    void ofAnEarlierReleasesCatalogEachVmIsArchivedOrNamed() throws IOException {
        ArchivedVms vms = ArchivedVms.read(Path.of("src/test/resources/vm-catalog-9a985148"), gaps::add);
        assertThat(vms.names().values()).containsExactly("s1-vm77");
        assertThat(gaps).extracting(gap -> gap.split(" ", 3)[1]).containsExactly("s1-vm1", "s1-vm2");
    }

    @Test
    void aDeletedVmStaysDeleted() throws IOException {
        keepCopies(copy(H1, "a", Presence.ENDED));
        assertThat(restoredFiles()).isEmpty();
        assertThat(gaps).isEmpty();
    }

    @Test
    void whatIsLeftOutIsNamed() throws IOException {
        keep("vm", Bundle.of(List.of(new Bundle.Vm(entry(VmEntry.State.STOPPED), null))));
        Files.writeString(directory.resolve("torn.json"), "{");
        assertThat(restoredFiles()).isEmpty();
        assertThat(String.join("\n", gaps)).contains("torn.json is left out", "VM web is left out");
    }
}
