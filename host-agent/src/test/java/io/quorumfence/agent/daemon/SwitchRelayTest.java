package io.quorumfence.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SwitchRelayTest {
    private static final CellSwitch OFF = new CellSwitch(5, true, "ann");
    private static final CellSwitch ON = new CellSwitch(6, false, "bob");

    private final List<CellSwitch> sent = new ArrayList<>();
    private CellSwitch own = CellSwitch.NONE;
    private Future<byte[]> answer = Future.failedFuture("no route");
    private final SwitchRelay relay = new SwitchRelay(
            Set.of(new HostId("h2")),
            (peer, order) -> {
                sent.add(order);
                return answer;
            },
            () -> new CellSwitch.Answer(own, ""),
            order -> own = order);

    private void peerHas(CellSwitch order) {
        answer = Future.succeededFuture(Json.encodeToBuffer(Messages.toMap(new CellSwitch.Answer(order, "")))
                .getBytes());
    }

    private void tick(int... seconds) {
        for (int second : seconds) {
            relay.tick(TimeUnit.SECONDS.toNanos(second));
        }
    }

    @Test
    void aCellThatWasNeverDisabledMakesNoCalls() {
        tick(0, 100);
        assertThat(sent).isEmpty();
    }

    @Test
    void anOrderIsRepeatedUntilThePeerHasItAndThenOnlySeldom() {
        own = OFF;
        tick(0, 2);
        peerHas(OFF);
        tick(4, 6, 30);
        assertThat(sent).hasSize(3);
        tick(36);
        assertThat(sent).hasSize(4);
    }

    @Test
    void aHostThatMissedTheNewerOrderTakesItFromTheAnswer() {
        own = OFF;
        peerHas(ON);
        tick(0, 2, 100);
        assertThat(own).isEqualTo(ON);
        assertThat(sent).containsExactly(OFF);
    }

    @Test
    void ofTwoOrdersWithOneRevisionTheOneThatDisablesWins() {
        CellSwitch rival = new CellSwitch(OFF.revision(), false, "bob");
        assertThat(OFF.replaces(rival)).isTrue();
        assertThat(rival.replaces(OFF)).isFalse();
    }
}
