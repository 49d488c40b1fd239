package io.quorumfence.agent.journal;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The model's values as JSON: a record as its fields, an id as text, a value of a sealed interface with the name of its
 * type in front. Nothing has to be registered for a new event. Fields that this version does not know are passed over;
 * a field that is missing is an error unless it is optional, nullable or a flag. Any thread.
 */
final class ValueJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .annotationIntrospector(new ByShape())
            .visibility(PropertyAccessor.ALL, Visibility.NONE)
            .visibility(PropertyAccessor.FIELD, Visibility.ANY)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .defaultSetterInfo(JsonSetter.Value.forValueNulls(Nulls.FAIL, Nulls.FAIL))
            .withConfigOverride(Optional.class, type -> type.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.SET)))
            .withConfigOverride(boolean.class, type -> type.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.SET)))
            .addModule(new SimpleModule("values")
                    .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                    .addSerializer(Duration.class, ToStringSerializer.instance)
                    .addDeserializer(Duration.class, new DurationReader())
                    .addSerializer(Optional.class, new OptionalWriter())
                    .addDeserializer(Optional.class, new OptionalReader(null))
                    .addKeyDeserializer(VmId.class, new VmKeyReader()))
            .addModule(RepeatsJson.module())
            .build();

    private ValueJson() {}

    /** @param repeats null for a value that refers to no other line */
    static void write(JsonGenerator out, Object value, @Nullable Repeats repeats) throws IOException {
        MAPPER.writer().withAttribute(Repeats.class, repeats).writeValue(out, value);
    }

    /**
     * @param earlier the large values of the lines that were read before
     * @return empty for a type that a newer version wrote
     * @throws IllegalArgumentException if the value is damaged; it names the field
     */
    static <T> Optional<T> read(JsonNode node, Class<T> type, RepeatsJson.Earlier earlier) {
        try {
            return Optional.ofNullable(
                    MAPPER.reader().withAttribute(Repeats.class, earlier).treeToValue(node, type));
        } catch (JsonProcessingException e) {
            List<JsonMappingException.Reference> path = e instanceof JsonMappingException at ? at.getPath() : List.of();
            if (e instanceof InvalidTypeIdException && path.isEmpty()) {
                return Optional.empty();
            }
            String fields = path.stream()
                    .filter(step -> step.getFrom() instanceof Class<?>)
                    .map(step -> ((Class<?>) step.getFrom()).getSimpleName() + "." + step.getFieldName() + ": ")
                    .collect(Collectors.joining());
            throw new IllegalArgumentException(fields + e.getOriginalMessage(), e);
        }
    }

    /** Stands in for the annotations that the model does not have. */
    private static final class ByShape extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated of) {
            Class<?> type = of.getRawType();
            boolean isNamed = type.isInterface()
                    ? type.isSealed()
                    : type.isRecord() && Stream.of(type.getInterfaces()).anyMatch(Class::isSealed);
            return of instanceof AnnotatedClass && isNamed
                    ? JsonTypeInfo.Value.construct(
                            JsonTypeInfo.Id.SIMPLE_NAME, JsonTypeInfo.As.PROPERTY, "type", null, false, true)
                    : null;
        }

        @Override
        public List<NamedType> findSubtypes(Annotated of) {
            return Stream.ofNullable(of.getRawType().getPermittedSubclasses())
                    .flatMap(Stream::of)
                    .map(NamedType::new)
                    .toList();
        }

        @Override
        public @Nullable Boolean hasAsValue(Annotated of) {
            return of instanceof AnnotatedField field && isId(field.getDeclaringClass()) ? true : null;
        }

        @Override
        public @Nullable Object findSerializer(Annotated of) {
            return hasAsValue(of) == null ? null : ToStringSerializer.instance;
        }

        @Override
        public JsonCreator.@Nullable Mode findCreatorAnnotation(MapperConfig<?> config, Annotated of) {
            return of instanceof AnnotatedConstructor && isId(of.getRawType()) ? JsonCreator.Mode.DELEGATING : null;
        }

        @Override
        public JsonSetter.Value findSetterInfo(Annotated of) {
            boolean isNullable = of instanceof AnnotatedParameter parameter
                    && parameter.getMember() instanceof Constructor<?> constructor
                    && constructor.getDeclaringClass().isRecord()
                    && constructor
                            .getDeclaringClass()
                            .getRecordComponents()[parameter.getIndex()]
                            .getAnnotatedType()
                            .isAnnotationPresent(Nullable.class);
            return isNullable ? JsonSetter.Value.forValueNulls(Nulls.SET) : super.findSetterInfo(of);
        }

        /** An id is a record that only gives a value a type of its own. */
        private static boolean isId(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            return components != null
                    && components.length == 1
                    && components[0].getName().equals("value");
        }
    }

    @SuppressWarnings("rawtypes") // as the class that it is registered for
    private static final class OptionalWriter extends JsonSerializer<Optional> {
        @Override
        public void serialize(Optional value, JsonGenerator out, SerializerProvider provider) throws IOException {
            provider.defaultSerializeValue(value.isPresent() ? value.get() : null, out);
        }
    }

    private static final class OptionalReader extends JsonDeserializer<Optional<?>> implements ContextualDeserializer {
        private final @Nullable JavaType content;

        OptionalReader(@Nullable JavaType content) {
            this.content = content;
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty property) {
            return new OptionalReader(context.getContextualType().containedType(0));
        }

        @Override
        public Optional<?> deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return Optional.of(context.readValue(in, content));
        }

        @Override
        public Optional<?> getNullValue(DeserializationContext context) {
            return Optional.empty();
        }
    }

    private static final class DurationReader extends JsonDeserializer<Duration> {
        @Override
        public Duration deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return Duration.parse(in.getText());
        }
    }

    private static final class VmKeyReader extends KeyDeserializer {
        @Override
        public VmId deserializeKey(String key, DeserializationContext context) {
            return VmId.of(key);
        }
    }
}
