package io.quorumfence.agent.journal;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes any value of the model as JSON: a record as its fields, an id as text, a value of a sealed interface with the
 * name of its type in front. Nothing has to be registered for a new event.
 */
final class RecordWriter {
    static final String TYPE = "type";

    private final JsonGenerator out;

    /** Null for a value that refers to no other line. */
    private final @Nullable Repeats repeats;

    RecordWriter(JsonGenerator out, @Nullable Repeats repeats) {
        this.out = out;
        this.repeats = repeats;
    }

    /** @param declared the type as the reader will know it: it decides whether the name has to be written */
    void write(Object value, Type declared) throws IOException {
        if (repeats != null && Repeats.isLarge(value)) {
            writeLarge(value, declared, repeats);
        } else if (value instanceof Record record) {
            writeRecord(record, declared);
        } else if (value instanceof Optional<?> optional) {
            if (optional.isPresent()) {
                write(optional.get(), argument(declared, 0));
            } else {
                out.writeNull();
            }
        } else if (value instanceof Collection<?> items) {
            out.writeStartArray();
            for (Object item : items) {
                write(item, argument(declared, 0));
            }
            out.writeEndArray();
        } else if (value instanceof Map<?, ?> map) {
            writeMap(map, argument(declared, 1));
        } else {
            writePlain(value);
        }
    }

    private void writeLarge(Object value, Type declared, Repeats repeats) throws IOException {
        OptionalLong number = repeats.numberOf(value);
        out.writeStartObject();
        if (number.isPresent()) {
            out.writeNumberField(Repeats.SAME, number.getAsLong());
        } else {
            if (value instanceof List<?> list) {
                writeItems(list, argument(declared, 0), repeats);
            } else {
                writeFields((Record) value, declared);
            }
            out.writeNumberField(Repeats.AS, repeats.add(value));
        }
        out.writeEndObject();
    }

    private void writeItems(List<?> list, Type itemType, Repeats repeats) throws IOException {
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
                write(list.get(at), itemType);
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

    private void writeRecord(Record record, Type declared) throws IOException {
        RecordShape shape = RecordShape.of(record.getClass());
        if (shape.isId() && rawClass(declared) == record.getClass()) {
            out.writeString(text(record));
            return;
        }
        out.writeStartObject();
        writeFields(record, declared);
        out.writeEndObject();
    }

    private void writeFields(Record record, Type declared) throws IOException {
        RecordShape shape = RecordShape.of(record.getClass());
        if (rawClass(declared) != record.getClass()) {
            out.writeStringField(TYPE, record.getClass().getSimpleName());
        }
        for (RecordComponent component : shape.components()) {
            out.writeFieldName(component.getName());
            write(shape.get(record, component), RecordShape.resolved(component.getGenericType(), declared));
        }
    }

    private void writeMap(Map<?, ?> map, Type valueType) throws IOException {
        out.writeStartObject();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.writeFieldName(text(entry.getKey()));
            write(entry.getValue(), valueType);
        }
        out.writeEndObject();
    }

    private void writePlain(Object value) throws IOException {
        if (value instanceof Long || value instanceof Integer || value instanceof Short) {
            out.writeNumber(((Number) value).longValue());
        } else if (value instanceof Double number) {
            out.writeNumber(number);
        } else if (value instanceof Boolean truth) {
            out.writeBoolean(truth);
        } else if (value instanceof byte[] bytes) {
            out.writeBinary(bytes);
        } else {
            out.writeString(text(value));
        }
    }

    /** Ids, enums, UUIDs and durations as text; read back by the type. */
    private static String text(Object value) {
        if (value instanceof Enum<?> word) {
            return word.name();
        }
        if (value instanceof Record record && RecordShape.of(record.getClass()).isId()) {
            RecordShape shape = RecordShape.of(record.getClass());
            return text(shape.get(record, shape.components().get(0)));
        }
        return value.toString();
    }

    static Class<?> rawClass(Type type) {
        if (type instanceof Class<?> raw) {
            return raw;
        }
        if (type instanceof ParameterizedType parameterized) {
            return (Class<?>) parameterized.getRawType();
        }
        throw new IllegalArgumentException("the journal cannot hold a " + type);
    }

    static Type argument(Type type, int index) {
        if (type instanceof ParameterizedType parameterized) {
            return parameterized.getActualTypeArguments()[index];
        }
        throw new IllegalArgumentException("the journal cannot hold a raw " + type);
    }
}
