package io.quorumfence.agent.vm.core;

import static io.quorumfence.agent.vm.core.CoreHost.MINUTE_NS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Definition.Extras;
import io.quorumfence.agent.vm.host.port.Definition.SealedFile;
import io.quorumfence.agent.vm.host.port.Hypervisor.End;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry.State;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the core writes to the catalog about a VM of its host. */
class VmTrackerTest {
    private final CoreHost host = CoreHost.runningTheVm();

    @ParameterizedTest
    @CsvSource({
        "STOPPED, false, false, STOPPED",
        "STOPPED, true, false, LOST",
        "STOPPED, false, true, LOST",
        "SAVED, true, true, STOPPED",
        "MIGRATED, true, true, VANISHED",
        "CRASHED, false, false, CRASHED",
        "CRASHED, true, false, LOST",
        ", false, false, VANISHED"
    })
    void tellsWhyAVmEnded(@Nullable End how, boolean fenced, boolean shutsDown, State expected) {
        host.end(how, fenced, shutsDown);
        assertThat(host.entry().state()).isEqualTo(expected);
    }

    @Test
    void anOwnerCanStopAVmThatWasFencedEarlier() {
        host.end(End.STOPPED, true, false);
        host.restart();
        assertThat(host.entry().state()).isEqualTo(State.RUNNING);
        host.end(End.STOPPED, false, false);
        assertThat(host.entry().state()).isEqualTo(State.STOPPED);
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void tiesAPersistentVmToAHostThatShutsDownWithoutAHook(boolean hookEnforces, boolean isTied) {
        host.hookEnforces = hookEnforces;
        host.definition = new Definition("<domain/>", "<domain/>", false);
        host.scan();
        host.end(End.STOPPED, false, true);
        assertThat(host.entry().profile().startsAtBoot()).isEqualTo(isTied);
    }

    @ParameterizedTest
    @CsvSource({"true, true, LOST", "false, true, STOPPED", "true, false, STOPPED"})
    void aVmThatIsSavedAsItsHostShutsDownWaitsForThatHost(boolean shutsDown, boolean hasImage, State expected) {
        host.hookEnforces = true;
        host.definition = new Definition("<domain/>", "<domain/>", false);
        host.scan();
        host.hasSavedImage = hasImage;
        host.end(End.SAVED, false, shutsDown);
        assertThat(host.entry().state()).isEqualTo(expected);
        assertThat(host.entry().profile().resumes()).isEqualTo(expected == State.LOST);
        assertThat(host.entry().profile().startsAtBoot()).isEqualTo(expected == State.LOST);
    }

    private static List<SealedFile> tpm(String content) {
        return List.of(new SealedFile("/tpm", content));
    }

    private List<SealedFile> firmwareOnOtherHost() {
        CoreHost other = new CoreHost(CoreHost.H2);
        other.core.catalog.merge(host.core.catalog.bundle(List.of(CoreHost.VM), null));
        return other.core.firmwareFor(CoreHost.VM, other.cell()).files();
    }

    private void runWithTpm(String persistent) {
        host.definition = new Definition("<domain/>", persistent, false, Extras.NONE.withFirmware(tpm("earlier")));
        host.scan();
    }

    @ParameterizedTest
    @CsvSource({
        "<domain/>, STOPPED, false, false,",
        "<domain/>, STOPPED, false, false, RESTART",
        "<domain/>, STOPPED, false, true, CELL_SHUTDOWN",
        "<domain/>, STOPPED, false, true,",
        "<domain/>, STOPPED, true, false,",
        "<domain/>, CRASHED, false, false,",
        "'', CRASHED, false, false,"
    })
    void everyEndPublishesTheLastFirmwareState(
            String persistent, End end, boolean fenced, boolean shutsDown, @Nullable PlannedStop plan) {
        runWithTpm(persistent);
        if (plan != null) {
            host.operations.stop(new StopCalls.Stop(CoreHost.VM, host.entry().at(), 300_000, false, plan));
        }
        host.active = null;
        host.ending = new Scan.Ending(Optional.of(end), fenced, shutsDown, tpm("last"));
        host.scan();
        assertThat(firmwareOnOtherHost()).isEqualTo(tpm("last"));
    }

    @Test
    void aCrashWhileLibvirtHangsPublishesTheLastFirmwareState() {
        runWithTpm("<domain/>");
        host.core.crashedUnattended(host.entry(), tpm("last"));
        assertThat(host.entry().state()).isEqualTo(State.CRASHED);
        assertThat(firmwareOnOtherHost()).isEqualTo(tpm("last"));
    }

    @Test
    void forgetsCrashesAfterALongRun() {
        host.crash();
        host.restart();
        host.scanAfter(MINUTE_NS);
        assertThat(host.entry().crashes()).isOne();
        host.scanAfter(10 * MINUTE_NS);
        assertThat(host.entry().crashes()).isZero();
    }
}
