package io.quorumfence.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HoldApiTest {
    @RegisterExtension
    final ApiBench bench = new ApiBench();

    private ApiBench.Reply post(long forMs) throws Exception {
        return bench.post("coordinator", "/v1/hold", JsonObject.of("forMs", forMs, "by", "ann"));
    }

    @Test
    void onlyAHoldOfUpToFourHoursReachesTheCore() throws Exception {
        bench.onRequest(asked -> bench.replies().deliver(new ReplyCommand.ReplyHold(asked.reply())));

        assertThat(post(14_400_000).status()).isEqualTo(200);
        assertThat(bench.seen()).isEqualTo(new RequestObservation.HoldAsked(new ReplyId(1), 14_400_000, "ann"));
        assertThat(post(0).status()).isEqualTo(200);
        assertThat(post(14_400_001).problem()).contains("forMs");
        assertThat(post(-1).problem()).contains("forMs");
    }
}
