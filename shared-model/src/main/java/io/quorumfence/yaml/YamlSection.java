package io.quorumfence.yaml;

import io.quorumfence.config.ConfigException;
import io.quorumfence.config.DeadlineRules;
import io.quorumfence.config.DurationText;
import io.quorumfence.yaml.YamlValue.Mapping;
import io.quorumfence.yaml.YamlValue.Scalar;
import io.quorumfence.yaml.YamlValue.Sequence;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * One mapping of a YAML file. Every key that is asked for is remembered; {@link #end} refuses the others by name, so
 * that a misspelt setting is never silently a default. Whatever is wrong is a {@link ConfigException} with the key's
 * path.
 */
public final class YamlSection {
    private static final Mapping NOTHING = new Mapping(1, Map.of());

    private final String path;
    private final Mapping mapping;
    private final Ledger ledger;
    private final Dialect dialect;
    private final Set<String> asked = new TreeSet<>();

    private YamlSection(String path, YamlValue value, Ledger ledger, Dialect dialect) {
        if (!(value instanceof Mapping keys)) {
            throw new ConfigException((path.isEmpty() ? "the file" : path) + ": must be a mapping of keys to values");
        }
        this.path = path;
        this.mapping = keys;
        this.ledger = ledger;
        this.dialect = dialect;
        keys.entries().forEach((key, entry) -> ledger.written(at(key), entry.line()));
    }

    /**
     * Reads a whole document, and refuses the keys that {@code read} did not ask for.
     *
     * @param file the name under which the ledger lists the values' source
     * @throws IllegalArgumentException with one line that names the key or the line, but not the file
     */
    public static <T> T read(String file, String text, Dialect dialect, Function<YamlSection, T> read) {
        return new YamlSection("", YamlValue.parse(text), new Ledger(file), dialect).whole(read);
    }

    private <T> T whole(Function<YamlSection, T> read) {
        T value = read.apply(this);
        end();
        return value;
    }

    public Ledger ledger() {
        return ledger;
    }

    public String at(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    public ConfigException wrong(String key, String why) {
        return new ConfigException(at(key) + ": " + why);
    }

    /** A section or a list whose lines are all commented out counts as absent. */
    private Optional<YamlValue> node(String key) {
        asked.add(key);
        return Optional.ofNullable(mapping.entries().get(key)).filter(value -> !value.isEmpty());
    }

    private Optional<Scalar> single(String key) {
        if (!has(key) && mapping.entries().containsKey(key) && !dialect.emptyIsDefault()) {
            throw wrong(key, "is empty; give a value or leave the key out for the default");
        }
        return node(key).map(value -> scalar(at(key), value));
    }

    private <T> T need(Optional<T> value, String key) {
        return value.orElseThrow(() -> missing(key, ""));
    }

    /** A key that is there under another name is called by that one. */
    private ConfigException missing(String key, String what) {
        for (String name : mapping.entries().keySet()) {
            boolean meant = at(key).equals(dialect.retired().get(at(name))) || Spelling.isNear(name, key);
            if (meant && !asked.contains(name)) {
                return new ConfigException(refusal(name));
            }
        }
        return wrong(key, (mapping.entries().containsKey(key) ? "is empty" : "is missing") + what);
    }

    public boolean has(String key) {
        return node(key).isPresent();
    }

    public Optional<String> text(String key) {
        return hiddenText(key, text -> text);
    }

    public String text(String key, String fallback) {
        return text(key).orElseGet(() -> preset(key, fallback, fallback));
    }

    /** A text that must not be shown as it is: it may hold a secret. */
    public Optional<String> hiddenText(String key, Function<String, String> shown) {
        Optional<String> text = single(key).map(YamlSection::canonical);
        text.ifPresent(value -> ledger.read(at(key), shown.apply(value)));
        return text;
    }

    private <T> T preset(String key, T value, String shown) {
        ledger.preset(at(key), shown);
        return value;
    }

    private static Scalar scalar(String at, YamlValue value) {
        if (!(value instanceof Scalar scalar)
                || scalar.isEmpty()
                || scalar.written().isBlank()) {
            throw new ConfigException(at + ": must be a single value");
        }
        return scalar;
    }

    /** Ids on the storages were made from this form, so an unquoted {@code 007} stays 7. */
    private static String canonical(Scalar scalar) {
        return String.valueOf(scalar.plain());
    }

    public String needText(String key) {
        return need(node(key).flatMap(given -> text(key)), key);
    }

    /** A text that is an id or another type of its own. */
    public <T> T need(String key, Function<String, T> type) {
        return typed(at(key), needText(key), type);
    }

    private static <T> T typed(String at, String text, Function<String, T> type) {
        try {
            return type.apply(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(at + ": " + e.getMessage());
        }
    }

    /** A path on this host; relative ones would depend on where the agent was started. */
    public Optional<Path> absolute(String key) {
        Optional<Path> value = text(key).map(text -> typed(at(key), text, Path::of));
        if (value.isPresent() && !value.get().isAbsolute()) {
            throw wrong(key, "'" + value.get() + "' must be an absolute path");
        }
        return value;
    }

    public Path absolute(String key, Path fallback) {
        return absolute(key).orElseGet(() -> preset(key, fallback, fallback.toString()));
    }

    public Path needAbsolute(String key) {
        return need(node(key).flatMap(given -> absolute(key)), key);
    }

    /** Any number of paths; none when the key is left out. */
    public List<Path> absolutes(String key) {
        List<Path> paths = node(key).isPresent() ? texts(key, Path::of) : List.of();
        for (Path path : paths) {
            if (!path.isAbsolute()) {
                throw wrong(key, "'" + path + "' must be an absolute path");
            }
        }
        return paths;
    }

    public int number(String key, int fallback, int min, int max) {
        Optional<Scalar> value = single(key);
        if (value.isEmpty()) {
            return preset(key, fallback, Integer.toString(fallback));
        }
        int number = value.get()
                .number()
                .filter(n -> n >= min && n <= max)
                .orElseThrow(() ->
                        wrong(key, "'" + value.get().written() + "' must be a whole number, " + min + " to " + max));
        ledger.read(at(key), Integer.toString(number));
        return number;
    }

    /** True, yes or on; false, no or off. */
    public boolean flag(String key, boolean fallback) {
        return choice(key, fallback, new TreeMap<>(Map.of("true", true, "false", false)));
    }

    /** A duration without limits of its own: the rules between the deadlines judge it. */
    public Duration duration(String key, Duration fallback) {
        return text(key)
                .map(text -> DurationText.parse(at(key), text))
                .orElseGet(() -> preset(key, fallback, DurationText.of(fallback)));
    }

    public Duration duration(String key, Duration fallback, Duration min, Duration max) {
        Duration value = duration(key, fallback);
        DeadlineRules.range(at(key), value, min, max);
        return value;
    }

    public <E> E choice(String key, E fallback, Map<String, E> words) {
        return choice(key, words).orElseGet(() -> preset(key, fallback, wordOf(fallback, words)));
    }

    private static <E> String wordOf(E value, Map<String, E> words) {
        return words.entrySet().stream()
                .filter(entry -> entry.getValue().equals(value))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("not accepted");
    }

    public <E> E needChoice(String key, Map<String, E> words) {
        return choice(key, words)
                .orElseThrow(() -> missing(key, "; must be one of " + String.join(", ", words.keySet())));
    }

    /** One of the given words. */
    public <E> Optional<E> choice(String key, Map<String, E> words) {
        return single(key).map(value -> {
            String word = value.among(words.keySet())
                    .orElseThrow(() -> wrong(
                            key,
                            "'" + value.written() + "' must be one of " + String.join(", ", words.keySet())
                                    + Spelling.nearest(value.written(), words.keySet())
                                            .map(near -> "; did you mean '" + near + "'?")
                                            .orElse("")));
            ledger.read(at(key), word);
            return words.get(word);
        });
    }

    /** The constants of an enum under the names that files use: lower case, with dashes. */
    public static <E extends Enum<E>> Map<String, E> words(E[] constants) {
        Map<String, E> words = new LinkedHashMap<>();
        for (E constant : constants) {
            words.put(constant.name().toLowerCase(Locale.ROOT).replace('_', '-'), constant);
        }
        return words;
    }

    public Optional<YamlSection> section(String key) {
        return node(key).map(value -> new YamlSection(at(key), value, ledger, dialect));
    }

    /** Reads a section to its end, an absent one as if it were empty. */
    public <T> T in(String key, Function<YamlSection, T> read) {
        return new YamlSection(at(key), node(key).orElse(NOTHING), ledger, dialect).whole(read);
    }

    /** The whole section, unchecked, for settings that another program will read. */
    public Mapping unread() {
        asked.addAll(mapping.entries().keySet());
        return mapping;
    }

    public <T> List<T> list(String key, Function<YamlSection, T> item) {
        List<T> items = new ArrayList<>();
        for (YamlValue value : array(key)) {
            items.add(new YamlSection(at(key) + "[" + items.size() + "]", value, ledger, dialect).whole(item));
        }
        return items;
    }

    public <T> List<T> texts(String key, Function<String, T> type) {
        List<T> items = new ArrayList<>();
        for (YamlValue value : array(key)) {
            String at = at(key) + "[" + items.size() + "]";
            items.add(typed(at, canonical(scalar(at, value)), type));
        }
        ledger.read(at(key), items.toString());
        return items;
    }

    /** The words of a command line, as they are given to the kernel; a shell never sees them. */
    public List<String> command(String key, List<String> fallback) {
        if (node(key).isEmpty()) {
            return preset(key, fallback, fallback.toString());
        }
        List<String> words = texts(key, text -> text);
        if (words.isEmpty() || !words.get(0).startsWith("/")) {
            throw wrong(key, "must be a list: an absolute path and its arguments");
        }
        return words;
    }

    /** The items of a list, unchecked. */
    public List<YamlValue> array(String key) {
        if (!(need(node(key), key) instanceof Sequence list)) {
            throw wrong(key, "must be a list");
        }
        return list.items();
    }

    /** A mapping whose keys are names of the operator's own. */
    public <K> Map<K, String> map(String key, Function<String, K> type) {
        if (!(need(node(key), key) instanceof Mapping names)) {
            throw wrong(key, "must be a mapping of names to values");
        }
        Map<K, String> map = new LinkedHashMap<>();
        names.entries().forEach((name, value) -> {
            String at = at(key) + "." + name;
            map.put(typed(at, name, type), canonical(scalar(at, value)));
        });
        return map;
    }

    /** Refuses what nobody asked for. */
    public void end() {
        mapping.entries().keySet().forEach(key -> {
            if (!asked.contains(key)) {
                throw new ConfigException(refusal(key));
            }
        });
    }

    private String refusal(String key) {
        String successor = dialect.retired().get(at(key));
        if (successor != null) {
            return "'" + at(key) + "' is not a key of this version; use '" + successor + "'";
        }
        String where = path.isEmpty() ? "top level" : path;
        String hint = Spelling.nearest(key, asked)
                .map(near -> "; did you mean '" + near + "'?")
                .orElseGet(() -> "; known there: " + String.join(", ", asked));
        return "unknown key '" + key + "' in " + where + hint;
    }
}
