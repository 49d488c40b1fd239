package io.quorumfence.coordinator.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each field that the live page reads is in the server's records, with the same type. The records may have more. */
class PageTypesTest {
    private static final Path TYPES = Path.of("web/src/server.ts");
    private static final Pattern DECLARATION = Pattern.compile("(?s)export (?:interface|type) (\\w+) (\\{.*?}|=.*?;)");
    private static final Pattern FIELD = Pattern.compile("^(\\w+)(\\??): (.+?)( \\| null)?$");
    private static final Pattern WORD = Pattern.compile("\"(.+?)\"");

    private static final Map<String, Class<?>> ANSWERS = Map.ofEntries(
            Map.entry("UsageReport", UsageReport.class),
            Map.entry("LossPlan", Recovery.LossPlan.class),
            Map.entry("VmCatalog", VmCatalog.class),
            Map.entry("TaskList", Task.TaskList.class),
            Map.entry("Caller", Receipts.Caller.class),
            Map.entry("LiveState", Live.State.class),
            Map.entry("LiveVm", Live.Vm.class),
            Map.entry("LatencySample", Live.LatencySample.class),
            Map.entry("VmStory", VmStory.class),
            Map.entry("Events", Event.Events.class),
            Map.entry("Audit", Audit.class),
            Map.entry("IncidentList", IncidentSummary.IncidentList.class),
            Map.entry("HookPage", HostReports.HookPage.class),
            Map.entry("ShadowPage", ShadowPage.class));

    private static final Map<String, Set<Class<?>>> SCALARS = Map.of(
            "string", Set.of(String.class),
            "boolean", Set.of(boolean.class, Boolean.class),
            "number", Set.of(int.class, Integer.class, long.class, Long.class, double.class, Double.class));

    @Test
    void thePageReadsWhatTheServerSends() throws IOException {
        assertThat(new Comparison(Files.readString(TYPES)).differences()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'headline: string', 'title: string', CellStatus.title",
        "'down: number', 'down: string', VmCounts.down",
        "'backMs: number | null', 'backMs: number', IncidentSummary.backMs",
        "'plane?: string', 'plane: string | null', Evidence.plane",
        "'summary: string[]', 'summary: string', CellStatus.summary",
        "' | \"critical\"', '', Health",
        "'export interface Step', 'export interface Unused {} export interface Step', Unused"
    })
    void aDifferenceIsNamed(String right, String wrong, String named) throws IOException {
        assertThat(new Comparison(Files.readString(TYPES).replace(right, wrong)).differences())
                .anyMatch(difference -> difference.startsWith(named + ":"));
    }

    private static final class Comparison {
        private final Map<String, String> declared;
        private final Set<String> reached = new HashSet<>();
        private final List<String> differences = new ArrayList<>();

        Comparison(String source) {
            declared = DECLARATION
                    .matcher(source)
                    .results()
                    .collect(Collectors.toMap(match -> match.group(1), match -> match.group(2)));
        }

        List<String> differences() {
            ANSWERS.forEach((name, type) -> compare(name, name, type));
            declared.keySet().stream()
                    .filter(name -> !reached.contains(name))
                    .forEach(name -> differences.add(name + ": no answer contains it"));
            return differences;
        }

        private void compare(String where, String page, Type server) {
            String body = declared.get(page);
            reached.add(page);
            if (server instanceof ParameterizedType list && list.getRawType() == List.class && page.endsWith("[]")) {
                compare(where, page.substring(0, page.length() - 2), list.getActualTypeArguments()[0]);
            } else if (server instanceof ParameterizedType map && page.startsWith("Record<string, ")) {
                compare(where, page.replaceAll("Record<string, (.+)>", "$1"), map.getActualTypeArguments()[1]);
            } else if (body != null && server instanceof Class<?> type && type.isEnum()) {
                compareWords(page, body, type);
            } else if (body != null && server instanceof Class<?> type && type.isRecord()) {
                Stream.of(body.split("[{};]"))
                        .filter(field -> !field.isBlank())
                        .forEach(field -> compareField(page, field.strip(), type));
            } else if (!(server instanceof Class<?> type
                    && SCALARS.getOrDefault(page, Set.of()).contains(type))) {
                differences.add(where + ": the page reads " + page + ", the server sends " + server.getTypeName());
            }
        }

        private void compareWords(String name, String union, Class<?> type) {
            Set<String> read =
                    WORD.matcher(union).results().map(word -> word.group(1)).collect(Collectors.toSet());
            Set<String> sent = Stream.of(type.getEnumConstants())
                    .map(constant -> Word.of(((Enum<?>) constant).name()))
                    .collect(Collectors.toCollection(TreeSet::new));
            if (!read.equals(sent)) {
                differences.add(name + ": the server sends " + sent);
            }
        }

        private void compareField(String owner, String text, Class<?> type) {
            MatchResult field = FIELD.matcher(text)
                    .results()
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(owner + ": cannot read '" + text + "'"));
            String where = owner + "." + field.group(1);
            Stream.of(type.getRecordComponents())
                    .filter(component -> component.getName().equals(field.group(1)))
                    .findFirst()
                    .ifPresentOrElse(
                            component -> {
                                String read =
                                        !field.group(2).isEmpty() ? "absent" : field.group(4) != null ? "null" : "";
                                if (!read.equals(missingAs(component))) {
                                    differences.add(where + ": a missing value is '" + missingAs(component) + "'");
                                }
                                compare(where, field.group(3), component.getGenericType());
                            },
                            () -> differences.add(where + ": " + type.getName() + " has no such field"));
        }

        /** Empty if the value is never missing. */
        private static String missingAs(RecordComponent component) {
            if (!component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                return "";
            }
            boolean isLeftOut = component.getAccessor().isAnnotationPresent(JsonInclude.class)
                    || component.getDeclaringRecord().isAnnotationPresent(JsonInclude.class);
            return isLeftOut ? "absent" : "null";
        }
    }

    /** {@code GET /v1/shadow}, which the coordinator only passes on. */
    record ShadowPage(List<CellShadow> cells) {}

    record CellShadow(String cell, List<HostShadow> hosts) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record HostShadow(
            String host,
            boolean answers,
            @Nullable String trouble,
            @Nullable List<Withheld> withheld) {}
    /** An action that the agent would have taken. */
    record Withheld(String at, String what, String why) {}
}
