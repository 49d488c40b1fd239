package io.quorumfence.agent.config;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.DeadlineRules;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * The keys of CloudStack's {@code agent.properties} that concern self-fencing, read as CloudStack reads them: in the
 * syntax of {@link Properties}, with a blank value for the default. An unknown value of these keys is refused by name.
 */
public final class AgentProperties {
    static final String ACTION = "kvm.heartbeat.fence.action";
    static final String FAILURES = "kvm.heartbeat.fence.consecutive.failures";
    static final String COOLDOWN = "kvm.heartbeat.fence.cooldown.seconds";
    static final String REACTION = "reboot.host.and.alert.management.on.heartbeat.timeout";

    private static final String EVENTS = "libvirt.events.enabled";
    private static final String SCRIPTS = "kvm.scripts.dir";
    private static final List<String> KEYS = List.of(ACTION, FAILURES, COOLDOWN, REACTION, SCRIPTS);
    private static final List<SelfFenceAction> ACTIONS = List.of(
            SelfFenceAction.REBOOT,
            SelfFenceAction.GRACEFUL_REBOOT,
            SelfFenceAction.RESTART_AGENT,
            SelfFenceAction.LOG_ONLY,
            SelfFenceAction.STOP_VMS);

    /** A value and where it stands. */
    record Given<T>(T value, String source) {}

    private record Raw(String text, String source) {}

    private final Optional<String> file;
    private final Map<String, Raw> found;

    private AgentProperties(Optional<String> file, Map<String, Raw> found) {
        this.file = file;
        this.found = found;
    }

    public static AgentProperties none() {
        return new AgentProperties(Optional.empty(), Map.of());
    }

    /** @throws StartException when it cannot be read */
    public static AgentProperties read(Path path) {
        return read(path, KEYS);
    }

    /**
     * Whether CloudStack learns of a stopped VM from libvirt's event. That key is no part of the agent's configuration.
     *
     * @throws StartException when the file cannot be read
     */
    public static boolean enablesEvents(Path path) {
        return read(path, List.of(EVENTS)).flag(EVENTS).map(Given::value).orElse(false);
    }

    private static AgentProperties read(Path path, List<String> keys) {
        try {
            return of(String.valueOf(path.getFileName()), TextFile.read(path), keys);
        } catch (IOException e) {
            throw StartException.unreadable("cannot read " + Causes.ofFile(path, e), e);
        }
    }

    /** Those of the file that agent.yaml names, where the command line gave none. */
    AgentProperties or(Optional<Path> named) {
        return found.isEmpty() ? named.map(AgentProperties::read).orElse(this) : this;
    }

    public static AgentProperties of(String file, String text) {
        return of(file, text, KEYS);
    }

    private static AgentProperties of(String file, String text, List<String> keys) {
        Map<String, Raw> found = new LinkedHashMap<>();
        List<String> lines = text.lines().toList();
        for (int first = 0, next; first < lines.size(); first = next) {
            next = endOfEntry(lines, first);
            String source = file + ":" + (first + 1);
            Properties entry = entry(String.join("\n", lines.subList(first, next)), source, keys);
            keys.stream()
                    .filter(entry::containsKey)
                    .forEach(
                            key -> found.put(key, new Raw(entry.getProperty(key).strip(), source)));
        }
        found.values().removeIf(raw -> raw.text.isEmpty());
        return new AgentProperties(Optional.of(file), found);
    }

    /** An odd number of backslashes at the end of a line continues it, except in a comment. */
    private static int endOfEntry(List<String> lines, int first) {
        int last = first;
        boolean comment = lines.get(first).matches("(?s)\\s*[#!].*");
        while (!comment
                && last + 1 < lines.size()
                && lines.get(last).replace("\\\\", "").endsWith("\\")) {
            last++;
        }
        return last + 1;
    }

    /** One entry at a time, because {@link Properties} keeps no line numbers. */
    private static Properties entry(String text, String source, List<String> keys) {
        Properties entry = new Properties();
        try {
            if (keys.stream().anyMatch(text::contains)) {
                entry.load(new StringReader(text));
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException(source + ": " + e.getMessage(), e);
        }
        if (entry.stringPropertyNames().stream().anyMatch(key -> key.contains("\u00A0"))) {
            throw new StartException(source + ": a no-break space stands in place of a space; type the line again");
        }
        return entry;
    }

    /** The keys that were read, as a properties file. */
    public String text() {
        StringBuilder text = new StringBuilder();
        found.forEach(
                (key, raw) -> text.append(key).append('=').append(raw.text).append('\n'));
        return text.toString();
    }

    /** Whether CloudStack resets this host itself when a storage is slow, which is its default. */
    public boolean cloudStackResets() {
        Raw scripts = found.get(SCRIPTS);
        boolean replaced = scripts != null && scripts.text.contains("/quorumfence-cloudstack/");
        return file.isPresent() && !replaced && !isBypassed();
    }

    private boolean isBypassed() {
        return !reaction().map(Given::value).orElse(true);
    }

    /** @param ownReaction whether agent.yaml sets {@code selfFence.reaction} */
    List<String> warnings(boolean ownReaction) {
        List<String> warnings = new ArrayList<>();
        if (cloudStackResets()) {
            warnings.add(file.orElseThrow() + ": CloudStack's own heartbeat script still resets this host when one"
                    + " storage is slow. Set " + REACTION + "=false there and selfFence.reaction: on in agent.yaml,"
                    + " together with the fencer settings of docs/reference/cloudstack.md");
        } else if (isBypassed() && !ownReaction) {
            warnings.add(file.orElseThrow() + ": " + REACTION
                    + "=false also switches self-fencing off, so this host is never fenced by time or by "
                    + "power. Set selfFence.reaction: on in agent.yaml (or off)");
        }
        action().filter(action -> action.value == SelfFenceAction.STOP_VMS)
                .ifPresent(action -> warnings.add(action.source + ": CloudStack does not know stop-vms and may take it"
                        + " for a hard reboot. Remove the line and set selfFence.action in agent.yaml"));
        return warnings;
    }

    Optional<Given<SelfFenceAction>> action() {
        return given(
                ACTION,
                "must be one of reboot, hard-reboot, graceful-reboot, restart-agent, log-only",
                text -> text.equals("hard-reboot")
                        ? Optional.of(SelfFenceAction.REBOOT)
                        : ACTIONS.stream()
                                .filter(action -> action.word().equals(text))
                                .findFirst());
    }

    Optional<Given<Integer>> failures() {
        return given(
                FAILURES,
                "must be a whole number, 1 to " + DeadlineRules.FAILURES_MAX,
                text -> number(text, 1, DeadlineRules.FAILURES_MAX));
    }

    Optional<Given<Duration>> cooldown() {
        int most = (int) DeadlineRules.COOLDOWN_MAX.toSeconds();
        return given(
                COOLDOWN,
                "must be a whole number of seconds, 0 to " + most,
                text -> number(text, 0, most).map(Duration::ofSeconds));
    }

    /** False is CloudStack's bypass: the reaction is off. */
    Optional<Given<Boolean>> reaction() {
        return flag(REACTION);
    }

    private Optional<Given<Boolean>> flag(String key) {
        return given(key, "must be true or false", text -> switch (text) {
            case "true", "yes", "y", "on", "1" -> Optional.of(true);
            case "false", "no", "n", "off", "0" -> Optional.of(false);
            default -> Optional.empty();
        });
    }

    private static Optional<Integer> number(String text, int min, int max) {
        if (!text.matches("[0-9]{1,6}")) {
            return Optional.empty();
        }
        int value = Integer.parseInt(text);
        return value < min || value > max ? Optional.empty() : Optional.of(value);
    }

    private interface Reading<T> {
        Optional<T> of(String text);
    }

    private <T> Optional<Given<T>> given(String key, String rule, Reading<T> reading) {
        Raw raw = found.get(key);
        if (raw == null) {
            return Optional.empty();
        }
        T value = reading.of(raw.text.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new StartException(raw.source + ": " + key + ": '" + raw.text + "' " + rule));
        return Optional.of(new Given<>(value, raw.source + " (" + key + ")"));
    }
}
