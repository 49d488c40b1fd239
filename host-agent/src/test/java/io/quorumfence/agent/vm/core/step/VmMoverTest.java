package io.quorumfence.agent.vm.core.step;

import static io.quorumfence.agent.vm.core.CoreHost.BOOT;
import static io.quorumfence.agent.vm.core.CoreHost.H1;
import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.CoreHost;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.shutdown.HostShutdown;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Definition.Extras;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.GuestStates;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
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
    private final Operations operations = source.operations;

    private boolean hasBegun() {
        operations.tick();
        return !operations.issued(HostCommand.MigrateVm.class).isEmpty();
    }

    private void confirm() {
        destination.follow(source);
        source.follow(destination);
        assertThat(hasBegun()).isTrue();
    }

    private void fail(Call.Failure.Kind kind, String why) {
        operations.endMigration(Optional.of(new Call.Failure(kind, why)));
    }

    private void send() {
        source.definition = source.definition.with(EXTRAS);
        source.scan();
        assertThat(source.migrate(ORDER)).isTrue();
    }

    private static Extras published(CoreHost host) {
        return Objects.requireNonNull(host.core.catalog.find(VM).orElseThrow().definition())
                .extrasOrNone();
    }

    @Test
    void waitsUntilTheDestinationHasConfirmedTheExtras() {
        send();
        source.follow(destination);
        assertThat(hasBegun()).isFalse();
        destination.follow(source);
        source.follow(destination);
        assertThat(hasBegun()).isTrue();
    }

    @Test
    void waitsForNothingWithoutExtras() {
        source.migrate(ORDER);
        assertThat(hasBegun()).isTrue();
    }

    @Test
    void refusesALateOrderThatWouldRepeatAnAbortedMigration() {
        source.migrate(ORDER);
        fail(Call.Failure.Kind.ABORTED, "by hand");
        assertThat(source.migrate(ORDER)).isFalse();

        source.core.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(VM)), source.cell());
        assertThat(source.migrate(ORDER)).isTrue();
    }

    @Test
    void takesAnOrderForAnotherDestinationAfterAnAbort() {
        source.migrate(ORDER);
        fail(Call.Failure.Kind.ABORTED, "by hand");
        var elsewhere = new RecoveryCalls.Migrate(VM, new HostId("h3"), RecoveryCalls.Transport.SSH, "", false, null);
        assertThat(source.migrate(elsewhere)).isTrue();
    }

    @Test
    void takesOneOrderForAVmThatRunsHere() {
        send();
        assertThat(source.migrate(ORDER)).isFalse();
        assertThat(source.core.jobs.migrating.values()).containsExactly(ORDER);
        destination.follow(source);
        assertThat(destination.migrate(ORDER)).isFalse();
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
        destination.core.tracker.restored(VM, destination.nowNs);
        assertThat(destination.scan()).isEmpty();
        assertThat(published(destination)).isEqualTo(EXTRAS);
    }

    @Test
    void theSourceAppliesTheExtrasAgainAfterAFailure() {
        send();
        assertThat(source.scan()).isEmpty();
        confirm();
        fail(Call.Failure.Kind.ERROR, "no route");
        assertThat(source.scan()).containsExactly(RESTORE);
        assertThat(source.entry().failures())
                .containsExactly(new VmFailure(H2, VmFailure.Kind.MIGRATION, 1, "no route"));
        assertThat(source.core.jobs.migrating.values()).isEmpty();
        assertThat(source.migrate(ORDER)).as("a retry during that").isFalse();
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
        source.core.catalog.merge(
                new Bundle(List.of(), List.of(), List.of(new Catalog.Drain(CoreHost.H1, 1, true, "", "")), null));
        source.definition = new Definition("<domain/>", "<domain/>", false);
        send();
        confirm();
        source.end(Hypervisor.End.MIGRATED, false, false);
        assertThat(source.core.shutOff()).isEmpty();
        operations.endMigration(Optional.empty());
        source.scan();
        assertThat(source.core.shutOff()).containsExactly("v1");
    }

    @Test
    void aMigratedVmStaysWantedOnItsDestinationAlthoughTheSourceUndefinesIt() {
        source.joined.put(H2, new HostEntry(H2, new Incarnation(1, BOOT), false));
        source.definition = new Definition("<domain/>", "<domain/>", false);
        send();
        confirm();
        operations.end(HostCommand.ReadSource.class, Handover.Source.CONFIRMED);
        source.definition = new Definition("<domain/>", "", false);
        source.end(Hypervisor.End.MIGRATED, false, false);

        assertThat(source.entry().state()).isEqualTo(VmEntry.State.RUNNING);
        assertThat(source.entry().at().host()).isEqualTo(H2);
    }

    @Test
    void aShutdownWaitsForAMigrationUnderWayAndThenTakesNoOther() {
        HostShutdown shutdown = source.core.shutdown;
        shutdown.begin(false, source.nowNs);
        assertThat(source.migrate(ORDER)).isTrue();
        shutdown.proceed();
        assertThat(shutdown.waits(source.nowNs)).isTrue();

        fail(Call.Failure.Kind.ERROR, "aborted");
        assertThat(shutdown.waits(source.nowNs)).isFalse();
        assertThat(source.migrate(ORDER)).isFalse();
    }

    @Test
    void anAbortWithoutEffectRaisesAnAlertUntilTheMigrationEnds() {
        Runnable seeQemu = () -> source.core.qemus.observed(
                Map.of(VM, new GuestStates.Qemu("db", 1, source.nowNs, false)), vm -> false, source.nowNs);
        IntConsumer look = any -> {
            source.nowNs += Agenda.SECOND;
            operations.tick();
            operations.end(
                    HostCommand.ReadMigration.class, Hypervisor.MigrationJob.of(Hypervisor.MigrationJob.State.COPYING));
            seeQemu.run();
        };
        source.migrate(ORDER);
        look.accept(0);
        source.isDisabled = true;
        IntStream.rangeClosed(1, 30).forEach(look);
        assertThat(source.core.qemus.alerts()).isEmpty();
        look.accept(31);
        assertThat(source.core.qemus.alerts())
                .singleElement()
                .asString()
                .contains("does not end the aborted migration of VM db");

        fail(Call.Failure.Kind.ERROR, "aborted");
        seeQemu.run();
        assertThat(source.core.qemus.alerts()).isEmpty();
    }
}
