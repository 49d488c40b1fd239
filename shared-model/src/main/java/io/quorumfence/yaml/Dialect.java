package io.quorumfence.yaml;

import java.util.Map;

/**
 * Tells {@link YamlSection} how to treat mistaken keys and empty values in one kind of configuration file.
 *
 * @param retired paths of keys that people expect, each with the key to use instead
 * @param emptyIsDefault whether a single value that is left empty means its default, or is refused
 */
public record Dialect(Map<String, String> retired, boolean emptyIsDefault) {

    public Dialect {
        retired = Map.copyOf(retired);
    }
}
