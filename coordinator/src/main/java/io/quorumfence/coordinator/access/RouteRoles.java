package io.quorumfence.coordinator.access;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The role that each route needs, from {@code x-role} in the OpenAPI document. Where the document names none, reading
 * needs {@link Role#READ} and anything else {@link Role#OPERATE}, so a forgotten route is closed.
 */
public final class RouteRoles {
    private final List<Rule> rules = new ArrayList<>();

    /** A public route has no role. */
    private record Rule(
            String method, Pattern path, @Nullable Role role) {}

    public RouteRoles(JsonObject openApi) {
        JsonObject paths = openApi.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            Pattern pattern = Pattern.compile(Arrays.stream(path.split("\\{[^}]+}", -1))
                    .map(Pattern::quote)
                    .collect(Collectors.joining("[^/]+", "", "/?")));
            paths.getJsonObject(path).forEach(entry -> {
                if (entry.getValue() instanceof JsonObject operation) {
                    String method = entry.getKey().toUpperCase(Locale.ROOT);
                    String role =
                            operation.getString("x-role", byDefault(method).word());
                    rules.add(new Rule(method, pattern, role.equals("public") ? null : Role.of(role)));
                }
            });
        }
    }

    /** Empty for a public route. If several path templates match, the highest role applies. */
    public Optional<Role> needed(String method, String normalizedPath) {
        List<Rule> matching = rules.stream()
                .filter(rule -> rule.method().equals(method)
                        && rule.path().matcher(normalizedPath).matches())
                .toList();
        return matching.isEmpty()
                ? Optional.of(byDefault(method))
                : matching.stream()
                        .flatMap(rule -> Stream.ofNullable(rule.role()))
                        .max(Comparator.naturalOrder());
    }

    public static boolean isReading(String method) {
        return method.equals("GET") || method.equals("HEAD");
    }

    private static Role byDefault(String method) {
        return isReading(method) ? Role.READ : Role.OPERATE;
    }
}
