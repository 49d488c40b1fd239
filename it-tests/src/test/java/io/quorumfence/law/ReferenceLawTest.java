package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cli.Qf;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Message;
import io.quorumfence.model.message.RefusalCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reference pages say what the code says. With {@code -Dqf.reference.write=true}, this test writes them. */
class ReferenceLawTest {
    private static final Path ROOT = SourceTree.root();
    private static final String MARK = "<!-- The rest of this page is generated. See CONTRIBUTING.md. -->\n";
    private static final String REFUSALS = "docs/reference/refusals.md";
    private static final Pattern METER =
            Pattern.compile("(?s)(Gauge|Timer)\\.builder\\(\\s*(PREFIX \\+ )?\"([a-z._]+)\"(.*?)\\.register\\(");
    private static final Pattern DESCRIPTION = Pattern.compile("\\.description\\(\\s*\"([^\"]+)\"\\)");
    private static final Pattern TOP_KEY = Pattern.compile("(?m)^(\\w+):|^# (agentProperties|cephBlocklist):");

    /** The help of an option that the top of the page explains. */
    private static final Pattern COMMON_OPTION =
            Pattern.compile("(?m)^ {6}--(?:cell=CELL|by=NAME|why=TEXT)\\b.*\n(?: {12,}\\S.*\n)*");

    /** An option or parameter: its name, and its help with the lines that continue it. */
    private static final Pattern OPTION =
            Pattern.compile("(?m)^(?: {6}| {2}(?=-))((?:-\\S+, )*\\S+)(.*\n(?: {12,}\\S.*\n)*)");

    private static final Pattern USAGE = Pattern.compile("(?m)^Usage: .*\n(?: {7,}\\S.*\n)*");

    /** An option in brackets in a usage line, and its name. */
    private static final Pattern OPTIONAL =
            Pattern.compile(" \\[(-(?:[\\w-]|\\[no-])+)(?:[^\\[\\]]|\\[[^\\]]*])*](?:\\.{3})?");

    /** The overview's lists of commands, each of which has a section of its own. */
    private static final Pattern COMMAND_LISTS = Pattern.compile("(?s)Daily commands:.*?(?=Options of every command:)");

    @Test
    void commands(@TempDir Path agent) throws IOException {
        String classPath = System.getProperty("java.class.path");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        joined(Stream.of(classPath.split(":"))
                                .map(one -> Path.of(one).toUri() + " ")));
        new JarOutputStream(Files.newOutputStream(agent.resolve("host-agent.jar")), manifest).close();
        Files.createDirectory(agent.resolve("lib"));
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");

        String help = Command.of(java, "-Dqf.agent=" + agent, "-cp", classPath, Qf.class.getName(), "help", "--all")
                .within(Duration.ofMinutes(2))
                .check("qf help failed");

        assertThat(help).contains("## qf cell apply");
        String page = COMMON_OPTION
                .matcher(COMMAND_LISTS.matcher(help).replaceFirst(""))
                .replaceAll("");
        compare(
                "docs/reference/commands.md",
                "\n```text\n"
                        + withEachOptionOnce(page).strip().replaceAll("\n+(## .*)\n", "\n```\n\n$1\n\n```text\n")
                        + "\n```\n");
    }

    /** Moves each option's most frequent help into one section, if three commands have it. Their usage names it. */
    private static String withEachOptionOnce(String help) {
        int firstCommand = help.indexOf("## ");
        String commands = help.substring(firstCommand);
        List<MatchResult> options = OPTION.matcher(commands).results().toList();
        Map<String, Long> uses =
                options.stream().collect(Collectors.groupingBy(ReferenceLawTest::words, Collectors.counting()));
        Map<String, MatchResult> shared = options.stream()
                .filter(option -> !option.group(2).isBlank() && uses.getOrDefault(words(option), 0L) > 2)
                .collect(Collectors.toMap(
                        option -> option.group(1),
                        option -> option,
                        BinaryOperator.maxBy(Comparator.comparing(option -> uses.getOrDefault(words(option), 0L))),
                        TreeMap::new));
        List<String> moved =
                shared.values().stream().map(ReferenceLawTest::words).toList();
        String rest = OPTION.matcher(commands)
                .replaceAll(option -> option.group(2).isBlank() || moved.contains(words(option)) ? "" : "$0");
        return help.substring(0, firstCommand)
                + "## Shared options\n"
                + joined(shared.values().stream()
                        .map(option -> "%-22s %s\n".formatted(option.group(1), oneLine(option.group(2)))))
                + joined(Stream.of(rest.split("(?m)(?=^## )")).map(ReferenceLawTest::withShortUsage));
    }

    private static String withShortUsage(String section) {
        List<String> described = OPTION.matcher(section)
                .results()
                .flatMap(option -> Stream.of(option.group(1).split("[,= ]+")))
                .toList();
        return USAGE.matcher(section).replaceFirst(usage -> {
            String line = OPTIONAL.matcher(oneLine(usage.group()).replace(", ", ","))
                    .replaceAll(option -> described.contains(option.group(1)) ? "" : "$0");
            return Matcher.quoteReplacement(line.replace("Usage: ", "") + "\n");
        });
    }

    private static String words(MatchResult option) {
        return oneLine(option.group());
    }

    private static String oneLine(String text) {
        return text.strip().replaceAll("\\s+", " ");
    }

    @Test
    void alerts() throws IOException {
        Stream<String> rows = Stream.of(AlertCode.values())
                .map(AlertCode::severity)
                .distinct()
                .sorted()
                .map(severity -> row(
                        severity.word(),
                        Stream.of(AlertCode.values())
                                .filter(alert -> alert.severity() == severity)
                                .sorted(Comparator.comparing(Message::code))
                                .map(alert -> "[`" + alert.code() + "`]("
                                        + alert.anchor().replace("docs/reference/", "") + ")")
                                .collect(Collectors.joining(", "))));
        compare("docs/reference/alerts.md", table(rows, "Severity", "Alerts"));
    }

    /** Released messages link to these headings. */
    @Test
    void refusals() throws IOException {
        StringBuilder page = new StringBuilder();
        for (String heading : List.of("Starts", "The destination host", "Fencing, members and classes", "API errors")) {
            Stream<String> rows = RefusalCode.all().stream()
                    .filter(refusal -> refusal.anchor().equals(REFUSALS + "#" + ManualLawTest.anchor(heading)))
                    .sorted(Comparator.comparing(Message::code))
                    .map(refusal -> row("`" + refusal.code() + "`", refusal.sentence(), refusal.remedy()));
            page.append("\n## " + heading + "\n" + table(rows, "Code", "Meaning", "What to do"));
        }
        compare(REFUSALS, page.toString());
    }

    @Test
    void settings() throws IOException {
        StringBuilder page = new StringBuilder();
        for (String file : List.of("agent.yaml", "coordinator.yaml")) {
            page.append("\n## " + file + "\n");
            for (String part :
                    Files.readString(ROOT.resolve("conf").resolve(file)).split("\n\n(?=\\S)", -1)) {
                String keys = TOP_KEY.matcher(part)
                        .results()
                        .map(key -> key.group(key.group(1) == null ? 2 : 1))
                        .collect(Collectors.joining(", "));
                page.append((keys.isEmpty() ? "" : "\n### " + keys + "\n") + "\n```yaml\n" + part.strip() + "\n```\n");
            }
        }
        compare("docs/reference/settings.md", page.toString());
    }

    @Test
    void metrics() throws IOException {
        String page = "docs/reference/metrics.md";
        compare(page, "\n## Agent\n" + meters("host-agent") + "\n## Coordinator\n" + meters("coordinator"));
        assertThat(Files.readString(ROOT.resolve(page)))
                .contains(OperationFilesLawTest.meters().stream()
                        .map(name -> name.replaceFirst("_(count|sum|max)$", ""))
                        .toList());
    }

    private static String meters(String module) {
        Stream<String> rows = SourceTree.files(".java").stream()
                .filter(file -> SourceTree.name(file).startsWith(module + "/src/main/"))
                .flatMap(file ->
                        METER.matcher(String.join("\n", SourceTree.lines(file))).results())
                .map(ReferenceLawTest::meter)
                .sorted();
        return table(rows, "Metric", "Meaning");
    }

    private static String meter(MatchResult meter) {
        String name =
                (meter.group(2) == null ? "" : "quorumfence_") + meter.group(3).replace('.', '_');
        Matcher description = DESCRIPTION.matcher(meter.group(4).replaceAll("\"\\s*\\+\\s*\"", ""));
        assertThat(description.find()).as("%s has a description", name).isTrue();
        String labels = Pattern.compile("\"([a-z]+)\",")
                .matcher(meter.group(4))
                .results()
                .map(label -> label.group(1))
                .collect(Collectors.joining(",", "{", "}"));
        boolean isTimer = meter.group(1).equals("Timer");
        String series = "`" + name + (isTimer ? "_seconds" : "") + labels.replace("{}", "") + "`";
        return row(series + (isTimer ? " (timer)" : ""), description.group(1));
    }

    private static String table(Stream<String> rows, String... heads) {
        return "\n" + row(heads) + "|---".repeat(heads.length) + "|\n" + joined(rows);
    }

    private static String row(String... cells) {
        return joined(Stream.of(cells).map(cell -> "| " + cell.replaceAll("[|<*]", "\\\\$0") + " ")) + "|\n";
    }

    private static String joined(Stream<String> texts) {
        return texts.collect(Collectors.joining());
    }

    private static void compare(String name, String generated) throws IOException {
        Path page = ROOT.resolve(name);
        String text = Files.readString(page);
        assertThat(text).contains(MARK);
        String wanted = text.substring(0, text.indexOf(MARK)) + MARK + generated;
        if (Boolean.getBoolean("qf.reference.write")) {
            Files.writeString(page, wanted);
        }
        assertThat(page)
                .as("out of date; run this test with -Dqf.reference.write=true")
                .hasContent(wanted);
    }
}
