package io.quorumfence.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.peer.PeerJson;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.wire.api.PeerMessages;
import io.vertx.core.json.JsonObject;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DeviceTrustApiTest {
    private static final HostId H3 = new HostId("h3");

    @RegisterExtension
    final ApiBench bench = new ApiBench();

    @Test
    void anOperatorsOrderReachesTheCore() throws Exception {
        bench.onRequest(asked -> bench.replies().deliver(new ReplyCommand.ReplyDeviceTrust(asked.reply(), H3, true)));
        ApiBench.Reply reply =
                bench.post("coordinator", "/v1/hosts/h3/power/trust", JsonObject.of("by", "ann", "why", "firmware"));

        assertThat(bench.seen())
                .isEqualTo(new RequestObservation.DeviceTrustAsked(new ReplyId(1), H3, "ann", "firmware"));
        assertThat(reply.json().getBoolean("wasDistrusted")).isTrue();
    }

    /** An agent of release 0.4 would refuse the whole opinion. */
    @Test
    void onlyAPeerThatAsksForItGetsTheDistrustWithAnOpinion() throws Exception {
        JsonObject question = PeerJson.write(
                new PeerMessages.OpinionRequest(1, H3, new PeerMessages.IncarnationBody(1, new UUID(1, 1))));
        bench.onRequest(
                asked -> bench.replies().deliver(new ReplyCommand.ReplyOpinion(asked.reply(), Opinion.SILENT, true)));

        assertThat(bench.post("h2", PeerJson.OPINION_PATH, question).json().fieldNames())
                .containsExactlyInAnyOrder("v", "suspect", "life", "opinion");
        assertThat(bench.post("h2", PeerJson.OPINION_PATH + "?device", question)
                        .json()
                        .getBoolean("distrustsDevice"))
                .isTrue();
    }
}
