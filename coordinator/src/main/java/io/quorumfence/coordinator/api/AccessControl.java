package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Authenticator;
import io.quorumfence.coordinator.access.BrowserOrigin;
import io.quorumfence.coordinator.access.PeerTokens;
import io.quorumfence.coordinator.access.RateLimit;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.RouteRoles;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.protocol.Peer;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks every request before its body is read: the browser origin, the caller, the caller's rate, and the role that
 * the route needs. Constructed on any thread that may block; afterwards it belongs to the gate's loop.
 */
public final class AccessControl {
    private static final int FAILURES_PER_SECOND = 10;
    private static final String CONTENT_POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final AccessConfig config;
    private final List<String> networkWarnings;
    private final RouteRoles roles;
    private final Authenticator authenticator;
    private final AuditTrail audit;
    private final RateLimit callers;
    private final RateLimit failures = new RateLimit(FAILURES_PER_SECOND);
    private final SimpleAuthenticationHandler authentication;

    public AccessControl(AccessConfig config, boolean onLoopback, ApiDocument document, History log) {
        this.config = config;
        networkWarnings = onLoopback ? List.of() : config.networkWarnings();
        roles = new RouteRoles(new JsonObject(document.json()));
        authenticator = new Authenticator(config);
        audit = new AuditTrail(log);
        callers = new RateLimit(config.requestsPerSecond());
        authentication = SimpleAuthenticationHandler.create()
                .authenticate(request -> authenticator
                        .identify(request.request())
                        .map(Future::succeededFuture)
                        .orElseGet(() -> Future.failedFuture(new HttpException(401))));
    }

    /** Puts the checks in front of all routes of the router, and adds the routes that concern access. */
    public Router protect(Vertx vertx, Router router) {
        authenticator.watch(vertx);
        authenticator.saveRevocations(vertx);
        router.route().order(-2).handler(this::authenticate);
        router.route().order(-1).handler(this::authorize);
        router.errorHandler(401, this::refuseUnknown);
        router.get("/v1/whoami").handler(this::whoami);
        router.get("/v1/peer")
                .handler(request -> Reply.ok(
                        request,
                        new Peer.Identity(peers().ownHash(), peers().revoked().all())));
        router.get("/v1/audit").handler(audit::list);
        return router;
    }

    public PeerTokens peers() {
        return authenticator.peers();
    }

    /** What the operator should correct about access. Any thread. */
    public List<String> warnings() {
        return Stream.concat(networkWarnings.stream(), authenticator.errors().stream())
                .toList();
    }

    /** Whether the credentials of a long-running request are still valid. */
    boolean stillAdmits(RoutingContext request) {
        return !config.authenticates()
                || authenticator.identify(request.request()).isPresent();
    }

    private void authenticate(RoutingContext request) {
        request.response()
                .putHeader("Content-Security-Policy", CONTENT_POLICY)
                .putHeader("X-Content-Type-Options", "nosniff");
        if (isChange(request) && BrowserOrigin.isForeign(request.request(), config.authenticates())) {
            String detail = "only the coordinator's own page may send changes from a browser; without TLS or"
                    + " authentication, open that page by IP address";
            Reply.refusal(403, ApiRefusal.FOREIGN_ORIGIN, detail).send(request);
        } else if (config.authenticates() && needed(request).isPresent()) {
            authentication.handle(request);
        } else {
            request.next();
        }
    }

    private void authorize(RoutingContext request) {
        Optional<Role> needed = needed(request);
        User user = request.user();
        if (needed.isEmpty()) {
            request.next();
        } else if (user == null && config.authenticates()) {
            // The authentication handler lets CORS preflight requests pass without a user.
            refuseUnknown(request);
        } else if (user != null && !callers.admits(user.subject())) {
            refuseRate(request, user.subject() + " exceeds access.requestsPerSecond, " + config.requestsPerSecond());
        } else {
            checkRole(request, user, needed.get());
        }
    }

    private void checkRole(RoutingContext request, @Nullable User user, Role needed) {
        if (isChange(request)) {
            audit.record(request, needed);
        }
        if (user == null ? config.anonymous().includes(needed) : Authenticator.has(user, needed)) {
            Callers.warn(request, warnings());
            request.next();
        } else {
            String detail = user == null
                    ? "this coordinator accepts no credentials, so every caller has the role "
                            + config.anonymous().word() + "; this call needs " + needed.word()
                            + ". Set access.tokens, see docs/reference/security.md#turn-access-control-on"
                    : user.subject() + " has the role " + role(user).word() + "; this call needs " + needed.word();
            Reply.refusal(403, ApiRefusal.FORBIDDEN, detail).send(request);
        }
    }

    /** Failures have their own limit, so they never use up that of a valid caller at the same address. */
    private void refuseUnknown(RoutingContext request) {
        if (!failures.admits(request.request().remoteAddress().hostAddress())) {
            refuseRate(request, "too many requests without valid credentials from this address");
            return;
        }
        String detail = request.request().getHeader("Authorization") == null
                ? "send a bearer token, or a client certificate listed in access.clients"
                : "the token is unknown or revoked";
        Reply.refusal(401, ApiRefusal.UNAUTHENTICATED, detail)
                .with("WWW-Authenticate", "Bearer realm=\"quorumfence\"")
                .send(request);
    }

    private static void refuseRate(RoutingContext request, String detail) {
        Reply.refusal(429, ApiRefusal.RATE_LIMITED, detail)
                .with("Retry-After", "1")
                .send(request);
    }

    private void whoami(RoutingContext request) {
        User user = request.user();
        Role role = user == null ? config.anonymous() : role(user);
        Reply.ok(request, new Receipts.Caller(Callers.name(request).orElse(null), role.word()));
    }

    private static Role role(User user) {
        return Arrays.stream(Role.values())
                .filter(role -> Authenticator.has(user, role))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private Optional<Role> needed(RoutingContext request) {
        try {
            return roles.needed(request.request().method().name(), request.normalizedPath());
        } catch (IllegalArgumentException badEscape) {
            throw new HttpException(400, badEscape);
        }
    }

    private static boolean isChange(RoutingContext request) {
        return !RouteRoles.isReading(request.request().method().name());
    }
}
