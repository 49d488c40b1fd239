package io.quorumfence.agent.vm.core.step;

import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.CoreHost;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.step.Guests.Ask;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Panics;
import io.quorumfence.model.recovery.GuestStates.Reply;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GuestsTest {
    private static final VmPolicy WATCHED = VmPolicy.ofGuest(null, null, null, "30s");

    private final CoreHost host = CoreHost.runningTheVm();
    private final Operations operations = host.operations;
    private Map<VmId, String> panicked = Map.of();
    private boolean hasDiskTrouble;

    @BeforeEach
    void watchGuests() {
        operations.step(operations.guests::watch);
    }

    private List<Ask> look() {
        host.nowNs += TimeUnit.SECONDS.toNanos(1);
        operations.tick();
        Panics panics = new Panics(panicked, Map.of());
        operations.end(HostCommand.ReadGuests.class, new HostCommand.GuestsSeen(panics, vm -> false, hasDiskTrouble));
        return operations.issued(HostCommand.AskGuest.class).stream()
                .map(HostCommand.AskGuest::ask)
                .toList();
    }

    private void confirmReset(Reply reply) {
        operations.end(HostCommand.AskGuest.class, Answer.of(reply));
        assertThat(operations.issued(HostCommand.ResetGuest.class))
                .extracting(HostCommand.ResetGuest::hasPanicked)
                .containsExactly(reply == Reply.PANICKED);
        operations.end(HostCommand.ResetGuest.class, HostCommand.Done.DONE);
    }

    private void answer(Reply reply, int seconds) {
        for (int i = 0; i < seconds; i++) {
            look().forEach(ask -> operations.end(HostCommand.AskGuest.class, Answer.of(reply)));
        }
    }

    private void watch() {
        host.core.edit(
                new RecoveryCalls.Edit(List.of(new Catalog.Policy(VM, 1, WATCHED)), List.of(), List.of()), host.cell());
    }

    private void hang() {
        watch();
        answer(Reply.ANSWERS, 1);
        answer(Reply.SILENT, 45);
    }

    private boolean order() {
        RecoveryCalls.Run run = new RecoveryCalls.Run(VM, host.entry().run());
        return operations.ask(() -> operations.guests.orderReset(run)).accepted();
    }

    private boolean migrate() {
        return operations.migrate(
                new RecoveryCalls.Migrate(VM, CoreHost.H2, RecoveryCalls.Transport.SSH, "", false, null));
    }

    @Test
    void noGuestIsAskedUnlessAPolicyNeedsIt() {
        assertThat(look()).isEmpty();
    }

    @Test
    void twoCoordinatorsCauseOneReset() {
        hang();
        assertThat(order()).isTrue();
        assertThat(order()).isFalse();
        assertThat(migrate()).isFalse();
        confirmReset(Reply.SILENT);

        assertThat(order()).isFalse();
        assertThat(host.entry().crashes()).isEqualTo(1);
    }

    @Test
    void aMigratingGuestIsNotReset() {
        hang();
        migrate();

        assertThat(order()).isFalse();
    }

    @Test
    void silenceCountsAnewAfterDiskTroubleOrAPause() {
        hang();
        hasDiskTrouble = true;
        look();
        hasDiskTrouble = false;
        answer(Reply.SILENT, 29);
        assertThat(order()).isFalse();
        answer(Reply.BUSY, 1);
        answer(Reply.SILENT, 29);
        assertThat(order()).isFalse();
        answer(Reply.SILENT, 12);
        assertThat(order()).isTrue();
    }

    @Test
    void aGuestThatStaysPanickedKeepsItsCountOfCrashes() {
        panicked = Map.of(VM, "v1");
        for (int i = 0; i < 3; i++) {
            answer(Reply.PANICKED, 5);
            assertThat(order()).isTrue();
            confirmReset(Reply.PANICKED);
        }
        answer(Reply.PANICKED, 700);
        host.scan();

        assertThat(order()).isFalse();
    }

    @Test
    void aGuestAgentThatWasNeverInstalledIsReported() {
        watch();
        answer(Reply.ABSENT, 310);

        assertThat(order()).isFalse();
        assertThat(operations.guests.alerts(host.nowNs))
                .singleElement()
                .asString()
                .contains("guest-agent-missing");
    }

    @Test
    void silentGuestsLeaveTurnsForTheOthers() {
        VmProfile profile = new VmProfile("v", 1, List.of(), WATCHED, false, "", false, List.of());
        for (int i = 2; i < 22; i++) {
            VmEntry entry = VmEntry.first(
                    new VmId(new UUID(0, i)), new VmEntry.Location(CoreHost.H1, CoreHost.BOOT, i), profile);
            host.core.catalog.merge(Bundle.of(List.of(new Bundle.Vm(entry, host.definition))));
        }
        answer(Reply.SILENT, 9);
        watch();

        assertThat(look()).hasSize(5).extracting(Ask::vm).contains(VM);
    }
}
