package io.quorumfence.agent.vm.core;

import static io.quorumfence.agent.vm.core.CoreHost.H1;
import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** h1 has come back without its catalog and with an old definition, and fetches the catalog from h2 in steps. */
class RestoredHostTest {
    private static final List<Part> OLD_DISK = List.of(Part.of("path /old", Part.Use.DISK));

    private final CoreHost before = CoreHost.runningTheVm();
    private final CoreHost peer = new CoreHost(H2);
    private final CoreHost restored = new CoreHost(H1);

    @BeforeEach
    void theVmStopsOnItsNewDisk() {
        before.definition = new Definition("<new/>", "<new/>", false, Definition.Extras.NONE);
        before.storedDisks = List.of("path /new");
        before.parts = List.of(Part.of("path /new", Part.Use.DISK));
        before.scan();
        before.end(Hypervisor.End.STOPPED, false, false);
        fetch(peer, before, feed(peer, before));
    }

    /** The peer had confirmed every change of h1, so the last beat of h1 names no VM. */
    private void readBeatWithoutNames() {
        long settled = before.core.catalog.entries().reached(H1);
        restored.core.catalog.heard(H1, new BeatMarks(List.of(), 0, settled));
    }

    private List<VmId> feed(CoreHost to, CoreHost from) {
        return to.core.catalog.fed(from == peer ? H2 : H1, changes(from));
    }

    private static Catalog.Changes changes(CoreHost of) {
        return of.core.catalog.entries().since(0);
    }

    private void fetch(CoreHost to, CoreHost from, List<VmId> vms) {
        to.core.catalog.merge(from.core.catalog.bundle(vms, null));
        to.core.fetched(from == peer ? H2 : H1, changes(from));
    }

    private void scanOldDefinition() {
        scanWithOldDisk("<old/>");
    }

    private static Map<VmId, Hypervisor.Stored> stored(String text) {
        return Map.of(VM, new Hypervisor.Stored("v1", text, List.of("path /old"), false));
    }

    private void scanWithOldDisk(String text) {
        Hypervisor.Description old = new Hypervisor.Description(
                new Definition(text, text, false, Definition.Extras.NONE),
                VmProfile.plain("v1", 128),
                OLD_DISK,
                text,
                "");
        restored.core.scanned(
                new Scan(
                        ++restored.nowNs,
                        restored.cell(),
                        Map.of(),
                        stored(text),
                        Map.of(VM, new Scan.Described(old, Map.of(), List.of())),
                        Map.of()),
                restored.nowNs);
    }

    @Test
    void aStartBeforeTheFirstScanIsRefused() {
        readBeatWithoutNames();
        restored.core.stored.listed(stored("<old/>"));
        DiskGuard.Request start = new DiskGuard.Request(VM, "v1", OLD_DISK, false);
        assertThat(restored.core.disks.admit(start, Map.of(), List.of(), restored.cell(), 0))
                .isEmpty();

        assertThat(restored.core.startRefusal(VM, false, restored.cell()))
                .get()
                .asString()
                .contains("has lost a part");
    }

    @Test
    void anEditOfTheOldDefinitionMakesNoNewVm() {
        readBeatWithoutNames();
        scanOldDefinition();
        scanWithOldDisk("<old memory='more'/>");

        assertThat(restored.core.startRefusal(VM, false, restored.cell()))
                .get()
                .asString()
                .contains("has lost a part");
    }

    @Test
    void aVmThatIsDefinedAfterTheRestoreStartsWithoutThePeer() {
        readBeatWithoutNames();
        restored.scan();
        scanWithOldDisk("<another/>");

        assertThat(restored.core.startRefusal(VM, false, restored.cell())).isEmpty();
    }

    @Test
    void aScanBetweenThePeersFeedAndItsDefinitionsOverrulesNothing() {
        restored.core.catalog.heard(H1, before.core.catalog.marks());
        scanOldDefinition();
        List<VmId> lacking = feed(restored, peer);
        scanOldDefinition();
        assertThat(restored.core.startRefusal(VM, false, restored.cell())).isPresent();

        fetch(restored, peer, lacking);
        scanOldDefinition();

        assertThat(restored.core.catalog.entries().latestCopies(VM))
                .extracting(StoredVm.Copy::digest, copy -> copy.machine().isHeldFor("definitions-differ"))
                .containsExactly(tuple("<new/>", true));
    }
}
