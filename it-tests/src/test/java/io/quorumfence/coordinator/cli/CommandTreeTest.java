package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.lab.ground.Checkout;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf} with the commands of both packages. */
class CommandTreeTest {
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

    @TempDir
    Path agent;

    @BeforeEach
    void installAgent() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(agent.resolve("host-agent.jar")), manifest).close();
        Files.createDirectory(agent.resolve("lib"));
        System.setProperty("qf.agent", agent.toString());
    }

    @AfterEach
    void removeAgent() {
        System.clearProperty("qf.agent");
        Thread.currentThread().setContextClassLoader(loader);
    }

    @Test
    void helpAndCompletionCoverBothPackages() {
        assertThat(qf(0, "help")).containsSubsequence("Daily", "status", "vms", "doctor", "report");
        assertThat(qf(0, "help")).doesNotContain("start-request", "  record", "  replay", "complete-names");
        assertThat(commands()).contains("start-request", "record show", "replay");
        assertThat(qf(0, "cell", "--help"))
                .contains("  apply", "  hold", "  reboot")
                .doesNotContain("await");
        assertThat(qf(0, "cell", "apply", "-h")).contains("Usage: qf cell apply", "--dry-run");
        assertThat(qf(0, "generate-completion")).contains("qf_doctor", "qf_cell_init", "qf_cell_hold");
        assertThat(qf(64, "help", "cell", "nothing")).contains("no command 'nothing'");
    }

    @Test
    void theGlobalOutputOptionReachesTheAgentsCommands() {
        String config = Checkout.find().home().resolve("conf/agent.yaml").toString();

        assertThat(qf(0, "-o", "json", "config", "explain", "--config", config)).startsWith("{");
        assertThat(qf(64, "cell", "init", "cell.yaml", "-o", "json")).contains("no JSON output");
        assertThat(qf(78, "cell", "apply", agent + "/absent.yaml", "-o", "json"))
                .contains("\"changed\" : false");
    }

    @Test
    void supersededCommandsAreNotListedButStillRun() {
        assertThat(qf(0, "cell", "--help") + qf(64, "cell")).doesNotContain("add-host", "remove-host", "  connect");
        assertThat(commands()).contains("vm class").doesNotContain("cell add-host");
        assertThat(qf(0, "cell", "add-host", "--help")).contains("qf cell apply");
    }

    @Test
    void aTypoGetsASuggestion() {
        Map.of(
                        "staus", "status",
                        "stauts", "status",
                        "cell aply", "cell apply",
                        "cell status", "status",
                        "vm show web1", "explain vm",
                        "vm strat web1", "vm start",
                        "host list", "hosts",
                        "migrate web1", "vm migrate")
                .forEach((typed, meant) ->
                        assertThat(qf(64, typed.split(" "))).contains("(did you mean qf " + meant + "?)"));
    }

    @Test
    void noTypoGetsADestructiveSuggestion() {
        for (String typed :
                List.of("vm stpo", "vm shutdwon", "vm forgt", "stop", "host fnce", "host confirm", "cell restor")) {
            assertThat(qf(64, typed.split(" "))).contains("there is no command").doesNotContain("did you mean");
        }
    }

    @Test
    void theErrorsOfTheAgentsCommandsAreJsonToo() {
        String absent = agent + "/absent.yaml";
        for (String words : List.of(
                "cell apply " + absent + " -o json",
                "--output=JSON config explain --config " + absent,
                "config explain --json --config " + absent,
                "-ojson record show --config " + absent,
                "replay " + absent + " -o json",
                "cell disable -o json --config " + absent,
                "cell init " + absent + " -o json",
                "doctor --often -o json")) {
            StringWriter out = new StringWriter();
            int exit = Qf.command(Map.of(), words.split(" "))
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(new StringWriter()))
                    .execute(words.split(" "));
            JsonObject error = new JsonObject(out.toString()).getJsonObject("error");
            assertThat(error).as("%s: %s", words, out).isNotNull();
            assertThat(error.getInteger("exitCode")).isEqualTo(exit).isNotZero();
            assertThat(error.getString("detail")).as(words).containsAnyOf("absent.yaml", "--often", "no JSON", "--why");
        }
    }

    @Test
    void aCommandOfASharedGroupRuns() {
        assertThat(qf(78, "cell", "init", agent.resolve("absent.yaml").toString()))
                .contains("absent.yaml");
    }

    @Test
    void eachCommandOfAMissingPackageNamesIt() {
        List<String> all = commands();
        removeAgent();
        List<String> own = commands();

        assertThat(all.stream().filter(command -> !own.contains(command)))
                .contains("doctor", "power check", "storage check")
                .allSatisfy(command -> assertThatThrownBy(() -> Qf.command(Map.of(), command.split(" ")))
                        .hasMessageContaining("needs the package quorumfence-agent"));
    }

    private static List<String> commands() {
        return qf(0, "help", "--all")
                .lines()
                .filter(line -> line.startsWith("## qf "))
                .map(line -> line.substring(6))
                .toList();
    }

    private static String qf(int exitCode, String... words) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int code = Qf.command(Map.of(), words).setOut(out).setErr(out).execute(words);
        assertThat(code).as("%s", text).isEqualTo(exitCode);
        return text.toString();
    }
}
