package io.quorumfence.agent.api;

import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.wire.api.AgentRequests;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One line for each call of the gate, with the coordinator's own prefix: {@code request=ID} finds a decision in the
 * logs of both sides.
 */
final class GateTrace {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");

    private static final Map<AgentEndpoint<?, ?>, String> PERMIT_CALLS =
            Map.of(AgentRequests.GRANT, "grant", AgentRequests.REDEEM, "redeem", AgentRequests.END, "end");

    private GateTrace() {}

    /** @param vm of the path, which counts only for an absence */
    static void log(HostId self, AgentEndpoint<?, ?> call, String vm, JsonObject asked, Answer answer) {
        line(self, call, vm, asked, answer)
                .ifPresent(line -> LOG.atLevel(level(line)).log("{}", line));
    }

    /** Every coordinator asks for each restart, and the agent's sentences already tell the result. */
    static Level level(String line) {
        return line.contains(" request=" + RecoveryCalls.REQUEST_PREFIX) ? Level.DEBUG : Level.INFO;
    }

    static Optional<String> line(HostId self, AgentEndpoint<?, ?> call, String vm, JsonObject asked, Answer answer) {
        if (call.equals(AgentRequests.ABSENCE)) {
            JsonObject said = answer.body();
            String what = "absence " + text(said, "answer", text(said, "code", "-"));
            return Optional.of(of(
                    vm,
                    self.value(),
                    self,
                    what,
                    text(asked, "requestId", "-"),
                    text(said, "reason", text(said, "detail", ""))));
        }
        return Optional.ofNullable(PERMIT_CALLS.get(call)).map(word -> permit(self, word, asked, answer));
    }

    private static String permit(HostId self, String word, JsonObject asked, Answer answer) {
        Object found = answer.body().getValue("permit");
        JsonObject permit = found instanceof JsonObject given ? given : asked;
        String what = found == null
                ? word + " " + text(answer.body(), "code", "-")
                : word + " " + text(permit, "stage", "-") + " permit=" + permit.getValue("id");
        return of(
                text(permit, "vm", "-"),
                text(permit, "lastHost", "-"),
                self,
                what,
                text(permit, "requestId", "-"),
                text(answer.body(), "detail", ""));
    }

    private static String of(String vm, String suspect, HostId peer, String what, String request, String detail) {
        return "[pre-fence vm=" + vm + " suspect=" + suspect + " peer=" + peer + "] " + what + " request=" + request
                + (detail.isEmpty() ? "" : ": " + detail);
    }

    /** What a caller wrote is shown as far as a log line bears it. */
    private static String text(JsonObject json, String name, String absent) {
        Object value = json.getValue(name);
        if (!(value instanceof String text) || text.isEmpty()) {
            return absent;
        }
        String line = text.replaceAll("\\p{Cntrl}", "?");
        return line.length() <= 200 ? line : line.substring(0, 200) + "...";
    }
}
