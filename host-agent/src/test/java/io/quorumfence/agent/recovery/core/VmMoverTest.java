package io.quorumfence.agent.recovery.core;

import static io.quorumfence.agent.recovery.core.CoreHost.BOOT;
import static io.quorumfence.agent.recovery.core.CoreHost.H1;
import static io.quorumfence.agent.recovery.core.CoreHost.H2;
import static io.quorumfence.agent.recovery.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Definition.Extras;
import io.quorumfence.agent.recovery.host.Handover;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A migration from h1 to h2, with the autostart and snapshots that libvirt does not carry over. */
class VmMoverTest {
    private static final Extras EXTRAS =
            new Extras(true, List.of(), List.of(new Definition.Snapshot("s1", "<snapshot/>", true)), List.of(), false);
    private static final RecoveryCalls.Migrate ORDER =
            new RecoveryCalls.Migrate(VM, H2, RecoveryCalls.Transport.SSH, "", false, null);
    private static final HostAction RESTORE = new HostAction.Restore(VM, EXTRAS.sent());

    private final CoreHost source = CoreHost.runningTheVm();
    private final CoreHost destination = new CoreHost(H2);
    private final VmMover mover = source.core.mover();

    private void send() {
        source.definition = source.definition.with(EXTRAS);
        source.scan();
        assertThat(mover.order(ORDER).accepted()).isTrue();
        mover.send(ORDER);
    }

    private static Extras published(CoreHost host) {
        return Objects.requireNonNull(host.core.catalog().find(VM).orElseThrow().definition())
                .extrasOrNone();
    }

    @Test
    void waitsUntilTheDestinationHasConfirmedTheExtras() {
        send();
        source.follow(destination);
        assertThat(mover.isReceived(ORDER)).isFalse();
        destination.follow(source);
        source.follow(destination);
        assertThat(mover.isReceived(ORDER)).isTrue();
    }

    @Test
    void waitsForNothingWithoutExtras() {
        mover.order(ORDER);
        mover.send(ORDER);
        assertThat(mover.isReceived(ORDER)).isTrue();
    }

    @Test
    void refusesALateOrderThatWouldRepeatAnAbortedMigration() {
        mover.order(ORDER);
        mover.aborted(ORDER, VmFailure.Abort.OPERATOR, "by hand", source.nowNs);
        assertThat(mover.order(ORDER).accepted()).isFalse();

        source.core.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(VM)), source.cell());
        assertThat(mover.order(ORDER).accepted()).isTrue();
    }

    @Test
    void takesAnOrderForAnotherDestinationAfterAnAbort() {
        mover.order(ORDER);
        mover.aborted(ORDER, VmFailure.Abort.AGENT, VmFailure.Abort.unready(H2), source.nowNs);
        var elsewhere = new RecoveryCalls.Migrate(VM, new HostId("h3"), RecoveryCalls.Transport.SSH, "", false, null);
        assertThat(mover.order(elsewhere).accepted()).isTrue();
    }

    @Test
    void takesOneOrderForAVmThatRunsHere() {
        send();
        assertThat(mover.order(ORDER).accepted()).isFalse();
        assertThat(mover.underWay()).containsExactly(ORDER);
        destination.follow(source);
        assertThat(destination.core.mover().order(ORDER).accepted()).isFalse();
    }

    @Test
    void theDestinationAppliesTheExtrasOnceEvenIfTheSourceReportsItsEndFirst() {
        send();
        destination.follow(source);
        source.end(Hypervisor.End.MIGRATED, false, false);
        destination.follow(source);
        destination.active = new Hypervisor.Active(5, true);

        assertThat(destination.scan()).containsExactly(RESTORE);
        assertThat(destination.scan()).isEmpty();
        assertThat(published(destination)).isEqualTo(EXTRAS.sent());

        destination.definition = destination.definition.with(EXTRAS);
        destination.core.restored(VM, destination.nowNs);
        assertThat(destination.scan()).isEmpty();
        assertThat(published(destination)).isEqualTo(EXTRAS);
    }

    @Test
    void theSourceAppliesTheExtrasAgainAfterAFailure() {
        send();
        assertThat(source.scan()).isEmpty();
        mover.ended(ORDER, Optional.of("no route"), source.nowNs);
        assertThat(source.scan()).containsExactly(RESTORE);
        assertThat(source.entry().failures())
                .containsExactly(new VmFailure(H2, VmFailure.Kind.MIGRATION, 1, "no route"));
        assertThat(mover.underWay()).isEmpty();
        assertThat(mover.order(ORDER).accepted()).as("a retry during that").isFalse();
    }

    @Test
    void abortsAnArrivalOnlyWhenTheSourcesBootIsOver() {
        destination.follow(source);
        destination.active = new Hypervisor.Active(5, false);
        destination.joined.put(H1, joinedIn(BOOT));
        assertThat(destination.scan()).isEmpty();
        destination.joined.put(H1, joinedIn(new UUID(0, 2)));
        assertThat(destination.scan()).containsExactly(new HostAction.AbortArrival(VM, 5));
    }

    private static HostEntry joinedIn(UUID boot) {
        return new HostEntry(H1, new Incarnation(1, boot), false);
    }

    @Test
    void doesNotListAVmAsShutOffWhileLibvirtStillUndefinesIt() {
        source.core
                .catalog()
                .merge(new Bundle(
                        List.of(), List.of(), List.of(new Catalog.Drain(CoreHost.H1, 1, true, "", "")), null));
        source.definition = new Definition("<domain/>", "<domain/>", false);
        send();
        source.end(Hypervisor.End.MIGRATED, false, false);
        assertThat(source.core
                        .survey(
                                RecoveryCore.findings(source.core.surveyed(), part -> Part.Sight.present(List.of())),
                                source.nowNs)
                        .shutOff())
                .isEmpty();
        mover.ended(ORDER, Optional.empty(), source.nowNs);
        source.scan();
        assertThat(source.core
                        .survey(
                                RecoveryCore.findings(source.core.surveyed(), part -> Part.Sight.present(List.of())),
                                source.nowNs)
                        .shutOff())
                .containsExactly("v1");
    }

    @Test
    void aMigratedVmStaysWantedOnItsDestinationAlthoughTheSourceUndefinesIt() {
        source.joined.put(H2, new HostEntry(H2, new Incarnation(1, BOOT), false));
        source.definition = new Definition("<domain/>", "<domain/>", false);
        send();
        mover.note(mover.handover(ORDER, source.nowNs).with(Handover.Outcome.LEFT));
        source.definition = new Definition("<domain/>", "", false);
        source.end(Hypervisor.End.MIGRATED, false, false);

        assertThat(source.entry().state()).isEqualTo(VmEntry.State.RUNNING);
        assertThat(source.entry().at().host()).isEqualTo(H2);
    }

    @Test
    void aShutdownWaitsForAMigrationUnderWayAndThenTakesNoOther() {
        HostShutdown shutdown = source.core.shutdown();
        shutdown.begin(false, source.nowNs);
        assertThat(mover.order(ORDER).accepted()).isTrue();
        shutdown.proceed();
        assertThat(shutdown.waits(source.nowNs)).isTrue();

        mover.ended(ORDER, Optional.of("aborted"), source.nowNs);
        assertThat(shutdown.waits(source.nowNs)).isFalse();
        assertThat(mover.order(ORDER).accepted()).isFalse();
    }
}
