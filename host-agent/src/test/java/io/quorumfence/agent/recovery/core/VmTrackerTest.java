package io.quorumfence.agent.recovery.core;

import static io.quorumfence.agent.recovery.core.CoreHost.MINUTE_NS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Hypervisor.End;
import io.quorumfence.model.recovery.VmEntry.State;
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
        "MOVED, true, true, STOPPED",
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
        host.end(End.MOVED, false, shutsDown);
        assertThat(host.entry().state()).isEqualTo(expected);
        assertThat(host.entry().profile().resumes()).isEqualTo(expected == State.LOST);
        assertThat(host.entry().profile().startsAtBoot()).isEqualTo(expected == State.LOST);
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
