package io.quorumfence.coordinator.gate.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Slow storage and silent agents delay a verdict only as far as they must, and never turn it into a refusal. */
class GateSlowStorageTest {
    private final GateBench bench = new GateBench();

    @Test
    void waitsForAProofAsLongAsTheStorageNeedsAndNoLonger() {
        roundsTake(4_000, 4_000, 2);
        bench.suspectedByAll(9_000).ask().runMs(200_000);
        assertThat(bench.verdict().code()).isEqualTo("awaiting-proof");

        bench.runMs(60_000);
        assertThat(bench.verdict().code()).isEqualTo("no-time-proof");
    }

    @Test
    void aSlowMinorityOfStoragesExtendsNothing() {
        roundsTake(4_000, 2, 2);
        bench.suspectedByAll(9_000).ask().runMs(40_000);
        assertThat(bench.verdict().code()).isEqualTo("no-time-proof");
    }

    @Test
    void oneQuickRoundDoesNotEndTheWait() {
        roundsTake(4_000);
        bench.suspectedByAll(9_000).ask().runMs(60_000);
        roundsTake(2);
        bench.runMs(5_000);
        assertThat(bench.verdict().code()).isEqualTo("awaiting-proof");
    }

    @Test
    void aDeadHostsLastHeartbeatReadLateIsNoSignOfLife() {
        roundsTake(4_000);
        bench.powerLost(0).ask().runMs(5_000);
        bench.h2.sees(bench.h1).aged(0L, 5_000L);
        bench.runMs(500);
        assertThat(bench.verdict().code()).isEqualTo("awaiting-suspicion");
    }

    @Test
    void keepsTryingToWriteThePermit() {
        roundsTake(4_000);
        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
        bench.suspectedByAll(20_000).ask().runMs(30_000);
        bench.agentAnswers(new PermitAnswer.NoAnswer("no answer", true))
                .runMs(1_000)
                .permitDecided("time");
        assertThat(bench.verdict().word()).isEqualTo("ALLOW");
    }

    @Test
    void aNoRecordRefusalNamesTheStoragesAndTheirErrors() {
        bench.recordFrozen.addAll(bench.hosts.keySet());
        bench.h2.storages = List.of(new StatusMessage.Storage("s1", "shut", null, 0L, null, "Input/output error"));
        bench.ask();
        assertThat(bench.verdict().code()).isEqualTo("no-record");
        assertThat(bench.text()).endsWith("on host h2, storage s1 is shut: Input/output error");
        assertThat(bench.verdict().evidence()).hasSize(3);
    }

    @Test
    void doesNotWaitForAnAgentThatWasAlreadySilent() {
        askWhileThePollHangsOf(bench.h3);
        assertThat(bench.verdict().code()).isEqualTo("host-alive");
    }

    @Test
    void waitsForASilentDestinationThatMayJustHaveReturned() {
        bench.heardOnce();
        askWhileThePollHangsOf(bench.h2);
        assertThat(bench.verdict().code()).isEqualTo("awaiting-agents");
    }

    private void askWhileThePollHangsOf(HostDouble host) {
        bench.silent.add(host.id);
        bench.statuses().passMs(500).hosts.remove(host.id);
        bench.ask();
    }

    private void roundsTake(long... ms) {
        List<StatusMessage.Storage> workers = IntStream.range(0, ms.length)
                .mapToObj(i -> new StatusMessage.Storage("s" + i, "busy", 100L, ms[i], null, ""))
                .toList();
        bench.hosts.values().forEach(host -> host.storages = workers);
    }
}
