package io.quorumfence.yaml;

import io.quorumfence.yaml.YamlValue.Mapping;
import io.quorumfence.yaml.YamlValue.Scalar;
import io.quorumfence.yaml.YamlValue.Sequence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/** Parses a configuration file into {@link YamlValue}s. Tags never construct objects. One text, one thread. */
final class YamlParser {
    /** The time that the scanner takes for one value grows with the square of its length. */
    private static final int CHARACTERS_MAX = 1 << 20;

    private static final int VALUES_MAX = 200_000;
    private static final int DEPTH_MAX = 50;
    private static final Set<String> TRUE = Set.of("true", "yes", "on");
    private static final String NO_BREAK = "[\u00A0\u2007\u202F]";

    /** A no-break space where the writer meant YAML's white space. Between two words it is part of the value. */
    private static final Pattern STRAY_SPACE = Pattern.compile("(^|[ :,-])" + NO_BREAK + "|" + NO_BREAK + "($|[ #])");

    private static final String NO_BREAK_ADVICE = "a no-break space stands in place of a space; type the line again";

    private final String text;
    private int values;

    YamlParser(String text) {
        this.text = text;
    }

    YamlValue document() {
        if (text.length() > CHARACTERS_MAX) {
            throw new YamlSyntaxException("is larger than the limit of 1 MiB for a YAML file");
        }
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(VALUES_MAX);
        try {
            return onlyDocument(new Composer(new ParserImpl(new StreamReader(text), options), new Resolver(), options));
        } catch (MarkedYAMLException e) {
            throw diagnose(e);
        } catch (ReaderException e) {
            int line = (int) text.substring(0, text.indexOf(e.getCodePoint()) + 1)
                    .lines()
                    .count();
            throw new YamlSyntaxException(
                    line, String.format("the control character U+%04X is not allowed", e.getCodePoint()));
        } catch (YAMLException e) {
            throw new YamlSyntaxException(1, String.valueOf(e.getMessage()));
        }
    }

    private YamlValue onlyDocument(Composer composer) {
        YamlValue document = new Scalar(1, "", null);
        while (composer.checkNode()) {
            Node node = composer.getNode();
            YamlValue next = value(node, line(node), 0);
            if (document.isEmpty()) {
                document = next;
            } else if (!next.isEmpty()) {
                throw new YamlSyntaxException(next.line(), "a second document begins; remove the '---' before it");
            }
        }
        return document;
    }

    /** The parser often stumbles some lines after an invisible character, and then blames something else. */
    private YamlSyntaxException diagnose(MarkedYAMLException e) {
        int line = e.getProblemMark() == null ? 1 : e.getProblemMark().getLine() + 1;
        List<String> lines = text.lines().limit(line).toList();
        for (int i = 0; i < lines.size(); i++) {
            String code = lines.get(i).replaceAll("\"[^\"]*\"|'[^']*'", "x").replaceFirst("(^| )#.*", "");
            if (STRAY_SPACE.matcher(code).find()) {
                return new YamlSyntaxException(i + 1, NO_BREAK_ADVICE);
            }
            if (i + 1 == line && (code.matches(" *\t.*") || e.getProblem().contains("TAB"))) {
                return new YamlSyntaxException(line, "a tab stands where YAML takes only spaces; replace it");
            }
        }
        return new YamlSyntaxException(line, e.getProblem().replaceAll("\\s+", " "));
    }

    private YamlValue value(Node node, int line, int depth) {
        if (++values > VALUES_MAX || depth > DEPTH_MAX) {
            throw new YamlSyntaxException(line, "an alias contains itself, or expands to too many values");
        }
        if (node instanceof MappingNode mapping) {
            return mapping(mapping, line, depth);
        }
        if (node instanceof SequenceNode sequence) {
            List<YamlValue> items = new ArrayList<>();
            for (Node item : sequence.getValue()) {
                items.add(value(item, line(item), depth + 1));
            }
            return new Sequence(line, items);
        }
        ScalarNode scalar = (ScalarNode) node;
        if (scalar.isPlain() && STRAY_SPACE.matcher(scalar.getValue()).find()) {
            throw new YamlSyntaxException(line(scalar), NO_BREAK_ADVICE);
        }
        return new Scalar(line, scalar.getValue(), resolve(scalar.getTag(), scalar.getValue()));
    }

    private Mapping mapping(MappingNode node, int line, int depth) {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        List<YamlValue> merged = new ArrayList<>();
        for (NodeTuple tuple : node.getValue()) {
            int keyLine = line(tuple.getKeyNode());
            if (!(value(tuple.getKeyNode(), keyLine, depth + 1) instanceof Scalar key)) {
                throw new YamlSyntaxException(keyLine, "a key must be plain text, not a list or a mapping");
            }
            YamlValue value = value(tuple.getValueNode(), keyLine, depth + 1);
            // A top-level key that begins with x- only holds anchors, as in Compose files.
            boolean holdsAnchors = depth == 0 && key.written().startsWith("x-");
            if (tuple.getKeyNode().getTag().equals(Tag.MERGE)) {
                merged.addAll(value instanceof Sequence several ? several.items() : List.of(value));
            } else if (!holdsAnchors && entries.put(key.written(), value) != null) {
                throw new YamlSyntaxException(keyLine, "Duplicate field '" + key.written() + "'");
            }
        }
        for (YamlValue source : merged) {
            if (!(source instanceof Mapping defaults)) {
                throw new YamlSyntaxException(source.line(), "'<<' takes a mapping or a list of mappings");
            }
            defaults.entries().forEach(entries::putIfAbsent);
        }
        return new Mapping(line, entries);
    }

    private static @Nullable Object resolve(Tag tag, String written) {
        if (tag.equals(Tag.NULL)) {
            return null;
        }
        if (tag.equals(Tag.BOOL)) {
            return TRUE.contains(written.toLowerCase(Locale.ROOT));
        }
        String digits = written.replace("_", "");
        try {
            if (tag.equals(Tag.INT)) {
                return digits.startsWith("0b") ? Long.valueOf(digits.substring(2), 2) : Long.decode(digits);
            }
            return tag.equals(Tag.FLOAT) ? Double.valueOf(digits) : written;
        } catch (NumberFormatException e) {
            return written; // YAML 1.1 takes some IPv6 addresses for base-60 numbers.
        }
    }

    private static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }
}
