package io.quorumfence.model.recovery;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a catalog record that only a later release knows. They are stored and passed on, and an edited copy of
 * the record keeps them. A record that is made afresh has none.
 *
 * <p>The components before this one are the record's fields in JSON. {@link CatalogCodec} spells those after it.
 *
 * @param json each field's value as JSON text with sorted keys. Fields are taken in the order of their names, and one
 *     that would exceed {@link #CHARS_MAX} is left out
 */
public record UnknownFields(Map<String, String> json) {
    public static final UnknownFields NONE = new UnknownFields(Map.of());

    /** For the names and values of one record. */
    static final int CHARS_MAX = 4_096;

    public UnknownFields {
        Map<String, String> kept = new TreeMap<>();
        int left = CHARS_MAX;
        for (Map.Entry<String, String> field : new TreeMap<>(json).entrySet()) {
            int chars = field.getKey().length() + field.getValue().length();
            if (chars <= left) {
                kept.put(field.getKey(), field.getValue());
                left -= chars;
            }
        }
        json = kept.isEmpty() ? Map.of() : Collections.unmodifiableMap(kept);
    }

    /** As a release has them that does not know this field either. */
    UnknownFields with(String name, @Nullable Boolean value) {
        if (value == null) {
            return this;
        }
        Map<String, String> all = new TreeMap<>(json);
        all.put(name, value.toString());
        return new UnknownFields(all);
    }
}
