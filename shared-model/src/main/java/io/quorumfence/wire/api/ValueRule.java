package io.quorumfence.wire.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * One condition on a JSON value, by which {@link MessageValidator} refuses a bad message and says what it expected.
 *
 * @param expected completes "must be ..." in an error message
 */
record ValueRule(String expected, Predicate<JsonNode> holds) {
    private static final int UUID_LENGTH = 36;
    private static final ValueRule WHOLE = new ValueRule("a whole number", json -> json.isInt() || json.isLong());

    /** The JSON type of a Java type. Nothing is coerced: "1" is no number and 0 is not false. */
    static ValueRule of(Class<?> type) {
        if (type == String.class) {
            return new ValueRule("a text", JsonNode::isTextual);
        } else if (type == long.class || type == Long.class || type == int.class || type == Integer.class) {
            return WHOLE;
        } else if (type == double.class || type == Double.class) {
            return new ValueRule("a number", JsonNode::isNumber);
        } else if (type == boolean.class || type == Boolean.class) {
            return new ValueRule("true or false", JsonNode::isBoolean);
        } else if (type == UUID.class || type == VmId.class) {
            // UUID.fromString alone also accepts "1-2-3-4-5".
            return new ValueRule(
                    "a UUID", json -> json.asText().length() == UUID_LENGTH && parses(json, UUID::fromString));
        } else if (type == HostId.class) {
            return new ValueRule("a host id", json -> parses(json, HostId::new));
        } else if (type == StorageId.class) {
            return new ValueRule("a storage id", json -> parses(json, StorageId::new));
        } else if (type.isEnum()) {
            List<String> names = Arrays.stream(type.getEnumConstants())
                    .map(value -> ((Enum<?>) value).name())
                    .toList();
            return new ValueRule("one of " + names, json -> names.contains(json.asText()));
        }
        return type == List.class
                ? new ValueRule("a list", JsonNode::isArray)
                : new ValueRule("an object", JsonNode::isObject);
    }

    static ValueRule of(Range range) {
        long min = range.min();
        long max = range.max();
        return new ValueRule(
                WHOLE.expected + (max == Long.MAX_VALUE ? " of " + min + " or more" : " from " + min + " to " + max),
                WHOLE.holds.and(json -> json.longValue() >= min && json.longValue() <= max));
    }

    static ValueRule of(Format format) {
        Predicate<String> matches = Pattern.compile(format.regex()).asMatchPredicate();
        return new ValueRule(format.expected(), json -> matches.test(json.asText()));
    }

    static ValueRule text(Size size) {
        return new ValueRule(
                "a text of " + size.min() + " to " + size.max() + " characters",
                json -> json.isTextual()
                        && fits(json.asText().length(), size)
                        && json.asText().chars().noneMatch(Character::isISOControl));
    }

    static ValueRule container(Class<?> type, Size size, ValueRule item) {
        String items = size.max() + " " + (size.of().isEmpty() ? item.plural() : size.of());
        String count = (size.min() == 0 ? "up" : size.min()) + " to " + items;
        if (type == Map.class) {
            return new ValueRule("an object with " + count, json -> json.isObject() && fits(json.size(), size));
        }
        ValueRule list = new ValueRule("a list of " + count, json -> json.isArray() && fits(json.size(), size));
        Predicate<JsonNode> distinct =
                json -> json.valueStream().filter(item.holds).distinct().count() == json.size();
        return type == Set.class ? new ValueRule(list.expected + ", each once", list.holds.and(distinct)) : list;
    }

    String plural() {
        return expected.replaceFirst("^an? (.*)", "$1s");
    }

    private static boolean fits(int length, Size size) {
        return length >= size.min() && length <= size.max();
    }

    private static boolean parses(JsonNode json, Function<String, ?> parser) {
        try {
            return json.isTextual() && parser.apply(json.textValue()) != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
