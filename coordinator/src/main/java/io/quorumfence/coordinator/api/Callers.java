package io.quorumfence.coordinator.api;

import io.quorumfence.model.Exemption;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What {@link AccessControl} has established about a request, for the handlers behind it. */
final class Callers {
    private static final String WARNINGS = "accessWarnings";

    private Callers() {}

    /** Empty if the coordinator does not authenticate. */
    static Optional<String> name(RoutingContext request) {
        return Optional.ofNullable(request.user()).map(User::subject);
    }

    /** Who makes a change: the authenticated caller, and only without authentication the body's {@code by}. */
    static String by(RoutingContext request, @Nullable String given) throws Refused {
        Optional<String> name = name(request);
        if (name.isEmpty()) {
            return Bodies.line("by", given);
        }
        // A common name can be longer than the cell record allows. The audit log has all of it.
        return name.get().substring(0, Math.min(name.get().length(), Exemption.BY_MAX));
    }

    static void warn(RoutingContext request, List<String> warnings) {
        request.put(WARNINGS, warnings);
    }

    static List<String> warnings(RoutingContext request) {
        return request.get(WARNINGS, List.of());
    }
}
