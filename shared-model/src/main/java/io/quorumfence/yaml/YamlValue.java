package io.quorumfence.yaml;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A value of a configuration file and its line, for error messages. Aliases and merge keys are resolved. Immutable. */
public sealed interface YamlValue {
    /** Parses one document, or throws {@link YamlSyntaxException}. */
    static YamlValue parse(String text) {
        return new YamlParser(text).document();
    }

    /** The line of the value's key, or of the value itself if it has no key; counted from 1. */
    int line();

    /** The value as new, mutable maps and lists of strings, numbers and booleans; null if it is empty. */
    @Nullable
    Object plain();

    /** Whether nothing was written here, as under a key whose lines are all commented out. */
    default boolean isEmpty() {
        return this instanceof Scalar scalar && scalar.plain() == null;
    }

    /**
     * A single value.
     *
     * @param written the text in the file, without quotes
     * @param plain what YAML makes of it: {@code off} is false and {@code 0x10} is 16
     */
    record Scalar(int line, String written, @Nullable Object plain) implements YamlValue {
        /** The whole number, quoted or not. */
        public Optional<Integer> number() {
            try {
                return Optional.of(Integer.valueOf(String.valueOf(plain).strip()));
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
        }

        /** The one of the given words that this value spells, in any letter case. YAML's false also spells off. */
        public Optional<String> among(Iterable<String> words) {
            return Spelling.match(written.strip(), words)
                    .or(() -> Spelling.match(String.valueOf(plain), words))
                    .or(() -> Boolean.FALSE.equals(plain) ? Spelling.match("off", words) : Optional.empty());
        }
    }

    /** A list. */
    record Sequence(int line, List<YamlValue> items) implements YamlValue {
        public Sequence {
            items = List.copyOf(items);
        }

        @Override
        public List<@Nullable Object> plain() {
            List<@Nullable Object> list = new ArrayList<>();
            items.forEach(item -> list.add(item.plain()));
            return list;
        }
    }

    /** Keys and values, in the order of the file. */
    record Mapping(int line, Map<String, YamlValue> entries) implements YamlValue {
        public Mapping {
            entries = Collections.unmodifiableMap(new LinkedHashMap<>(entries));
        }

        @Override
        public Map<String, @Nullable Object> plain() {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            entries.forEach((key, value) -> map.put(key, value.plain()));
            return map;
        }
    }
}
