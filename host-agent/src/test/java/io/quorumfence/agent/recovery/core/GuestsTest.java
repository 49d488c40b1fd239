package io.quorumfence.agent.recovery.core;

import static io.quorumfence.agent.recovery.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.recovery.core.Guests.Ask;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Panics;
import io.quorumfence.model.recovery.GuestStates.Reply;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GuestsTest {
    private static final VmPolicy WATCHED = VmPolicy.ofGuest(null, null, null, "30s");
    private static final Answer SILENT = Answer.of(Reply.SILENT);

    private final CoreHost host = CoreHost.runningTheVm();
    private final Guests guests = host.core.guests();
    private Map<VmId, String> panicked = Map.of();
    private boolean hasDiskTrouble;

    private List<Ask> look() {
        host.nowNs += TimeUnit.SECONDS.toNanos(1);
        return guests.observed(new Panics(panicked, Map.of()), vm -> false, hasDiskTrouble, host.nowNs);
    }

    private void answer(Reply reply, int seconds) {
        for (int i = 0; i < seconds; i++) {
            look().forEach(ask -> guests.answered(ask, Answer.of(reply), host.nowNs));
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

    private Optional<Ask> order() {
        return guests.order(new RecoveryCalls.Run(VM, host.entry().run()), host.nowNs);
    }

    private RecoveryCalls.Receipt migrate() {
        return host.core
                .mover()
                .order(new RecoveryCalls.Migrate(VM, CoreHost.H2, RecoveryCalls.Transport.SSH, "", false, null));
    }

    @Test
    void noGuestIsAskedUnlessAPolicyNeedsIt() {
        assertThat(look()).isEmpty();
    }

    @Test
    void twoCoordinatorsCauseOneReset() {
        hang();
        Ask ask = order().orElseThrow();
        assertThat(order()).isEmpty();
        assertThat(migrate().accepted()).isFalse();
        assertThat(guests.confirmed(ask, SILENT, host.nowNs)).contains(Vitals.Ailment.HUNG);
        guests.resetEnded(ask);

        assertThat(order()).isEmpty();
        assertThat(host.entry().crashes()).isEqualTo(1);
    }

    @Test
    void aMigratingGuestIsNotReset() {
        hang();
        migrate();

        assertThat(order()).isEmpty();
    }

    @Test
    void silenceCountsAnewAfterDiskTroubleOrAPause() {
        hang();
        hasDiskTrouble = true;
        look();
        hasDiskTrouble = false;
        answer(Reply.SILENT, 29);
        assertThat(order()).isEmpty();
        answer(Reply.BUSY, 1);
        answer(Reply.SILENT, 29);
        assertThat(order()).isEmpty();
        answer(Reply.SILENT, 12);
        assertThat(order()).isPresent();
    }

    @Test
    void aGuestThatStaysPanickedKeepsItsCountOfCrashes() {
        panicked = Map.of(VM, "v1");
        for (int i = 0; i < 3; i++) {
            answer(Reply.PANICKED, 5);
            Ask ask = order().orElseThrow();
            guests.confirmed(ask, Answer.of(Reply.PANICKED), host.nowNs);
            guests.resetEnded(ask);
        }
        answer(Reply.PANICKED, 700);
        host.scan();

        assertThat(order()).isEmpty();
    }

    @Test
    void aGuestAgentThatWasNeverInstalledIsReported() {
        watch();
        answer(Reply.ABSENT, 310);

        assertThat(order()).isEmpty();
        assertThat(host.core.alerts(host.nowNs)).singleElement().asString().contains("guest-agent-missing");
    }

    @Test
    void silentGuestsLeaveTurnsForTheOthers() {
        VmProfile profile = new VmProfile("v", 1, List.of(), WATCHED, false, "", false, List.of());
        for (int i = 2; i < 22; i++) {
            VmEntry entry = VmEntry.first(
                    new VmId(new UUID(0, i)), new VmEntry.Location(CoreHost.H1, CoreHost.BOOT, i), profile);
            host.core.catalog().merge(Bundle.of(List.of(new Bundle.Vm(entry, host.definition))));
        }
        answer(Reply.SILENT, 9);
        watch();

        assertThat(look()).hasSize(5).extracting(Ask::vm).contains(VM);
    }
}
