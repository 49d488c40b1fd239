package io.quorumfence.agent.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.wire.api.StatusMessage.Alert;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AlertLedgerTest {
    private final List<String> told = new ArrayList<>();
    private List<Alert> standing = List.of();
    private long nowNs;
    private final AlertLedger ledger = new AlertLedger(
            () -> standing, alert -> told.add((alert.raised() ? "+" : "-") + alert.text()), () -> nowNs);

    private static Alert on(String host, String text) {
        return Alert.of("recovery-held", text, AlertSubject.of(new HostId(host)));
    }

    private void report(Alert... alerts) {
        standing = List.of(alerts);
        ledger.update();
        nowNs += AlertLedger.SETTLE_NS;
    }

    @Test
    void aNewTextIsRaisedAgainAndNothingIsCleared() {
        report(on("h1", "db"));
        for (int i = 0; i < 3; i++) {
            report(on("h1", "db, web"));
        }
        assertThat(ledger.withAges(standing)).extracting(Alert::sinceMs).containsExactly(12_000L);
        report();
        assertThat(told).containsExactly("+db", "+db, web", "-db, web");
    }

    @Test
    void aCountdownIsReportedOnce() {
        List.of("3 s", "2 s", "1 s").forEach(text -> report(on("h1", text)));
        report();
        assertThat(told).containsExactly("+3 s", "-3 s");
    }

    @Test
    void aSubjectIsClearedWithItsLastCauseAndBeforeAnotherIsRaised() {
        report(on("h1", "vda"), on("h1", "vdb"));
        report(on("h1", "vdb"));
        report(on("h2", "vdc"));
        assertThat(told).containsExactly("+vda. vdb", "-vda. vdb", "+vdc");
    }

    @Test
    void theAlertsOfNinetyVmsFitIntoAReceiversQueue() {
        Alert[] all = IntStream.range(0, 90)
                .mapToObj(vm -> Alert.of(
                        "vm-disk-hangs",
                        "vm" + vm,
                        AlertSubject.of(new HostId("h1"), List.of(new VmId(new UUID(0, vm))))))
                .toArray(Alert[]::new);
        for (int count = 1; count <= all.length; count++) {
            report(Arrays.copyOf(all, count));
        }
        assertThat(told).hasSize(5).startsWith("+vm0", "+vm1", "+vm2", "+vm3");
        assertThat(ledger.withAges(standing)).allMatch(alert -> !Long.valueOf(0).equals(alert.sinceMs()));

        for (int over = 1; over <= all.length; over++) {
            report(Arrays.copyOfRange(all, over, all.length));
        }
        assertThat(told.subList(5, told.size())).hasSize(5).allMatch(text -> text.startsWith("-"));
    }

    @Test
    void aWakeUpLeavesTheWorkToTheLedgersThread() throws Exception {
        CompletableFuture<String> thread = new CompletableFuture<>();
        AlertLedger running = new AlertLedger(
                () -> List.of(on("h1", "db")),
                alert -> {
                    thread.complete(Thread.currentThread().getName());
                    Thread.currentThread().interrupt();
                },
                System::nanoTime);
        running.wake();
        running.start();
        assertThat(thread.get(30, TimeUnit.SECONDS)).isEqualTo("alerts");
    }
}
