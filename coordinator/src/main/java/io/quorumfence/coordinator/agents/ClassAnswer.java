package io.quorumfence.coordinator.agents;

import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.InvalidMessage;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpResponse;
import java.util.List;
import java.util.Objects;

/**
 * What became of an operator's wish about the class of a VM.
 *
 * @param status of HTTP; 200 when the record has it
 * @param code stable reason code, empty when it was carried out
 * @param vmClass ignore, leaving or protected; empty when it was not carried out
 * @param awaited hosts that may still leave the VM alone
 */
public record ClassAnswer(int status, String code, String detail, String vmClass, List<String> awaited) {
    public ClassAnswer {
        awaited = List.copyOf(awaited);
    }

    public boolean isDone() {
        return status == 200;
    }

    /** Nothing is known to have been changed. */
    public static ClassAnswer no(int status, String code, String detail) {
        return new ClassAnswer(status, code, detail, "", List.of());
    }

    static ClassAnswer of(AgentAddress agent, HttpResponse<Buffer> response) {
        int status = response.statusCode();
        String who = "host " + agent.host() + ": ";
        if (status == 404) {
            return no(409, ApiRefusal.AGENT_TOO_OLD.code(), who + "HTTP 404; upgrade the agents of all hosts first");
        }
        try {
            if (status == 200) {
                var now = Answers.read(response, AgentResponses.VmClass.class);
                List<HostId> awaited = Objects.requireNonNullElse(now.awaited(), List.of());
                return new ClassAnswer(
                        200,
                        "",
                        "",
                        now.vmClass(),
                        awaited.stream().map(HostId::value).toList());
            }
            var problem = Answers.read(response, AgentResponses.Problem.class);
            return no(status >= 500 ? 503 : 409, problem.code(), who + problem.detail());
        } catch (InvalidMessage e) {
            return no(
                    503, ApiRefusal.AGENT_UNREADABLE.code(), who + "HTTP " + status + ", and no JSON that can be read");
        }
    }
}
