package io.quorumfence.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Extended;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The answers keep every field and value that they had in the released API, with null and absent told apart. Each line
 * of the file is a step of {@link ApiTour}, a tab and the answer. Sentences and times stand there as their type.
 */
@Extended
class ReleasedAnswersTest {
    private static final Path PINNED = Path.of("src/test/resources/released/answers.txt");
    private static final Pattern VARIES = Pattern.compile(".*Ms|at|seq|management|storage|redeemUrl|queued|title|detail"
            + "|saw|text|limit|wouldChange|awaiting|agentDetail|trouble");

    /** Lists of sentences, whose number may change too. */
    private static final Set<String> SENTENCES = Set.of("problems");

    /** CHANGELOG.md announces these: a cell is critical until the VMs of its failed host are back. */
    private static final List<String> ANNOUNCED = List.of(
            "GET /v1/hosts fenced.body.verdict was degraded and is critical",
            "GET /v1/hosts fenced.body.cells[0].verdict was degraded and is critical");

    private static Object masked(String name, Object value) {
        if (value instanceof JsonObject object) {
            JsonObject masked = new JsonObject();
            object.forEach(field -> masked.put(field.getKey(), masked(field.getKey(), field.getValue())));
            if (object.containsKey("atMs")) {
                masked.put("id", "<text>");
            }
            return masked;
        }
        if (value instanceof JsonArray array) {
            return SENTENCES.contains(name)
                    ? (array.isEmpty() ? "<none>" : "<texts>")
                    : new JsonArray(
                            array.stream().map(item -> masked(name, item)).toList());
        }
        if (value != null && VARIES.matcher(name).matches()) {
            return value instanceof Number ? "<number>" : "<text>";
        }
        return value;
    }

    private static void compare(String path, Object pinned, Object now, List<String> differences) {
        if (pinned instanceof JsonObject was && now instanceof JsonObject is) {
            for (String name : was.fieldNames()) {
                if (is.containsKey(name)) {
                    compare(path + "." + name, was.getValue(name), is.getValue(name), differences);
                } else {
                    differences.add(path + "." + name + " is missing");
                }
            }
            is.fieldNames().stream()
                    .filter(name -> !was.containsKey(name) && is.getValue(name) == null)
                    .forEach(name -> differences.add(path + "." + name + " was absent and is null"));
        } else if (pinned instanceof JsonArray was && now instanceof JsonArray is && was.size() == is.size()) {
            for (int i = 0; i < was.size(); i++) {
                compare(path + "[" + i + "]", was.getValue(i), is.getValue(i), differences);
            }
        } else if (!new JsonArray().add(pinned).equals(new JsonArray().add(now))) {
            differences.add(path + " was " + pinned + " and is " + now);
        }
    }

    @Test
    void everyReleasedFieldKeepsItsValue(@TempDir Path directory) throws IOException {
        Map<String, JsonObject> answers = ApiTour.answers(directory);
        List<String> pinned = Files.readAllLines(PINNED);
        List<String> differences = new ArrayList<>();
        for (String line : pinned) {
            String step = line.substring(0, line.indexOf('\t'));
            compare(
                    step,
                    new JsonObject(line.substring(step.length())),
                    masked("", answers.getOrDefault(step, new JsonObject())),
                    differences);
        }
        assertThat(differences).containsExactlyElementsOf(ANNOUNCED);
        assertThat(answers.keySet().stream()
                        .filter(step -> pinned.stream().noneMatch(line -> line.startsWith(step + "\t")))
                        .map(step -> step + "\t" + masked("", answers.getOrDefault(step, new JsonObject()))))
                .as("lines to add to " + PINNED)
                .isEmpty();
    }
}
