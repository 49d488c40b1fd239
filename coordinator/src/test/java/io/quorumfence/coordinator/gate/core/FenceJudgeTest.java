package io.quorumfence.coordinator.gate.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A proven claim answers a fence request only while it is current and covers every VM that was asked about. */
class FenceJudgeTest {
    private final GateBench bench = new GateBench().suspectedByAll(20_000);

    @BeforeEach
    void prove() {
        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
        assertThat(ask(null).code()).isEqualTo("time");
    }

    @Test
    void aLaterIncarnationEndsTheAllowBeforeTheRecordShowsIt() {
        FenceRequest allowed = ask(null);
        bench.h2.sees(bench.h1).incarnation(2, HostDouble.boot("h1", 2));
        assertThat(ask(null).code()).isEqualTo("host-alive");
        assertThat(allowed.stillHolds(bench.state, bench.nowNs)).isFalse();
    }

    @Test
    void agentsWithoutStorageCannotVouchForTheProof() {
        bench.hosts
                .values()
                .forEach(host ->
                        host.storages = List.of(new StatusMessage.Storage("s1", "failed", 9_000L, 1L, null, "EIO")));
        assertThat(ask(null).code()).isEqualTo("no-record");
    }

    @Test
    void anIgnoredVmOnTheHostRefusesTheHostButNotItsOtherVms() {
        bench.record.exempt.add(new RecordMessage.Exempt(GateBench.VM, "ignore", 1L, "admin", "test", List.of()));
        assertThat(ask(null).code()).isEqualTo("vm-not-protected");
        assertThat(ask(GateBench.VM).code()).isEqualTo("vm-not-protected");
        assertThat(ask(new VmId(new UUID(1, 2))).code()).isEqualTo("time");
    }

    @Test
    void aVmThatRunsElsewhereIsRefusedWhileItsEarlierAllowRepeats() {
        FenceRequest allowed = ask(GateBench.VM);
        bench.h3.vms.add(GateBench.VM);
        assertThat(ask(GateBench.VM).code()).isEqualTo("vm-seen-elsewhere");
        assertThat(allowed.stillHolds(bench.state, bench.nowNs)).isTrue();
    }

    private FenceRequest ask(@Nullable VmId vm) {
        FenceRequest request =
                FenceRequest.open("f", new FenceQuestion(bench.h1.id, vm, null), 1, bench.state, bench.nowNs);
        bench.passMs(1).statuses();
        return request.judged(bench.state, bench.nowNs);
    }
}
