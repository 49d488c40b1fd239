package io.quorumfence.coordinator.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Handler;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.io.IOException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads request bodies into their records, and answers a bad one with one line. On the gate's loop. */
final class Bodies {
    private static final long BODY_MAX = 16 * 1024;
    private static final int LINE_MAX = 200;
    private static final Pattern WRONG_VALUE =
            Pattern.compile("^(?:field ')?([a-z][a-zA-Z]*)'?(?= (?:must|takes|is out of range))");
    private static final JsonMapper STRICT = JsonMapper.builder()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** Answers a request, unless it throws. */
    interface Endpoint {
        void serve(RoutingContext request) throws Refused;
    }

    private Bodies() {}

    static void get(Router router, String path, Endpoint endpoint) {
        router.get(path).handler(handler(endpoint));
    }

    static void post(Router router, String path, Endpoint endpoint) {
        post(router, path, BODY_MAX, endpoint);
    }

    static void post(Router router, String path, long bodyMax, Endpoint endpoint) {
        router.post(path)
                .consumes("application/json")
                .handler(BodyHandler.create(false).setBodyLimit(bodyMax))
                .handler(handler(endpoint));
    }

    static Handler<RoutingContext> handler(Endpoint endpoint) {
        return request -> {
            try {
                endpoint.serve(request);
            } catch (Refused e) {
                e.reply.send(request);
            }
        };
    }

    /** For questions to the gate, which also refuses a field that is given twice. */
    static <T extends Record> T strict(RoutingContext request, Class<T> type) throws Refused {
        try {
            JsonNode tree = STRICT.readTree(
                    request.body().isEmpty()
                            ? new byte[0]
                            : request.body().buffer().getBytes());
            if (tree.isObject()) {
                return bind(tree, type);
            }
        } catch (JsonProcessingException e) {
            throw new Refused("the body is not JSON: " + StartRequestBody.shown(e.getOriginalMessage()));
        } catch (IOException e) {
            throw new Refused("the body cannot be read");
        }
        throw new Refused("the body must be a JSON object");
    }

    /** For an operator's change. Its {@code by} is replaced by {@link Callers#by}. */
    static <T extends Record> T attributed(RoutingContext request, Class<T> type) throws Refused {
        ObjectNode tree = tree(request);
        return bind(tree.put("by", Callers.by(request, tree.path("by").textValue())), type);
    }

    static <T extends Record> T read(RoutingContext request, Class<T> type) throws Refused {
        return bind(tree(request), type);
    }

    /** An empty body counts as an object without fields. */
    static ObjectNode tree(RoutingContext request) throws Refused {
        try {
            JsonObject json = request.body().isEmpty()
                    ? new JsonObject()
                    : new JsonObject(request.body().buffer());
            return (ObjectNode) Messages.tree(json.getMap());
        } catch (DecodeException | ClassCastException e) {
            throw new Refused("the body is not a JSON object");
        }
    }

    static <T extends Record> T bind(JsonNode tree, Class<T> type) throws Refused {
        try {
            return Messages.readRequest(tree, type);
        } catch (InvalidMessage e) {
            throw new Refused(inWords(String.valueOf(e.getMessage())));
        }
    }

    /**
     * An operator can give a wrong value, and knows it as an option or a box, so its name is spelt as words. Only a
     * program leaves a field out or invents one, and gets its exact name.
     */
    private static String inWords(String fault) {
        return WRONG_VALUE
                .matcher(fault)
                .replaceFirst(name -> name.group(1).replaceAll("[A-Z]", " $0").toLowerCase(Locale.ROOT));
    }

    /** The text without the blanks around it. */
    static String line(String field, @Nullable String given) throws Refused {
        String text = given == null ? "" : given.strip();
        if (text.isEmpty() || text.length() > LINE_MAX || text.chars().anyMatch(Character::isISOControl)) {
            throw new Refused(field + " must be one line of 1 to " + LINE_MAX + " characters");
        }
        return text;
    }
}
