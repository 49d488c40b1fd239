package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Durations;
import io.quorumfence.yaml.TextFile;
import io.quorumfence.yaml.YamlSyntaxException;
import io.quorumfence.yaml.YamlValue;
import io.quorumfence.yaml.YamlValue.Mapping;
import io.quorumfence.yaml.YamlValue.Scalar;
import io.quorumfence.yaml.YamlValue.Sequence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** One value of a YAML file that remembers where it stands, so that every complaint can name file and line. */
final class Yaml {
    private final String file;
    private final YamlValue node;

    private Yaml(String file, YamlValue node) {
        this.file = file;
        this.node = node;
    }

    /** @param filled what is done to the file's text before it is parsed */
    static Yaml read(Path path, UnaryOperator<String> filled) {
        String name =
                path.getParent() == null ? path.toString() : path.getParent().getFileName() + "/" + path.getFileName();
        try {
            return parse(name, filled.apply(TextFile.read(path)));
        } catch (IOException e) {
            throw new ScenarioException(path + ": cannot be read (" + e.getMessage() + ")");
        }
    }

    static Yaml parse(String name, String text) {
        try {
            YamlValue root = YamlValue.parse(text);
            if (root.isEmpty()) {
                throw new ScenarioException(name + ": is empty");
            }
            return new Yaml(name, root);
        } catch (YamlSyntaxException e) {
            throw new ScenarioException(name + ": " + e.getMessage());
        }
    }

    int line() {
        return node.line();
    }

    ScenarioException wrong(String message) {
        return new ScenarioException(file + ":" + line() + ": " + message);
    }

    boolean isMap() {
        return node instanceof Mapping;
    }

    boolean isList() {
        return node instanceof Sequence;
    }

    /** A mapping; unknown keys are refused when the reader is done with it. */
    Keys keys(String what) {
        Map<String, Yaml> values = new LinkedHashMap<>();
        if (node instanceof Mapping mapping) {
            mapping.entries().forEach((key, value) -> values.put(key, new Yaml(file, value)));
        } else if (!node.isEmpty()) {
            throw wrong(what + " is a mapping (key: value)");
        }
        return new Keys(this, what, values);
    }

    /** A mapping, or a plain value that stands for the mapping with the one key {@code main}. */
    Keys keys(String what, String main) {
        return isMap() ? keys(what) : new Keys(this, what, Map.of(main, this));
    }

    String text() {
        return scalar().written();
    }

    private Scalar scalar() {
        if (!(node instanceof Scalar scalar)) {
            throw wrong("a single value is wanted here");
        }
        return scalar;
    }

    /** A list of texts; a single one stands for a list of one. */
    List<String> texts() {
        return isList() ? items().stream().map(Yaml::text).toList() : List.of(text());
    }

    List<Yaml> items() {
        if (node.isEmpty()) {
            return List.of();
        }
        if (!(node instanceof Sequence sequence)) {
            throw wrong("a list is wanted here");
        }
        return sequence.items().stream().map(item -> new Yaml(file, item)).toList();
    }

    int number() {
        return scalar().number().orElseThrow(() -> wrong("'" + text() + "' is no whole number"));
    }

    double decimal() {
        try {
            return Double.parseDouble(text());
        } catch (NumberFormatException e) {
            throw wrong("'" + text() + "' is no number");
        }
    }

    boolean flag() {
        return scalar().among(List.of("true", "false"))
                .map(Boolean::valueOf)
                .orElseThrow(() -> wrong("'" + text() + "' is neither true nor false"));
    }

    Duration duration() {
        try {
            return Durations.parse(text());
        } catch (IllegalArgumentException e) {
            throw wrong(String.valueOf(e.getMessage()));
        }
    }

    /** One of an enumeration's names, in lower case with hyphens. */
    String oneOf(List<String> allowed) {
        return scalar().among(allowed).orElseThrow(() -> wrong("'" + text() + "' is none of " + allowed));
    }

    /** The value on one line, for people. */
    String flow() {
        if (isMap()) {
            return keys("a value").all().entrySet().stream()
                    .map(entry -> entry.getKey() + ": " + entry.getValue().flow())
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return isList() ? items().stream().map(Yaml::flow).collect(Collectors.joining(", ", "[", "]")) : text();
    }

    /** The value as plain Java: for settings that are handed on to the product unread. */
    Object plain() {
        return Objects.requireNonNullElseGet(node.plain(), LinkedHashMap::new);
    }
}
