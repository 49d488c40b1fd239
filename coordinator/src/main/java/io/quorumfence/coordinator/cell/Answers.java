package io.quorumfence.coordinator.cell;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.HostAnswer.Word;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.VertxException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpResponse;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Turns an agent's HTTP answer, or the lack of one, into a value for {@link AgentCalls}. Pure; any thread. */
final class Answers {
    private static final int TEXT_MAX = 300;

    private Answers() {}

    /** For any answer but HTTP 200. */
    static AgentReport noStatus(int code, long startedNs, long endedNs) {
        String why = "HTTP " + code + " on /v1/status";
        return code >= 500
                ? new AgentReport.Silent(why, startedNs, endedNs)
                : new AgentReport.Unreadable(why, code == 404, startedNs, endedNs);
    }

    static HostAnswer absence(AgentAddress agent, VmId vm, HttpResponse<Buffer> response) {
        int code = response.statusCode();
        if (code == 404) {
            return new HostAnswer.NotKnown("HTTP 404 on /v1/vms/{vm}/absence");
        }
        if (code != 200) {
            return new HostAnswer.NoAnswer("HTTP " + code + problemText(response));
        }
        try {
            var said = read(response, AgentResponses.Absence.class);
            if (!said.vm().equals(vm) || !said.host().equals(agent.host())) {
                return new HostAnswer.NoAnswer("the answer is about VM " + said.vm() + " on host " + said.host());
            }
            return new HostAnswer.Said(
                    agent.host(),
                    said.counter(),
                    said.bootId(),
                    word(said),
                    oneLine(requireNonNullElse(said.reason(), "")));
        } catch (InvalidMessage e) {
            return new HostAnswer.NoAnswer(oneLine(e.getMessage()));
        }
    }

    /** Absent counts only from behind the start barrier (rule 10); any other word is none. */
    private static Word word(AgentResponses.Absence said) {
        String answer = said.answer();
        if (answer.equals("present")) {
            return Word.PRESENT;
        }
        return answer.equals("absent") && Boolean.TRUE.equals(said.barrier()) ? Word.ABSENT : Word.UNKNOWN;
    }

    /** The answers to a batch, in its order; what is wrong with the whole is said of each. */
    static List<PermitAnswer> permits(AgentAddress agent, int count, HttpResponse<Buffer> response) {
        int code = response.statusCode();
        if (code != 200) {
            return Collections.nCopies(count, permit(agent, AgentRequests.GRANT_BATCH.path(), response));
        }
        String who = "host " + agent.host() + ": ";
        try {
            var results = read(response, AgentResponses.Batch.class).results();
            if (results.size() != count) {
                throw new UnreadableAnswer(count + " permits were asked for, " + results.size() + " answers came");
            }
            List<PermitAnswer> answers = new ArrayList<>();
            for (AgentResponses.Result result : results) {
                answers.add(
                        permit(who, AgentRequests.GRANT_BATCH.path(), result.status(), Messages.tree(result.body())));
            }
            return answers;
        } catch (UnreadableAnswer | InvalidMessage e) {
            // Whatever was done, nobody can tell from this.
            return Collections.nCopies(count, new PermitAnswer.NoAnswer(who + oneLine(e.getMessage()), true));
        }
    }

    static PermitAnswer permit(AgentAddress agent, String uri, HttpResponse<Buffer> response) {
        int code = response.statusCode();
        String who = "host " + agent.host() + ": ";
        try {
            return permit(who, uri, code, code == 404 ? MissingNode.getInstance() : body(response));
        } catch (InvalidMessage e) {
            return new PermitAnswer.NoAnswer(who + "HTTP " + code + ", " + oneLine(e.getMessage()), true);
        }
    }

    private static PermitAnswer permit(String who, String uri, int code, JsonNode body) {
        if (code == 404) {
            return new PermitAnswer.NotKnown(who + "HTTP 404 on " + uri);
        }
        try {
            if (code == 200 || code == 201) {
                var decided = Messages.readResponse(body, AgentResponses.Decided.class);
                return new PermitAnswer.Decided(decided.permit().view());
            }
            var problem = Messages.readResponse(body, AgentResponses.Problem.class);
            return new PermitAnswer.Rejected(
                    problem.code(), who + detail(problem, code), requireNonNullElse(problem.retryable(), code >= 500));
        } catch (InvalidMessage e) {
            // Whatever was done, nobody can tell from this.
            return new PermitAnswer.NoAnswer(who + "HTTP " + code + ", " + oneLine(e.getMessage()), true);
        }
    }

    /** An agent that does not know the path is too old. */
    static <A extends Record> AgentReply<A> order(
            HostId agent, AgentEndpoint<?, A> endpoint, HttpResponse<Buffer> response) {
        int status = response.statusCode();
        if (status == 404) {
            String detail = "its agent is too old; upgrade it to 0.6.0 first";
            return new AgentReply<>(agent, status, null, ApiRefusal.AGENT_TOO_OLD.code(), detail, false);
        }
        try {
            if (status == endpoint.status()) {
                return new AgentReply<>(agent, status, read(response, endpoint.answer()), "", "", false);
            }
            var problem = read(response, AgentResponses.Problem.class);
            return new AgentReply<>(agent, status, null, problem.code(), detail(problem, status), false);
        } catch (InvalidMessage e) {
            String detail = "HTTP " + status + ", and no JSON that can be read";
            return new AgentReply<>(agent, status, null, ApiRefusal.AGENT_UNREADABLE.code(), detail, true);
        }
    }

    static <A> AgentReply<A> silence(HostId agent, Throwable cause, long timeoutMs) {
        return new AgentReply<>(
                agent, 0, null, ApiRefusal.AGENT_SILENT.code(), trouble(cause, timeoutMs), mayHaveArrived(cause));
    }

    /** The page as the agent sent it. */
    static AgentReply<JsonObject> page(HostId agent, HttpResponse<Buffer> response) {
        int status = response.statusCode();
        String trouble;
        try {
            if (status == 200) {
                return new AgentReply<>(
                        agent, status, new JsonObject(body(response).toString()), "", "", false);
            }
            trouble = status == 404 ? "its agent is too old to tell (HTTP 404)" : problemText(response);
        } catch (InvalidMessage e) {
            trouble = oneLine(e.getMessage());
        }
        return new AgentReply<>(agent, status, null, ApiRefusal.AGENT_UNREADABLE.code(), trouble, false);
    }

    static <T extends Record> T read(HttpResponse<Buffer> response, Class<T> type) throws InvalidMessage {
        return Messages.readResponse(body(response), type);
    }

    static JsonNode body(HttpResponse<Buffer> response) throws InvalidMessage {
        return Messages.parse(
                response.body() == null ? new byte[0] : response.body().getBytes());
    }

    private static String detail(AgentResponses.Problem problem, int code) {
        return oneLine(requireNonNullElse(problem.detail(), "HTTP " + code));
    }

    static String problemText(HttpResponse<Buffer> response) {
        try {
            var problem = read(response, AgentResponses.Problem.class);
            return " " + problem.code() + ": " + oneLine(requireNonNullElse(problem.detail(), ""));
        } catch (InvalidMessage e) {
            return "";
        }
    }

    /** One line for people; no stack, no key material, nothing the peer wrote into its certificate. */
    static String trouble(Throwable cause, long timeoutMs) {
        if (cause instanceof AgentBusy) {
            return String.valueOf(cause.getMessage());
        }
        if (cause instanceof UnknownHostException) {
            return "its address cannot be resolved";
        }
        if (cause instanceof NoRouteToHostException) {
            return "no route to host";
        }
        if (cause instanceof TimeoutException || isConnectTimeout(cause)) {
            return "no answer in " + timeoutMs + " ms";
        }
        if (cause instanceof ConnectException) {
            return String.valueOf(cause.getMessage()).contains("refused") ? "connection refused" : "cannot connect";
        }
        if (isTls(cause)) {
            return "TLS: " + tlsTrouble(cause);
        }
        return cause instanceof VertxException
                ? "the connection was closed"
                : "the connection failed: " + oneLine(Causes.of(cause));
    }

    private static boolean isConnectTimeout(Throwable cause) {
        return cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).contains("timed out");
    }

    private static boolean isTls(Throwable cause) {
        return find(cause, SSLException.class) != null || find(cause, CertificateException.class) != null;
    }

    private static String tlsTrouble(Throwable cause) {
        if (find(cause, CertificateExpiredException.class) != null) {
            return "the certificate or its CA has expired, by this machine's clock";
        }
        if (find(cause, CertificateNotYetValidException.class) != null) {
            return "the certificate is not valid yet, by this machine's clock";
        }
        CertificateException certificate = find(cause, CertificateException.class);
        String text = certificate == null ? "" : String.valueOf(certificate.getMessage());
        if (text.startsWith("No subject alternative") || text.startsWith("No name matching")) {
            return "the certificate does not name this host";
        }
        if (certificate != null) {
            return "the certificate is not signed by this cell's CA";
        }
        SSLException refused = find(cause, SSLException.class);
        boolean ours = refused != null && String.valueOf(refused.getMessage()).contains("certificate");
        return ours ? "it rejects this machine's certificate; check its clock and its CA" : "the handshake failed";
    }

    private static <T extends Throwable> @Nullable T find(Throwable cause, Class<T> type) {
        for (Throwable at = cause; at != null; at = at.getCause()) {
            if (type.isInstance(at)) {
                return type.cast(at);
            }
        }
        return null;
    }

    /** Whether the request may have reached the agent, so that it may have been carried out. */
    static boolean mayHaveArrived(Throwable cause) {
        boolean notSent = cause instanceof AgentBusy
                || cause instanceof ConnectException
                || cause instanceof UnknownHostException
                || isTls(cause);
        return !notSent;
    }

    static String oneLine(@Nullable String text) {
        String line = String.valueOf(text).replaceAll("\\p{Cntrl}", " ");
        return line.length() <= TEXT_MAX ? line : line.substring(0, TEXT_MAX) + "...";
    }
}
