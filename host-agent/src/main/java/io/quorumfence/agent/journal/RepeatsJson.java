package io.quorumfence.agent.journal;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Makes Jackson write each large list or cell record once, and read it back from its number ({@link Repeats}). */
final class RepeatsJson {
    private RepeatsJson() {}

    /** The large values of the lines that were read, by their number. One for each reading of a journal. */
    static final class Earlier {
        private final NavigableMap<Long, Object> values = new TreeMap<>();

        private Object get(JsonNode number) {
            Object value = values.get(number.asLong());
            if (value == null) {
                throw new IllegalArgumentException("value " + number + " stands in a line that was not read");
            }
            return value;
        }

        private void put(long number, Object value) {
            values.put(number, value);
            // Numbers begin anew with each process.
            values.tailMap(number, false).clear();
            values.headMap(number - 2 * Repeats.REACH).clear();
        }
    }

    @SuppressWarnings("serial") // nothing serializes a mapper
    static SimpleModule module() {
        return new SimpleModule("repeats")
                .setSerializerModifier(new BeanSerializerModifier() {
                    @Override
                    public JsonSerializer<?> modifySerializer(
                            SerializationConfig config, BeanDescription bean, JsonSerializer<?> usual) {
                        return bean.getBeanClass() == CellRecord.class
                                ? new Writer(usual.unwrappingSerializer(NameTransformer.NOP))
                                : usual;
                    }
                })
                .addSerializer(List.class, new Writer(null))
                .setDeserializerModifier(new BeanDeserializerModifier() {
                    @Override
                    public JsonDeserializer<?> modifyDeserializer(
                            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
                        return bean.getBeanClass() == CellRecord.class ? new Reader(usual, bean.getType()) : usual;
                    }

                    @Override
                    public JsonDeserializer<?> modifyCollectionDeserializer(
                            DeserializationConfig config,
                            CollectionType type,
                            BeanDescription bean,
                            JsonDeserializer<?> usual) {
                        return type.isTypeOrSubTypeOf(List.class) ? new Reader(usual, type) : usual;
                    }
                });
    }

    private static final class Writer extends JsonSerializer<Object> {
        /** Writes a record's fields without its braces; null for lists. */
        private final @Nullable JsonSerializer<Object> fields;

        @SuppressWarnings("unchecked")
        Writer(@Nullable JsonSerializer<?> fields) {
            this.fields = (JsonSerializer<Object>) fields;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider values) throws IOException {
            if (values.getAttribute(Repeats.class) instanceof Repeats repeats && Repeats.isLarge(value)) {
                writeLarge(value, out, values, repeats);
            } else if (fields != null) {
                out.writeStartObject();
                fields.serialize(value, out, values);
                out.writeEndObject();
            } else {
                out.writeStartArray();
                for (Object item : (List<?>) value) {
                    values.defaultSerializeValue(item, out);
                }
                out.writeEndArray();
            }
        }

        private void writeLarge(Object value, JsonGenerator out, SerializerProvider values, Repeats repeats)
                throws IOException {
            OptionalLong number = repeats.numberOf(value);
            out.writeStartObject();
            if (number.isPresent()) {
                out.writeNumberField(Repeats.SAME, number.getAsLong());
            } else {
                if (fields != null) {
                    fields.serialize(value, out, values);
                } else {
                    writeItems((List<?>) value, out, values, repeats);
                }
                out.writeNumberField(Repeats.AS, repeats.add(value));
            }
            out.writeEndObject();
        }

        private static void writeItems(List<?> list, JsonGenerator out, SerializerProvider values, Repeats repeats)
                throws IOException {
            // An element that is written as an array could be taken for a run.
            Optional<Repeats.Numbered> like = list.get(0) instanceof Record ? repeats.like(list) : Optional.empty();
            List<?> base = like.isPresent() ? like.get().list() : List.of();
            Map<Object, Integer> places = new HashMap<>();
            for (int place = 0; place < base.size(); place++) {
                places.put(base.get(place), place);
            }
            if (like.isPresent()) {
                out.writeNumberField(Repeats.OF, like.get().number());
            }
            out.writeArrayFieldStart(Repeats.ITEMS);
            int at = 0;
            while (at < list.size()) {
                Integer from = places.get(list.get(at));
                int length = 1;
                if (from == null) {
                    values.defaultSerializeValue(list.get(at), out);
                } else {
                    while (at + length < list.size()
                            && from + length < base.size()
                            && list.get(at + length).equals(base.get(from + length))) {
                        length++;
                    }
                    out.writeArray(new int[] {from, length}, 0, 2);
                }
                at += length;
            }
            out.writeEndArray();
        }
    }

    private static final class Reader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1;

        private final JavaType type;

        Reader(JsonDeserializer<?> usual, JavaType type) {
            super(usual);
            this.type = type;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new Reader(usual, type);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.hasToken(JsonToken.START_OBJECT)) {
                return super.deserialize(in, context);
            }
            Earlier earlier = (Earlier) context.getAttribute(Repeats.class);
            JsonNode node = context.readTree(in);
            if (node.has(Repeats.SAME)) {
                return earlier.get(node.get(Repeats.SAME));
            }
            JsonParser whole = node.traverse();
            whole.nextToken();
            Object value = node.has(Repeats.ITEMS) ? items(node, context, earlier) : super.deserialize(whole, context);
            if (node.has(Repeats.AS)) {
                earlier.put(node.get(Repeats.AS).asLong(), value);
            }
            return value;
        }

        private List<Object> items(JsonNode node, DeserializationContext context, Earlier earlier) throws IOException {
            List<Object> items = new ArrayList<>();
            List<?> base = node.has(Repeats.OF) && earlier.get(node.get(Repeats.OF)) instanceof List<?> list
                    ? list
                    : List.of();
            for (JsonNode item : node.get(Repeats.ITEMS)) {
                if (node.has(Repeats.OF) && item.isArray()) {
                    long from = item.path(0).asLong(-1);
                    long length = item.path(1).asLong(-1);
                    if (from < 0 || length < 0 || length > base.size() - from) {
                        throw new IllegalArgumentException("run " + item + " of a list of " + base.size());
                    }
                    items.addAll(base.subList((int) from, (int) (from + length)));
                } else {
                    items.add(context.readTreeAsValue(item, type.getContentType()));
                }
            }
            return items;
        }
    }
}
