package io.quorumfence.coordinator.agents;

import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.AgentResponses;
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
        return Answers.carriedOut(
                response,
                AgentResponses.VmClass.class,
                now -> new ClassAnswer(
                        200,
                        "",
                        "",
                        now.vmClass(),
                        Objects.requireNonNullElse(now.awaited(), List.<HostId>of()).stream()
                                .map(HostId::value)
                                .toList()),
                refusal -> no(refusal.status(), refusal.code(), refusal.by(agent)));
    }
}
