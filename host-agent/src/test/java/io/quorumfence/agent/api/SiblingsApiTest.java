package io.quorumfence.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The hosts that a caller has vetted, as the gate hands them on. */
class SiblingsApiTest {
    private static final String PATH = "/v1/hosts/h1/siblings";
    private static final JsonObject LIST = new JsonObject()
            .put("host", "h1")
            .put("siblings", new JsonArray().add("h3").add("h2"));

    @RegisterExtension
    final ApiBench bench = new ApiBench();

    @Test
    void theListReachesTheCoreInItsOrder() throws Exception {
        bench.onRequest(
                asked -> bench.replies().deliver(new ReplyCommand.ReplySiblings(asked.reply(), new HostId("h1"))));

        ApiBench.Reply reply = bench.post("coordinator", PATH, LIST);

        assertThat(bench.seen())
                .isEqualTo(new RequestObservation.SiblingsNamed(
                        new ReplyId(1), new HostId("h1"), List.of(new HostId("h3"), new HostId("h2"))));
        assertThat(reply.status()).isEqualTo(200);
    }

    @Test
    void badInputIsOneLine() throws Exception {
        assertThat(problem(LIST.copy().put("siblings", new JsonArray())))
                .contains("'siblings' must be a list of 1 to 64");
        assertThat(problem(LIST.copy().put("siblings", new JsonArray().add(7))))
                .contains("'siblings' must be a host id");
        assertThat(problem(LIST.copy().put("host", "h2"))).contains("must repeat the host of the path, h1");
    }

    private String problem(JsonObject list) throws Exception {
        return bench.post("coordinator", PATH, list).problem();
    }
}
