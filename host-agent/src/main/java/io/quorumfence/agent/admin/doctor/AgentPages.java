package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.peer.PeerClient;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.TrustOptions;
import io.vertx.ext.web.client.HttpResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Lets commands such as {@code qf doctor} ask the cell's running agents over HTTPS, with this host's certificate. */
public final class AgentPages implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration VERSION_LIMIT = Duration.ofSeconds(5);
    private static final Duration CHANGE_LIMIT = Duration.ofMinutes(2);

    private final AgentConfig config;
    private final PeerClient client;

    public AgentPages(AgentConfig config) {
        this(config, new PemTrustOptions().addCertPath(config.security().tlsCa().toString()));
    }

    /** Also accepts an agent whose certificate has expired, which must be asked before it restarts with a new one. */
    public static AgentPages ignoringExpiry(AgentConfig config) throws IOException {
        return new AgentPages(
                config, TrustOptions.wrap(IssuedByCell.read(config.security().tlsCa())));
    }

    private AgentPages(AgentConfig config, TrustOptions trust) {
        // Every address is a literal: nothing here asks a name server.
        System.setProperty("vertx.disableDnsResolver", "true");
        this.config = config;
        AgentConfig.Security security = config.security();
        TlsFiles tls = new TlsFiles(security.tlsCa(), security.tlsCertificate(), security.tlsKey());
        client = new PeerClient(
                EventLoops.shared(), trust, tls.identity(), config.ports().http(), this::addresses, LIMIT);
    }

    /** The status of this host's agent, if it answers on any plane. */
    public Optional<JsonObject> status() {
        return status(config.cell().host());
    }

    /** The status of a member's agent, if it answers on any plane. */
    public Optional<JsonObject> status(HostId host) {
        for (String address : addresses(host)) {
            Optional<JsonObject> status = await(
                    get(host, address, "/v1/status", LIMIT).map(Optional::of).otherwise(Optional.empty()));
            if (status.isPresent()) {
                return status;
            }
        }
        return Optional.empty();
    }

    /** The release of each member's agent that answers soon on any plane; empty text if it names none. */
    public Map<HostId, String> versions() {
        Map<HostId, String> versions = new ConcurrentHashMap<>();
        await(Future.join(config.cell().members().stream()
                        .filter(member -> !member.removed())
                        .map(Member::host)
                        .flatMap(host -> addresses(host).stream()
                                .map(address -> get(host, address, "/v1/status", VERSION_LIMIT)
                                        .map(status -> versions.put(host, status.getString("version", "")))))
                        .toList())
                .otherwiseEmpty());
        return Map.copyOf(versions);
    }

    /** This host's {@link #status()} as a message. */
    public Optional<StatusMessage> statusMessage() {
        return status().map(AgentPages::message);
    }

    /** Throws a {@link StartException} that names the field if the page is no status. */
    public static StatusMessage message(JsonObject page) {
        try {
            return Messages.readResponse(Messages.tree(page.getMap()), StatusMessage.class);
        } catch (InvalidMessage e) {
            throw StartException.unavailable("the agent's status cannot be read: " + e.getMessage());
        }
    }

    /** Asks this host's agent for a change, and throws a {@link StartException} with its reason if it refuses. */
    public void post(String path, JsonObject body) {
        JsonObject answer = ask(path, body);
        if (answer.containsKey("code")) {
            throw StartException.unavailable(answer.getString("detail"));
        }
    }

    /** The same, but a refusal is returned, as an answer with {@code code} and {@code detail}. */
    public JsonObject ask(String path, JsonObject body) {
        HostId host = config.cell().host();
        return await(client.request(HttpMethod.POST, host, addresses(host).get(0), path, CHANGE_LIMIT)
                .sendJsonObject(body)
                .map(HttpResponse::bodyAsJsonObject)
                .otherwise(e -> new JsonObject()
                        .put("code", HostRefusal.NO_ANSWER_IN_TIME.code())
                        .put("detail", "the agent does not answer: " + e.getMessage())));
    }

    /** See {@link PeerClient#post}, whose failure is the cause of the exception. */
    public byte[] post(HostId host, String path, Record message, Duration limit) {
        return await(client.post(host, path, message, limit));
    }

    private List<String> addresses(HostId host) {
        CellConfig cell = config.cell();
        return cell.members().stream()
                .filter(member -> member.host().equals(host))
                .flatMap(member -> cell.planes().stream().map(member.addresses()::get))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Why a host does not answer at this address with its own certificate; empty if it does. */
    Optional<String> trouble(HostId host, String address) {
        return await(get(host, address, "/health", LIMIT)
                .map(Optional.<String>empty())
                .otherwise(e -> Optional.of(String.valueOf(e.getMessage()))));
    }

    private Future<JsonObject> get(HostId host, String address, String path, Duration limit) {
        return client.request(HttpMethod.GET, host, address, path, limit)
                .send()
                .expecting(HttpResponseExpectation.SC_OK)
                .map(HttpResponse::bodyAsJsonObject);
    }

    @Override
    public void close() {
        client.close();
    }

    private static <T> T await(Future<T> call) {
        return call.toCompletionStage().toCompletableFuture().join();
    }
}
