package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.SettingsDrift;
import io.quorumfence.yaml.YamlSyntaxException;
import io.quorumfence.yaml.YamlValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A configuration file as a tree of maps, lists and plain values, so that {@code qf cell apply} can compare what a host
 * has with what the cell file asks for. Immutable. A path is keys between dots.
 */
record Settings(Map<String, Object> tree) {
    static final Settings NONE = new Settings(Map.of());

    private static final String UNSET = "unset";
    private static final List<String> NAMES = List.of("cell", "host", "id", "name");
    private static final Pattern SECRET = Pattern.compile("(?i).*(url|command|parameters).*");

    /** Empty unless the text is a YAML mapping. Keys that only hold anchors are left out. */
    static Optional<Settings> parse(String text) {
        try {
            return YamlValue.parse(text).plain() instanceof Map<?, ?> map ? Optional.of(of(map)) : Optional.empty();
        } catch (YamlSyntaxException e) {
            return Optional.empty();
        }
    }

    static Settings of(@Nullable Object value) {
        Map<String, Object> tree = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, inner) -> {
                if (inner != null && !String.valueOf(key).startsWith("x-")) {
                    tree.put(String.valueOf(key), inner);
                }
            });
        }
        return new Settings(tree);
    }

    Optional<Object> get(String path) {
        String[] keys = path.split("\\.", 2);
        Object value = tree.get(keys[0]);
        return keys.length == 1 ? Optional.ofNullable(value) : of(value).get(keys[1]);
    }

    /** A single value in its usual spelling; empty if there is none. */
    String text(String path) {
        return get(path).map(Settings::spelled).orElse("");
    }

    List<Settings> list(String path) {
        return get(path).orElse(null) instanceof List<?> items
                ? items.stream().map(Settings::of).toList()
                : List.of();
    }

    /** With this value, or without the key if the value is null. */
    Settings with(String path, @Nullable Object value) {
        String[] keys = path.split("\\.", 2);
        Map<String, Object> copy = new LinkedHashMap<>(tree);
        Object inner = keys.length == 1 ? value : of(tree.get(keys[0])).with(keys[1], value).tree;
        if (inner == null || (keys.length > 1 && Map.of().equals(inner))) {
            copy.remove(keys[0]);
        } else {
            copy.put(keys[0], inner);
        }
        return new Settings(copy);
    }

    Settings withList(String path, List<Settings> items) {
        return with(path, items.stream().map(Settings::tree).toList());
    }

    /** With the other's value at this path, or none if it has none. */
    Settings taking(String path, Settings other) {
        return with(path, other.get(path).orElse(null));
    }

    /** The given values win. Sections are merged, and lists replaced. */
    Settings under(Map<?, ?> given) {
        Map<String, Object> both = new LinkedHashMap<>(tree);
        of(given)
                .tree
                .forEach((key, value) -> both.merge(
                        key,
                        value,
                        (old, next) -> old instanceof Map<?, ?> && next instanceof Map<?, ?> section
                                ? of(old).under(section).tree
                                : next));
        return new Settings(both);
    }

    /** One key whose value differs. Values that may hold a secret are not shown. */
    record Difference(String key, String before, String after) {
        String shown(String value) {
            return value.equals(UNSET) || !SECRET.matcher(key).matches() ? value : "(not shown)";
        }

        @Override
        public String toString() {
            return key + ": " + shown(before) + " -> " + shown(after);
        }
    }

    /** What differs in the other, whatever the order of keys and the spelling of values. */
    List<Difference> differences(Settings other) {
        Map<String, String> before = new TreeMap<>();
        Map<String, String> after = new TreeMap<>();
        flatten("", tree, before);
        flatten("", other.tree, after);
        TreeSet<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        List<Difference> differences = new ArrayList<>();
        for (String key : keys) {
            if (!Objects.equals(before.get(key), after.get(key))) {
                differences.add(new Difference(key, before.getOrDefault(key, UNSET), after.getOrDefault(key, UNSET)));
            }
        }
        return differences;
    }

    private static void flatten(String path, @Nullable Object value, Map<String, String> flat) {
        if (value instanceof Map<?, ?>) {
            of(value).tree.forEach((key, inner) -> flatten(path.isEmpty() ? key : path + "." + key, inner, flat));
        } else if (value instanceof List<?> items && items.stream().anyMatch(Map.class::isInstance)) {
            for (int i = 0; i < items.size(); i++) {
                Settings item = of(items.get(i));
                Optional<String> key =
                        NAMES.stream().filter(item.tree::containsKey).findFirst();
                flatten(path + "[" + key.map(item::text).orElse(String.valueOf(i)) + "]", items.get(i), flat);
            }
        } else if (value instanceof List<?> items) {
            if (!items.isEmpty()) {
                flat.put(path, items.stream().map(String::valueOf).toList().toString());
            }
        } else if (value != null) {
            flat.put(path, spelled(value));
        }
    }

    private static String spelled(Object value) {
        return SettingsDrift.normal(String.valueOf(value));
    }

    /** Without the values, which may hold a webhook's secret. */
    @Override
    public String toString() {
        return tree.keySet().toString();
    }
}
