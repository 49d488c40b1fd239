package io.quorumfence.wire.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks JSON against a message's record before Jackson binds it, and names the first field at fault. Jackson alone
 * would read a missing flag as false, and missing evidence must never become a default (I8).
 */
enum MessageValidator {
    /** Refuses unknown fields and quotes the caller's value. */
    REQUEST,
    /** The same within a catalog's row, which may have unknown fields. */
    REQUESTED_ROW,
    RESPONSE;

    private static final int QUOTED_MAX = 40;

    /** A record component. For a list or a map, {@code type} and {@code item} describe its elements. */
    private record Field(
            String name,
            boolean optional,
            List<ValueRule> rules,
            Class<?> type,
            @Nullable ValueRule item,
            String itemsName) {}

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return CatalogJson.fields(type).stream()
                    .map(MessageValidator::describe)
                    .toList();
        }
    };

    static void prepare(Class<?> type) {
        FIELDS.get(type);
    }

    void validate(JsonNode json, Class<?> type) throws InvalidMessage {
        object(json, type, "");
    }

    private void object(JsonNode json, Class<?> declared, String path) throws InvalidMessage {
        if (declared == Map.class) {
            return; // An embedded message, which its reader validates.
        }
        Class<?> type = declared.isInterface() ? subtype(json, declared, path) : declared;
        if (this == REQUEST && CatalogJson.keepsUnknownFields(type)) {
            REQUESTED_ROW.object(json, type, path);
            return;
        }
        if (this == REQUEST) {
            refuseUnknownFields(json, type, path);
        }
        for (Field field : FIELDS.get(type)) {
            if (!field.optional || json.hasNonNull(field.name)) {
                field(json.path(field.name), field, path);
            }
        }
    }

    private void field(JsonNode value, Field field, String path) throws InvalidMessage {
        for (ValueRule rule : field.rules) {
            if (!rule.holds().test(value)) {
                throw fault(path + field.name, rule.expected(), value);
            }
        }
        if (field.item != null) {
            elements(value, field, field.item, path + field.name);
        } else if (value.isObject() && field.type != Object.class) {
            object(value, field.type, path + field.name + ".");
        }
    }

    private void elements(JsonNode all, Field field, ValueRule rule, String path) throws InvalidMessage {
        int index = 0;
        for (JsonNode element : all) {
            // A map's value may be null, a list's element may not.
            if (!rule.holds().test(element) && !(all.isObject() && element.isNull())) {
                if (all.isArray() && !field.itemsName.isEmpty()) {
                    throw new InvalidMessage("field '" + path + "' must hold " + field.itemsName + ", not "
                            + quoted(element.toString()));
                }
                throw fault(
                        path,
                        this != RESPONSE || all.isObject() ? rule.expected() : "a list of " + rule.plural(),
                        element);
            }
            if (element.isObject()) {
                object(element, field.type, path + "[" + index + "].");
            }
            index++;
        }
    }

    private Class<?> subtype(JsonNode json, Class<?> type, String path) throws InvalidMessage {
        String property = type.getAnnotation(JsonTypeInfo.class).property();
        List<String> names = new ArrayList<>();
        for (JsonSubTypes.Type subtype : type.getAnnotation(JsonSubTypes.class).value()) {
            if (subtype.name().equals(json.path(property).asText())) {
                return subtype.value();
            }
            names.add(subtype.name());
        }
        throw fault(path + property, String.join(" or ", names), json.path(property));
    }

    private static void refuseUnknownFields(JsonNode json, Class<?> type, String path) throws InvalidMessage {
        JsonIgnoreProperties ignored = type.getAnnotation(JsonIgnoreProperties.class);
        Set<String> known = new HashSet<>(ignored == null ? List.of() : List.of(ignored.value()));
        FIELDS.get(type).forEach(field -> known.add(field.name));
        for (Map.Entry<String, JsonNode> property : json.properties()) {
            if (!known.contains(property.getKey())) {
                throw new InvalidMessage("field " + quoted(path + property.getKey()) + " is not known here");
            }
        }
    }

    private InvalidMessage fault(String path, String expected, JsonNode value) {
        String field = "field '" + path + "' ";
        if (this == RESPONSE) {
            return new InvalidMessage(field + "is not " + expected);
        }
        if (value.isNull() || value.isMissingNode()) {
            return new InvalidMessage(field + "is missing");
        }
        String found = value.isTextual() ? value.textValue() : value.toString();
        return new InvalidMessage(field + "must be " + expected + ", not " + quoted(found));
    }

    private static String quoted(String text) {
        String line = text.replaceAll("\\p{Cntrl}", "?");
        return "'" + (line.length() <= QUOTED_MAX ? line : line.substring(0, QUOTED_MAX) + "...") + "'";
    }

    private static Field describe(RecordComponent component) {
        Class<?> type = component.getType();
        ValueRule item = null;
        if (component.getGenericType() instanceof ParameterizedType container) {
            Type[] arguments = container.getActualTypeArguments();
            Type element = arguments[arguments.length - 1];
            type = (Class<?>) (element instanceof ParameterizedType generic ? generic.getRawType() : element);
            item = type == Object.class ? null : scalar(component, type);
        }
        Size size = component.getAnnotation(Size.class);
        JsonProperty renamed = component.getAccessor().getAnnotation(JsonProperty.class);
        return new Field(
                renamed == null ? component.getName() : renamed.value(),
                component.getAnnotatedType().isAnnotationPresent(Nullable.class)
                        || component.isAnnotationPresent(OrEmpty.class),
                rules(component, item),
                type,
                item,
                size == null ? "" : size.of());
    }

    private static ValueRule scalar(RecordComponent component, Class<?> type) {
        Range range = component.getAnnotation(Range.class);
        return range == null ? ValueRule.of(type) : ValueRule.of(range);
    }

    private static List<ValueRule> rules(RecordComponent component, @Nullable ValueRule item) {
        Size size = component.getAnnotation(Size.class);
        Class<?> type = component.getType();
        Format format = component.getAnnotation(Format.class);
        ValueRule rule = item == null ? scalar(component, type) : ValueRule.of(type);
        if (size != null) {
            rule = item == null ? ValueRule.text(size) : ValueRule.container(type, size, item);
        }
        return format == null ? List.of(rule) : List.of(rule, ValueRule.of(format));
    }
}
