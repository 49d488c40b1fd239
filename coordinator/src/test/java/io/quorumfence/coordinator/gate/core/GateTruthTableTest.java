package io.quorumfence.coordinator.gate.core;

import static io.quorumfence.coordinator.gate.core.GateBench.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.AgentReport.Unreadable;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.model.CellId;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One row a situation: what the cell looks like when the request is asked, and why the first answer is no. The VM ran
 * on h1, the request wants it on h2.
 */
class GateTruthTableTest {

    static Stream<Arguments> refusals() {
        return Stream.of(
                        lastHostHasIt(),
                        somewhereElse(),
                        perhapsSomewhereElse(),
                        permitsOfOthers(),
                        destinationUnfit(),
                        nobodyToAsk(),
                        silentWithoutProof())
                .flatMap(rows -> rows);
    }

    /** The last host's own word, and what others see of it. */
    private static Stream<Arguments> lastHostHasIt() {
        return Stream.of(
                row("host-alive", "vm-present: host h1 lists VM", b -> {}),
                row("host-alive", "vm-present", b -> b.record.claim(3, b.h1, 1, "h2", ClaimStage.PROVEN)));
    }

    /** Somewhere else. */
    private static Stream<Arguments> somewhereElse() {
        return Stream.of(
                row(
                        "vm-seen-elsewhere",
                        "on host h3 by h3",
                        b -> b.vmEnded().h3.vms.add(VM)),
                row(
                        "vm-seen-elsewhere",
                        "on host h2 by h2",
                        b -> b.vmEnded().h2.vms.add(VM)),
                row("vm-seen-elsewhere", "on host h3 by h2", b -> {
                    b.vmEnded().silent.add(b.h3.id);
                    b.h2.sees(b.h3).lists(true, VM);
                }),
                row("vm-seen-elsewhere", "on host h3 by h2", b -> {
                    b.powerLost(60_000).silent.add(b.h3.id);
                    b.h2.sees(b.h3).lists(true, VM);
                }),
                row("vm-seen-elsewhere", "on host h3 by h1", b -> {
                    b.vmEnded().silent.add(b.h3.id);
                    b.h1.sees(b.h3).lists(false, VM);
                }),
                row("vm-seen-elsewhere", "on host h3 by h2", b -> {
                    // Proven gone is its first incarnation; a second one beats and lists the VM.
                    b.vmEnded().silent.add(b.h3.id);
                    b.record.claim(3, b.h3, 1, "h2", ClaimStage.PROVEN);
                    b.h2.sees(b.h3).incarnation(2, HostDouble.boot("h3", 2)).lists(true, VM);
                }));
    }

    /** Perhaps somewhere else. */
    private static Stream<Arguments> perhapsSomewhereElse() {
        return Stream.of(
                row("silent-host-may-have-it", "host h3 may have VM", b -> {
                    b.vmEnded().silent.add(b.h3.id);
                    b.h1.sees(b.h3).lists(false);
                    b.h2.sees(b.h3).lists(false);
                }),
                row("silent-host-may-have-it", "h3", b -> {
                    // The list in hand is of an earlier incarnation than the one that joined.
                    b.h3.counter = 2;
                    b.record.joined(b.h3);
                    b.vmEnded().silent.add(b.h3.id);
                    b.h1.sees(b.h3).incarnation(1, b.h3.bootId);
                    b.h2.sees(b.h3).incarnation(1, b.h3.bootId);
                }),
                row("silent-host-may-have-it", "h3", b -> {
                    // The fresher observer has no complete list; the older one's does not help.
                    b.vmEnded().silent.add(b.h3.id);
                    b.h1.sees(b.h3).aged(9_000L, null);
                    b.h2.sees(b.h3).aged(1_000L, null).lists(false);
                }),
                row("silent-host-may-have-it", "no peer has its current VM list", b -> {
                    b.vmEnded().silent.add(b.h3.id);
                    b.h1.views.remove(b.h3.id);
                    b.h2.views.remove(b.h3.id);
                }),
                row("silent-host-may-have-it", "host h4 may have VM", b -> {
                    // A member of the record that is not configured here.
                    b.vmEnded().record.members.add(new HostId("h4"));
                }),
                row("silent-host-may-have-it", "cannot list", b -> b.vmEnded().h3.vmsComplete = false));
    }

    /** Permits of others. */
    private static Stream<Arguments> permitsOfOthers() {
        return Stream.of(
                row(
                        "permit-exists",
                        "permit 5 for host h3 is granted (request other)",
                        b -> b.vmEnded().record.permit(5, "other", VM, "h1", b.h3, PermitStage.GRANTED)),
                row(
                        "permit-exists",
                        "permit 5 for host h2 is redeemed (request other)",
                        b -> b.vmEnded().record.permit(5, "other", VM, "h1", b.h2, PermitStage.REDEEMED)),
                row(
                        "permit-exists",
                        "not for this request's hosts",
                        b -> b.vmEnded().record.permit(5, GateBench.ID, VM, "h1", b.h3, PermitStage.GRANTED)),
                row(
                        "permit-exists",
                        "not for this request's hosts",
                        b -> b.vmEnded().record.permit(5, GateBench.ID, VM, "h3", b.h2, PermitStage.GRANTED)),
                row(
                        "permit-ended",
                        "permit 5 for host h2 is ended",
                        b -> b.vmEnded().record.permit(5, GateBench.ID, VM, "h1", b.h2, PermitStage.ENDED)));
    }

    /** The destination. */
    private static Stream<Arguments> destinationUnfit() {
        return Stream.of(
                row(
                        "destination-unfit",
                        "does not answer",
                        b -> b.vmEnded().silent.add(b.h2.id)),
                row("destination-unfit", "has not joined yet", b -> b.vmEnded().h2.phase = AgentPhase.JOINING),
                row("destination-unfit", "lost its lease", b -> b.vmEnded().h2.phase = AgentPhase.LATCHED),
                row("destination-unfit", "lease", b -> b.vmEnded().h2.leaseLive = false),
                row("destination-unfit", "fencing itself", b -> b.vmEnded().h2.latched = true),
                row("destination-unfit", "2 has not joined: the cell record shows incarnation 1", b -> {
                    b.h2.counter = 2;
                    b.vmEnded();
                }),
                row(
                        "destination-unfit",
                        "incarnation 1, which has ended",
                        b -> b.vmEnded().record.gone(b.h2)),
                row(
                        "destination-unfit",
                        "claim 4 on it is claimed",
                        b -> b.vmEnded().record.claim(4, b.h2, 1, "h3", ClaimStage.CLAIMED)),
                row(
                        "destination-unfit",
                        "claim 4 on it is proven",
                        b -> b.vmEnded().record.claim(4, b.h2, 1, "h3", ClaimStage.PROVEN)),
                row("boot-barrier", "claim 4 on incarnation 1 of host h2 is still open", b -> {
                    b.h2.counter = 2;
                    b.vmEnded().record.joined(b.h2).claim(4, b.h2, 1, "h3", ClaimStage.POWER_INTENT);
                }));
    }

    /** Nobody to ask, or nothing to read. */
    private static Stream<Arguments> nobodyToAsk() {
        return Stream.of(
                row("no-agents", "no agent of cell lab1 answers", b -> b.silent.addAll(b.hosts.keySet())),
                row(
                        "no-record",
                        "none of them has read",
                        b -> b.vmEnded().recordFrozen.addAll(b.hosts.keySet())),
                row(
                        "agent-too-old",
                        "host h3 sends an answer that cannot be read: HTTP 404",
                        b -> b.vmEnded().unreadable.put(b.h3.id, new Unreadable("HTTP 404 on /v1/status", true, 0, 0))),
                row(
                        "ambiguous",
                        "host h1 sends an answer that cannot be read: status version 2",
                        b -> b.unreadable.put(b.h1.id, new Unreadable("status version 2", false, 0, 0))));
    }

    /** Silent, and nothing can prove it. */
    private static Stream<Arguments> silentWithoutProof() {
        return Stream.of(
                row("no-time-proof", "it cannot fence itself: no watchdog", b -> {
                    b.suspectedByAll(9_000);
                    b.h2.sees(b.h1).aged(9_000L, 9_000L).suspected().time(false, "no watchdog", null);
                    b.h3.sees(b.h1).aged(9_000L, 9_000L).suspected().time(false, "no watchdog", null);
                }),
                row("no-time-proof", "no agent has seen a heartbeat of host h1", b -> {
                    b.suspectedByAll(9_000).record.claim(3, b.h1, 1, "h2", ClaimStage.CLAIMED);
                    b.h2.views.remove(b.h1.id);
                    b.h3.views.remove(b.h1.id);
                }),
                row("still-alive", "found a VM still running on host h1", b -> {
                    b.suspectedByAll(9_000);
                    b.h2.sees(b.h1)
                            .aged(9_000L, 9_000L)
                            .suspected()
                            .time(false, "no watchdog", null)
                            .sshSays("STILL_ALIVE");
                    b.h3.sees(b.h1).aged(9_000L, 9_000L).suspected().time(false, "no watchdog", null);
                }),
                row("no-time-proof", "no watchdog; SSH fencing ended with UNREACHABLE", b -> {
                    onlySsh(b, true);
                    b.h2.sees(b.h1)
                            .aged(9_000L, 9_000L)
                            .suspected()
                            .time(false, "no watchdog", null)
                            .ssh(true)
                            .sshSays("UNREACHABLE");
                }),
                row("storm-guard", "storm guard holds back", b -> {
                    b.suspectedByAll(9_000);
                    b.h2.sees(b.h1)
                            .aged(9_000L, 9_000L)
                            .suspected()
                            .lastRefusal("storm-guard: 1 claims within the window, limit 1");
                }));
    }

    private static Arguments row(String code, String text, Consumer<GateBench> situation) {
        return Arguments.of(code, text, situation);
    }

    @Test
    void everyRefusalSaysWhatWouldChangeIt() {
        assertThat(Reason.values()).allSatisfy(reason -> {
            assertThat(reason.wouldChange()).isNotBlank();
            assertThat(Reason.ofCode(reason.code(), Reason.AMBIGUOUS)).isEqualTo(reason);
        });
    }

    @Test
    void aStrangerIsNamed() {
        GateBench bench = new GateBench().vmEnded();
        for (StartQuestion question : List.of(
                new StartQuestion(VM, new HostId("h9"), bench.h2.id, List.of(), null),
                new StartQuestion(VM, bench.h1.id, new HostId("h9"), List.of(), null),
                new StartQuestion(VM, bench.h1.id, bench.h2.id, List.of(new HostId("h9")), null))) {
            GateBench fresh = new GateBench().vmEnded().ask(GateBench.ID, question);
            assertThat(fresh.verdict().code()).isEqualTo("unknown-host");
            assertThat(fresh.text()).contains("h9");
        }
    }

    @Test
    void anUnknownCellIsNamed() {
        GateBench bench = new GateBench().vmEnded();
        bench.ask(GateBench.ID, new StartQuestion(VM, bench.h1.id, bench.h2.id, List.of(), new CellId("attic")));
        assertThat(bench.verdict().code()).isEqualTo("cell-unknown");
        assertThat(bench.text()).contains("attic");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("refusals")
    void refuses(String code, String text, Consumer<GateBench> situation) {
        GateBench bench = new GateBench().heardOnce();
        situation.accept(bench);
        bench.ask();
        assertThat(bench.verdict().word() + " " + bench.verdict().code()).isEqualTo("REFUSE " + code);
        assertThat(bench.text()).contains(text);
        assertThat(bench.said(GateCommand.AskPermit.class)).isEmpty();
        assertThat(bench.said(GateCommand.AskHost.class)).isEmpty();
    }

    /** Time proves nothing, and ssh is there or not. */
    static void onlySsh(GateBench b, boolean possible) {
        b.suspectedByAll(9_000);
        b.h2.sees(b.h1)
                .aged(9_000L, 9_000L)
                .suspected()
                .time(false, "no watchdog", null)
                .ssh(possible);
        b.h3.sees(b.h1)
                .aged(9_000L, 9_000L)
                .suspected()
                .time(false, "no watchdog", null)
                .ssh(false);
    }
}
