package io.quorumfence.coordinator.access;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.auth.User;
import io.vertx.ext.auth.authorization.Authorization;
import io.vertx.ext.auth.authorization.RoleBasedAuthorization;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a request's token or client certificate into a Vert.x user with roles. */
public final class Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
    private static final long RELOAD_MS = 1_000;

    private final AccessConfig config;
    private final PeerTokens peers = new PeerTokens();
    private volatile Map<String, Token> tokensByHash = Map.of();
    private volatile List<String> errors = List.of();

    /** Reads the token file; blocks. */
    public Authenticator(AccessConfig config) {
        this.config = config;
        reload();
    }

    /** Reads the token file again every second, on a worker thread and never twice at once. */
    public void watch(Vertx vertx) {
        if (config.tokens() != null) {
            vertx.setTimer(
                    RELOAD_MS,
                    timer -> vertx.executeBlocking(Executors.callable(this::reload), false)
                            .onComplete(done -> watch(vertx)));
        }
    }

    /** Apart from the token file, whose changes must not wait for a slow disk. */
    public void saveRevocations(Vertx vertx) {
        vertx.setTimer(
                RELOAD_MS,
                timer -> vertx.executeBlocking(Executors.callable(peers.revoked()::save), false)
                        .onComplete(done -> saveRevocations(vertx)));
    }

    public PeerTokens peers() {
        return peers;
    }

    /** What was wrong with the token file when it was last read. */
    public List<String> errors() {
        return errors;
    }

    /** A damaged line or a failing disk must not lock the cloud out during a failover. Deleting the file does. */
    private void reload() {
        Path path = config.tokens();
        if (path == null) {
            return;
        }
        List<String> found;
        try {
            TokenFile.Contents contents = new TokenFile(path).read();
            tokensByHash = contents.tokens().stream()
                    .collect(Collectors.toMap(Token::hash, token -> token, (first, copy) -> first));
            peers.revoked().learn(contents.revokedHashes());
            found = contents.errors();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchFileException) {
                tokensByHash = Map.of();
            }
            found = List.of(e.getMessage() + "; " + tokensByHash.size() + " tokens stay valid");
        }
        if (!found.equals(errors)) {
            found.forEach(error -> LOG.error("access.tokens: {}", error));
        }
        errors = found;
    }

    /** The caller, if known. A request with an Authorization header is judged by that alone. Does not block. */
    public Optional<User> identify(HttpServerRequest request) {
        String header = request.getHeader("Authorization");
        if (header != null) {
            return secret(header)
                    .map(Token::hashOf)
                    .flatMap(hash -> Optional.ofNullable(tokensByHash.get(hash))
                            .filter(token -> !peers.revoked().contains(hash))
                            .or(() -> peers.withHash(hash)))
                    .map(token -> user(token.name(), token.role()));
        }
        return commonName(request.sslSession())
                .flatMap(name -> Optional.ofNullable(config.clients().get(name)).map(role -> user(name, role)));
    }

    /** Whether the user has this role or a higher one. */
    public static boolean has(User user, Role role) {
        return RoleBasedAuthorization.create(role.word()).match(user);
    }

    private static User user(String name, Role role) {
        User user = User.fromName(name);
        Set<Authorization> roles = Arrays.stream(Role.values())
                .filter(role::includes)
                .map(included -> RoleBasedAuthorization.create(included.word()))
                .collect(Collectors.toSet());
        user.authorizations().put("quorumfence", roles);
        return user;
    }

    /** Clients that only know Basic authentication give the secret as the password, with any user name. */
    private static Optional<String> secret(String header) {
        String[] parts = header.strip().split(" +", 2);
        if (parts.length < 2) {
            return Optional.empty();
        }
        return switch (parts[0].toLowerCase(Locale.ROOT)) {
            case "bearer" -> Optional.of(parts[1]);
            case "basic" -> password(parts[1]);
            default -> Optional.empty();
        };
    }

    private static Optional<String> password(String encoded) {
        try {
            String pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
            return Optional.of(pair.substring(pair.indexOf(':') + 1));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    private static Optional<String> commonName(@Nullable SSLSession session) {
        if (session == null) {
            return Optional.empty();
        }
        try {
            List<String> names = new LdapName(session.getPeerPrincipal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> part.getValue().toString())
                            .toList();
            return names.size() == 1 ? Optional.of(names.get(0)) : Optional.empty();
        } catch (SSLPeerUnverifiedException | InvalidNameException noUsableCertificate) {
            return Optional.empty();
        }
    }
}
