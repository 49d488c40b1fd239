package io.quorumfence.coordinator.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.Size;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The body of {@code POST /v1/start-requests/batch}. Each entry is read separately, so an error names its place. */
record BatchBody(
        @Size(max = Requests.VMS_MAX, of = "start requests") List<Map<String, @Nullable Object>> requests,
        @JsonProperty("wait") @Nullable String waitFor) {
    List<StartRequestBody> starts(Names names) throws Refused {
        Map<String, StartRequestBody> byId = new LinkedHashMap<>();
        try {
            for (Map<String, @Nullable Object> item : requests) {
                if (item.containsKey("wait")) {
                    throw new Refused("must be an object without a wait of its own");
                }
                var one = StartRequestBody.of(Bodies.bind(Messages.tree(item), Requests.Start.class), names);
                if (byId.putIfAbsent(one.requestId(), one) != null) {
                    throw new Refused("request id " + one.requestId() + " comes twice");
                }
            }
        } catch (Refused e) {
            throw new Refused("requests[" + byId.size() + "]: " + e.getMessage());
        }
        return List.copyOf(byId.values());
    }
}
