package io.quorumfence.yaml;

import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

/** Lets setup commands change one value in an operator's YAML file and keep its comments and layout. Pure. */
public final class YamlEdit {
    private YamlEdit() {}

    /**
     * Sets the key at this path to a plain word, adding the key and its sections if necessary.
     *
     * @throws IllegalArgumentException if the edit would change anything else, as it can with anchors
     */
    public static String set(String text, List<String> path, String word) {
        Object before = YamlValue.parse(text).plain();
        Object wanted = with(before, path, YamlValue.parse(word).plain());
        if (Objects.equals(before, wanted)) {
            return text;
        }
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE); // The parse above has bounded them.
        var documents = new Yaml(options).composeAll(new StringReader(text)).iterator();
        String edited = documents.hasNext() ? edit(text, documents.next(), path, word) : text;
        try {
            if (Objects.equals(YamlValue.parse(edited).plain(), wanted)) {
                return edited;
            }
        } catch (YamlSyntaxException e) {
            // The edit removed an anchor; reported below.
        }
        throw new IllegalArgumentException("cannot set " + String.join(".", path)
                + " without changing other keys; set it to " + word + " by hand");
    }

    private static String edit(String text, Node node, List<String> path, String word) {
        if (path.isEmpty()
                || !(node instanceof MappingNode mapping)
                || mapping.getValue().isEmpty()) {
            int start = text.offsetByCodePoints(0, node.getStartMark().getIndex());
            int end = text.offsetByCodePoints(0, node.getEndMark().getIndex());
            return text.substring(0, start) + (start == end ? " " : "") + inline(path, word) + text.substring(end);
        }
        List<String> rest = path.subList(1, path.size());
        for (NodeTuple tuple : mapping.getValue()) {
            if (tuple.getKeyNode() instanceof ScalarNode key && key.getValue().equals(path.get(0))) {
                return edit(text, tuple.getValueNode(), rest, word);
            }
        }
        var first = mapping.getValue().get(0).getKeyNode().getStartMark();
        String separator = mapping.getFlowStyle() == DumperOptions.FlowStyle.FLOW
                ? ", "
                : (text.contains("\r\n") ? "\r\n" : "\n") + " ".repeat(first.getColumn());
        int at = text.offsetByCodePoints(0, first.getIndex());
        return text.substring(0, at) + path.get(0) + ": " + inline(rest, word) + separator + text.substring(at);
    }

    private static String inline(List<String> path, String word) {
        return path.isEmpty() ? word : "{" + path.get(0) + ": " + inline(path.subList(1, path.size()), word) + "}";
    }

    private static @Nullable Object with(@Nullable Object tree, List<String> path, @Nullable Object value) {
        if (path.isEmpty()) {
            return value;
        }
        Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
        if (tree instanceof Map<?, ?> map) {
            copy.putAll(map);
        }
        copy.put(path.get(0), with(copy.get(path.get(0)), path.subList(1, path.size()), value));
        return copy;
    }
}
