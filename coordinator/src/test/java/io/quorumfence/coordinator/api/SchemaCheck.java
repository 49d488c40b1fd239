package io.quorumfence.coordinator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.Outcome;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.coordinator.protocol.Word;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Walks a record and a JSON schema side by side, and collects where they differ. */
final class SchemaCheck {
    /** One record serves all verdicts, whose schemas differ. */
    private static final Map<Class<?>, List<String>> VARIANTS = Map.of(
            StartAnswer.class, List.of("Allow", "Pending", "Refuse"),
            FenceVerdict.class, List.of("FenceAnswer", "Refuse"));

    private final JsonNode contract;
    private final Set<String> differences = new TreeSet<>();
    private boolean isRequest;

    SchemaCheck(JsonNode contract) {
        this.contract = contract;
    }

    Set<String> differences() {
        return differences;
    }

    void answer(String path, Class<?> type, JsonNode schema) {
        isRequest = false;
        compare(path, type, schema);
    }

    void request(String path, Class<?> type, JsonNode schema) {
        isRequest = true;
        compare(path, type, schema);
    }

    JsonNode resolved(JsonNode schema) {
        return schema.has("$ref")
                ? resolved(contract.at(schema.get("$ref").asText().substring(1)))
                : schema;
    }

    private void compare(String path, Type type, JsonNode given) {
        JsonNode schema = resolved(given.has("oneOf") ? given.get("oneOf").get(0) : given);
        if (type instanceof ParameterizedType generic) {
            boolean isList = generic.getRawType() == List.class;
            expect(path, isList ? "array" : "object", schema);
            compare(
                    path + "[]",
                    generic.getActualTypeArguments()[isList ? 0 : 1],
                    schema.path(isList ? "items" : "additionalProperties"));
            return;
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            compareFields(path, plain, schema);
        } else if (plain.isEnum()) {
            List<String> words = Stream.of(plain.getEnumConstants())
                    .map(word -> Word.of(((Enum<?>) word).name()))
                    .toList();
            if (!words.equals(
                    schema.path("enum").valueStream().map(JsonNode::asText).toList())) {
                differences.add(path + " is not one of " + words);
            }
        } else if (plain != Outcome.class) {
            expect(
                    path,
                    plain == String.class
                            ? "string"
                            : plain == boolean.class || plain == Boolean.class ? "boolean" : "integer",
                    schema);
        }
    }

    private void compareFields(String path, Class<?> type, JsonNode schema) {
        Map<String, JsonNode> properties = new LinkedHashMap<>();
        Set<String> required = new TreeSet<>();
        collect(schema, properties, required);
        for (String variant : VARIANTS.getOrDefault(type, List.of())) {
            collect(contract.at("/components/schemas/" + variant), properties, new TreeSet<>());
            // A refusing verdict is a Problem without these optional fields: it has wouldChange, and is about no form.
            properties.keySet().removeAll(Set.of("remedy", "field"));
        }
        components(type).forEach((name, part) -> {
            JsonNode property = properties.remove(name);
            if (property == null) {
                differences.add(path + "." + name + " is not in the schema");
                return;
            }
            compare(path + "." + name, part.getGenericType(), property);
            if (part.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                if (!isLeftOut(part) && !isRequest && !property.toString().contains("\"null\"")) {
                    differences.add(path + "." + name + " may be null");
                } else if (isLeftOut(part) && required.contains(name) && !VARIANTS.containsKey(type)) {
                    differences.add(path + "." + name + " may be absent");
                }
            }
        });
        properties.forEach((name, property) -> {
            if (isRequest || !property.path("writeOnly").asBoolean()) {
                differences.add(path + "." + name + " is not in the record");
            }
        });
    }

    private void collect(JsonNode given, Map<String, JsonNode> properties, Set<String> required) {
        JsonNode schema = resolved(given);
        schema.path("allOf").forEach(part -> collect(part, properties, required));
        schema.path("properties")
                .properties()
                .forEach(field -> properties.putIfAbsent(field.getKey(), field.getValue()));
        schema.path("required").forEach(name -> required.add(name.asText()));
    }

    private static Map<String, RecordComponent> components(Class<?> type) {
        Map<String, RecordComponent> found = new LinkedHashMap<>();
        for (RecordComponent part : type.getRecordComponents()) {
            JsonProperty renamed = part.getAccessor().getAnnotation(JsonProperty.class);
            if (part.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
                found.putAll(components(part.getType()));
            } else {
                found.put(renamed == null ? part.getName() : renamed.value(), part);
            }
        }
        return found;
    }

    private static boolean isLeftOut(RecordComponent part) {
        JsonInclude own = part.getAccessor().getAnnotation(JsonInclude.class);
        JsonInclude rule = own != null ? own : part.getDeclaringRecord().getAnnotation(JsonInclude.class);
        return rule != null && rule.value() == JsonInclude.Include.NON_NULL;
    }

    /** A schema that only lists its values has their type. */
    private void expect(String path, String type, JsonNode schema) {
        String listed = schema.path("enum").path(0).isNumber() ? "integer" : schema.has("enum") ? "string" : "";
        if (!schema.path("type").toString().contains(type) && !listed.equals(type)) {
            differences.add(path + " is not " + type);
        }
    }
}
