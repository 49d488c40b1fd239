package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus itself accepts the alert rules, the dashboard's queries and the documented scrape configuration. */
class MonitoringLawTest {
    private static final Path ROOT = SourceTree.root();
    private static final JsonMapper JSON = new JsonMapper();

    @TempDir
    Path directory;

    private static List<String> queries() throws IOException {
        return JSON.readTree(ROOT.resolve("conf/grafana/quorumfence.json").toFile())
                .findValuesAsText("expr");
    }

    private static String promtool(String arguments, Path file) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-c", "promtool " + arguments + " \"$0\"", file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assumeTrue(process.waitFor() != 127, "skipped: promtool is not installed");
        assertThat(process.exitValue()).as("%s", output).isZero();
        return output;
    }

    @Test
    void theAlertRulesAreValidAndFire() throws Exception {
        assertThat(promtool("check rules", ROOT.resolve("conf/prometheus/alerts.yaml")))
                .contains("SUCCESS");
        assertThat(promtool("test rules", ROOT.resolve("it-tests/src/test/resources/alerts-test.yaml")))
                .contains("SUCCESS");
    }

    @Test
    void theDashboardAsksOnlyForMetricsThatExist() throws IOException {
        assertThat(Pattern.compile("quorumfence_\\w+")
                        .matcher(String.join(" ", queries()))
                        .results()
                        .map(name -> name.group()))
                .isNotEmpty()
                .isSubsetOf(OperationFilesLawTest.meters());
    }

    @Test
    void theDashboardsQueriesAreValid() throws Exception {
        List<Map<String, String>> rules = new ArrayList<>();
        for (String query : queries()) {
            rules.add(Map.of("record", "query" + rules.size(), "expr", query.replace("$__rate_interval", "1m")));
        }
        Path file = directory.resolve("rules.yaml");
        JSON.writeValue(file.toFile(), Map.of("groups", List.of(Map.of("name", "dashboard", "rules", rules))));
        assertThat(promtool("check rules", file)).contains(rules.size() + " rules found");
    }

    @Test
    void theDocumentedScrapeConfigurationIsValid() throws Exception {
        String example = Files.readString(ROOT.resolve("docs/reference/monitoring.md"))
                .split("```yaml", 2)[1]
                .split("```", 2)[0];
        Path file = Files.writeString(directory.resolve("prometheus.yml"), example);
        assertThat(promtool("check config --syntax-only", file)).contains("SUCCESS");
    }
}
