package io.quorumfence.wire.api;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.deser.ResolvableDeserializer;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.CatalogCodec;
import io.quorumfence.model.recovery.UnknownFields;
import io.quorumfence.model.recovery.VmPolicy;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Binds the records that keep {@link UnknownFields}. A policy has no place for its own, so the record around it keeps
 * them under the policy's name. Safe on any thread.
 */
final class CatalogJson extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    /** Far below the depth at which Jackson refuses to write a message. */
    private static final int DEPTH_MAX = 16;

    private static final JsonMapper SORTED =
            JsonMapper.builder().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();
    private static final List<String> POLICY_FIELDS =
            fields(VmPolicy.class).stream().map(RecordComponent::getName).toList();

    /** The fields that 0.6 lacks. A null is left out, so that its rows are written as they were read. */
    private static final List<String> ADDED = List.of("failsTrial");

    static boolean keepsUnknownFields(Class<?> type) {
        return type.isRecord() && fields(type).size() < type.getRecordComponents().length;
    }

    /** The components of any record that are fields in its JSON. */
    static List<RecordComponent> fields(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .takeWhile(component -> component.getType() != UnknownFields.class)
                .toList();
    }

    @Override
    public Object findSerializer(Annotated at) {
        return at instanceof AnnotatedClass && keepsUnknownFields(at.getRawType())
                ? new Writer(at.getRawType())
                : super.findSerializer(at);
    }

    @Override
    public Object findDeserializer(Annotated at) {
        return at instanceof AnnotatedClass && keepsUnknownFields(at.getRawType())
                ? new Reader(at.getRawType())
                : super.findDeserializer(at);
    }

    private static final class Writer extends JsonSerializer<Record> {
        private final List<RecordComponent> fields;
        private final RecordComponent unknown;

        Writer(Class<?> type) {
            fields = fields(type);
            unknown = type.getRecordComponents()[fields.size()];
        }

        @Override
        public void serialize(Record row, JsonGenerator out, SerializerProvider values) throws IOException {
            Record spelled = CatalogCodec.spelled(row);
            out.writeStartObject();
            try {
                Map<String, String> kept =
                        ((UnknownFields) unknown.getAccessor().invoke(row)).json();
                for (RecordComponent field : fields) {
                    Object value = field.getAccessor().invoke(spelled);
                    String within = kept.get(field.getName());
                    if (within != null && value instanceof VmPolicy policy) {
                        value = SORTED.readerForUpdating(Messages.toMap(policy)).readValue(within);
                    }
                    // A policy row is also part of a request, in which an agent refuses even a null.
                    if (value != null || !(row instanceof Catalog.Policy || ADDED.contains(field.getName()))) {
                        values.defaultSerializeField(field.getName(), value, out);
                    }
                }
                for (Map.Entry<String, String> other : kept.entrySet()) {
                    if (fields.stream().noneMatch(field -> field.getName().equals(other.getKey()))) {
                        values.defaultSerializeField(other.getKey(), SORTED.readTree(other.getValue()), out);
                    }
                }
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(row.getClass().getName(), e);
            }
            out.writeEndObject();
        }
    }

    private static final class Reader extends JsonDeserializer<Object> implements ResolvableDeserializer {
        private final List<String> names;
        private final List<JavaType> types;
        private final List<JsonDeserializer<Object>> readers = new ArrayList<>();
        private final Constructor<?> constructor;

        Reader(Class<?> type) {
            names = fields(type).stream().map(RecordComponent::getName).toList();
            types = fields(type).stream()
                    .map(field -> SORTED.constructType(field.getGenericType()))
                    .toList();
            try {
                constructor = type.getDeclaredConstructor(Stream.of(type.getRecordComponents())
                        .limit(names.size() + 1L)
                        .map(RecordComponent::getType)
                        .toArray(Class<?>[]::new));
            } catch (NoSuchMethodException e) {
                throw new LinkageError(type.getName() + " has no constructor for its JSON", e);
            }
        }

        @Override
        public void resolve(DeserializationContext context) throws JsonMappingException {
            for (JavaType type : types) {
                readers.add(context.findRootValueDeserializer(type));
            }
        }

        @Override
        public boolean isCachable() {
            return true;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            @Nullable Object[] values = new Object[names.size() + 1];
            Map<String, String> unknown = new HashMap<>();
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                int index = names.indexOf(name);
                in.nextToken();
                if (index < 0) {
                    keep(name, context.readTree(in), unknown);
                } else if (types.get(index).hasRawClass(VmPolicy.class)) {
                    ObjectNode policy = (ObjectNode) context.readTree(in);
                    // readTreeAsValue would inspect the class again for each row.
                    try (JsonParser fields = policy.traverse(in.getCodec())) {
                        fields.nextToken();
                        values[index] = readers.get(index).deserialize(fields, context);
                    }
                    if (!policy.remove(POLICY_FIELDS).removeNulls().isEmpty()) {
                        keep(name, policy, unknown);
                    }
                } else if (!in.hasToken(JsonToken.VALUE_NULL)) {
                    values[index] = readers.get(index).deserialize(in, context);
                }
            }
            values[names.size()] = unknown.isEmpty() ? UnknownFields.NONE : new UnknownFields(unknown);
            try {
                return constructor.newInstance(values);
            } catch (ReflectiveOperationException e) {
                throw JsonMappingException.from(in, "the catalog refuses its values", e.getCause());
            }
        }

        /** A null says no more than an absent field. */
        private static void keep(String name, JsonNode value, Map<String, String> unknown) throws IOException {
            if (!value.isNull() && isWithin(DEPTH_MAX, value)) {
                unknown.put(name, SORTED.writeValueAsString(value));
            }
        }

        private static boolean isWithin(int depth, JsonNode value) {
            return depth >= 0 && value.valueStream().allMatch(inner -> isWithin(depth - 1, inner));
        }
    }
}
