package io.quorumfence.lab.scenario;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.watch.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** One scenario step from the command line, for a lab that is up. */
public final class SingleStep {
    private static final String SOURCE = "arguments";

    private final String verb;
    private final Yaml value;
    private final Action action;

    /**
     * @param words one value in YAML, or {@code KEY=VALUE} words after an optional host; commas make a list
     * @throws ScenarioException if the step is wrong, or names something that the lab does not have
     */
    public SingleStep(String verb, List<String> words, LabPlan plan) {
        Cast cast = new Cast(
                plan.hosts(),
                plan.storages().stream().map(LabPlan.Storage::id).toList(),
                plan.vms().stream().collect(Collectors.toMap(vm -> vm, vm -> "nobody")),
                plan.coordinators());
        this.verb = verb;
        try {
            this.value = Yaml.parse(SOURCE, yaml(words));
            this.action = Verbs.read(verb, value, value, cast);
        } catch (ScenarioException e) {
            throw new ScenarioException(String.valueOf(e.getMessage())
                    .replaceFirst("^" + SOURCE + "(:\\d+)?: ", "")
                    .replace("the scenario has", "the lab has")
                    .replace("known: together, ", "known: "));
        }
    }

    private static String yaml(List<String> words) {
        String joined = String.join(" ", words);
        if (joined.startsWith("{") || joined.startsWith("[")) {
            return joined;
        }
        if (words.size() == 1 && !joined.contains("=")) {
            return valueOf(joined).toString();
        }
        ObjectNode keys = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            int equals = word.indexOf('=');
            if (equals < 0 && i > 0) {
                throw new ScenarioException("'" + word + "' is not KEY=VALUE");
            }
            String key = equals < 0 ? "host" : word.substring(0, equals);
            if (keys.replace(key, valueOf(word.substring(equals + 1))) != null) {
                throw new ScenarioException("'" + key + "' is given twice");
            }
        }
        return keys.toString();
    }

    /** Names with commas between them are a list; anything else stays text. */
    private static JsonNode valueOf(String text) {
        if (!text.matches("[\\w-]+(,[\\w-]+)+")) {
            return JsonNodeFactory.instance.textNode(text);
        }
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        List.of(text.split(",", -1)).forEach(list::add);
        return list;
    }

    /** The step as a scenario would have it. */
    public String text() {
        return verb + ": " + value.flow();
    }

    /** Blocks until the step has taken effect. */
    public void play(Lab lab) {
        try (LiveCell cell = LiveCell.on(lab, new Timeline())) {
            // Some steps ask the observers where a VM runs or who has claimed a host.
            LiveCell.reached(() -> !lab.plan().agents() || cell.record().isPresent(), Duration.ofSeconds(3));
            action.play(new Stage(cell), verb);
        }
    }
}
