package io.quorumfence.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A host joins the cell or leaves it, as the gate asks for it (decision 0120). */
class MemberApiTest {
    private static final String PATH = "/v1/members/h4";
    private static final JsonObject WISH = new JsonObject()
            .put("wish", "remove")
            .put("off", true)
            .put("by", "ops")
            .put("why", "sold");

    @RegisterExtension
    final ApiBench bench = new ApiBench();

    @Test
    void aWishBecomesAnObservationAndItsReplySaysWhereTheHostStands() throws Exception {
        HostId host = new HostId("h4");
        bench.onRequest(
                asked -> bench.replies().deliver(new ReplyCommand.ReplyMember(asked.reply(), host, "leaving", 3)));

        ApiBench.Reply reply = bench.post("coordinator", PATH, WISH);

        assertThat(bench.seen())
                .isEqualTo(new RequestObservation.MemberAsked(
                        new ReplyId(1), "coordinator", host, false, true, "ops", "sold"));
        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.json())
                .isEqualTo(new JsonObject()
                        .put("host", "h4")
                        .put("state", "leaving")
                        .put("hosts", 3));
    }

    @Test
    void badInputIsOneLineAndOthersThanTheGateAreRefused() throws Exception {
        assertThat(problem(WISH.copy().put("wish", "join")))
                .isEqualTo("bad-request: field 'wish' must be add or remove, not 'join'");
        assertThat(problem(WISH.copy().put("wish", "add"))).startsWith("bad-request: field 'off'");
        assertThat(problem(WISH.copy().put("for", "ever"))).startsWith("bad-request: ");
        assertThat(bench.post("coordinator", "/v1/members/a%20b", WISH).problem())
                .startsWith("bad-request: the host");
        assertThat(bench.post("prometheus", PATH, WISH).status()).isEqualTo(403);
    }

    private String problem(JsonObject wish) throws Exception {
        return bench.post("coordinator", PATH, wish).problem();
    }
}
