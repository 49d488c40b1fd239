package io.quorumfence.agent.vm.core;

import static io.quorumfence.agent.vm.core.CoreHost.BOOT;
import static io.quorumfence.agent.vm.core.CoreHost.H1;
import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.run.Handovers;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.Handover.Outcome;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor.Active;
import io.quorumfence.agent.vm.host.port.Hypervisor.End;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry.State;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the catalog says after a migration from h1 to h2, and what h2 does with a copy that has arrived paused. */
class HandoverTest {
    private static final RecoveryCalls.Migrate ORDER =
            new RecoveryCalls.Migrate(VM, H2, RecoveryCalls.Transport.SSH, "", false, null);

    private final CoreHost source = CoreHost.runningTheVm();
    private final CoreHost destination = new CoreHost(H2);
    private final Handovers handovers = source.core.jobs.handovers;
    private final Handover handover = new Handover(
            ORDER,
            "v1",
            new Handover.Mark(1, source.entry().at(), source.entry().run()),
            true,
            Outcome.OPEN);

    @BeforeEach
    void arrives() {
        source.joined.put(H2, new HostEntry(H2, new Incarnation(1, BOOT), false));
        destination.follow(source);
        destination.active = new Active(5, false, true, Optional.of(handover.mark()));
    }

    @Test
    void theDestinationWaitsForTheSourcesWord() {
        assertThat(destination.scanAfter(60 * CoreHost.MINUTE_NS)).isEmpty();
        handovers.put(handover.with(Outcome.LEFT));
        source.end(End.MIGRATED, false, false);
        destination.follow(source);
        assertThat(destination.scan()).containsExactly(new HostAction.Release(VM, handover.mark()));
    }

    @Test
    void aSourceThatCrashesAfterFinishStillHandsItsGuestOver() {
        handovers.put(handover);
        source.crash();
        assertThat(source.entry().state()).isEqualTo(State.RUNNING);
        handovers.put(handover.with(Outcome.LEFT));
        source.scan();
        assertThat(source.entry().at().host()).isEqualTo(H2);
    }

    @Test
    void theEndOfAResumedSourceDiscardsTheCopy() {
        handovers.put(handover.with(Outcome.STAYED));
        source.crash();
        destination.follow(source);
        assertThat(destination.scan()).containsExactly(new HostAction.Discard(VM, handover.mark()));
    }

    @Test
    void aWordThatComesAfterTheDiscardDoesNotMakeThatAStop() {
        destination.joined.put(H1, new HostEntry(H1, new Incarnation(2, new UUID(0, 2)), false));
        assertThat(destination.scan()).containsExactly(new HostAction.Discard(VM, handover.mark()));
        handovers.put(handover.with(Outcome.LEFT));
        source.end(End.MIGRATED, false, false);
        destination.follow(source);
        destination.end(End.DESTROYED, false, false);
        assertThat(destination.entry().state()).isEqualTo(State.LOST);
    }

    @Test
    void aLaterMigrationIsNeverHandedOverToAStaleCopy() {
        source.recordsOwner(H2);
        handovers.put(handover.with(Outcome.STAYED));
        source.end(End.MIGRATED, false, false);
        assertThat(source.entry().at().host()).isEqualTo(H1);
    }

    @Test
    void anOwnersMigrationGoesOnWhereTheRecordSays() {
        source.recordsOwner(H2);
        source.end(End.MIGRATED, false, false);
        assertThat(source.entry().state()).isEqualTo(State.RUNNING);
        assertThat(source.entry().at().host()).isEqualTo(H2);
    }

    @Test
    void aSavedVmIsNotHandedOver() {
        source.recordsOwner(H2);
        source.end(End.SAVED, false, false);
        assertThat(source.entry().state()).isEqualTo(State.STOPPED);
    }

    @Test
    void aMigrationToAnUnknownHostIsNoStopAlthoughItUndefinesTheVm() {
        source.definition = new Definition("<domain/>", "<domain/>", false);
        source.scan();
        source.definition = new Definition("<domain/>", "", false);
        source.end(End.MIGRATED, false, false);
        assertThat(source.entry().state()).isEqualTo(State.VANISHED);
    }

    @Test
    void noOtherMigrationBeginsUntilTheGuestRunsAgain() {
        for (Outcome outcome : Outcome.values()) {
            if (outcome != Outcome.LEFT) {
                handovers.put(handover.with(outcome));
                assertThat(source.operations.migrate(ORDER)).as("%s", outcome).isEqualTo(outcome == Outcome.STAYED);
            }
        }
    }
}
