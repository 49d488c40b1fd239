package io.quorumfence.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A directory that looks like the repository to the launcher, with stand-ins for every tool that would build,
 * install or start something. Each stand-in writes its command line into {@code calls}.
 */
final class StandInCheckout {
    record Run(int exitCode, List<String> out, List<String> err) {}

    private static final List<String> MODULES = List.of("shared-model", "host-agent", "coordinator", "it-tests");

    private final Path root;
    private final Path tools;
    private final Map<String, String> environment = new TreeMap<>();

    StandInCheckout(Path directory, Path launcher) {
        root = directory.resolve("check out");
        tools = directory.resolve("tools");
        environment.put("PATH", tools + ":/usr/bin:/bin");
        environment.put("CALLS", calls().toString());
        environment.put("QF_POLICY_RC_D", directory.resolve("policy-rc.d").toString());
        environment.put("QF_OS_RELEASE", directory.resolve("os-release").toString());
        try {
            Files.createDirectories(tools);
            Files.writeString(directory.resolve("os-release"), "ID=debian\n");
            Files.createDirectories(root.resolve(".mvn"));
            Files.writeString(root.resolve("pom.xml"), "<project/>");
            for (String module : MODULES) {
                Files.createDirectories(source(module).getParent());
                Files.writeString(root.resolve(module).resolve("pom.xml"), "<project/>");
                Files.writeString(source(module), "class A {}");
            }
            Files.copy(launcher, root.resolve("qf"), StandardCopyOption.COPY_ATTRIBUTES);
            Files.createDirectories(root.resolve("it-tests/runner"));
            for (String name : List.of("tiers.sh", "parts.sh", "report.sh")) {
                String script = "it-tests/runner/" + name;
                Files.copy(launcher.resolveSibling(script), root.resolve(script));
            }
            probes("exit 0");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot lay out the checkout", e);
        }
        installed("");
        user(0);
        tool("nproc", "echo 1"); // so that the machine's size does not decide how many Mavens run
        tool("apt-get", "");
        tool("java", "exit \"${JAVA_EXIT:-0}\"");
        builds("io/quorumfence/lab/LabMain", "io/quorumfence/coordinator/cli/Qf");
    }

    Path source(String module) {
        return root.resolve(module).resolve("src/main/java/A.java");
    }

    /** One nightly test class, and the scenarios a, b and c. */
    void addNightlyParts() throws IOException {
        Path tests = Files.createDirectories(root.resolve("it-tests/src/test/java/p"));
        Files.writeString(tests.resolve("SlowTest.java"), "@Nightly class SlowTest {}");
        for (String name : List.of("a", "b", "c")) {
            Files.createDirectories(root.resolve("it-tests/scenarios").resolve(name));
        }
    }

    /** Adds a line to a file of the checkout, which need not exist. */
    void append(String path, String line) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    Path report(String module) {
        return root.resolve(module).resolve("target/surefire-reports/TEST-p.SlowTest.xml");
    }

    /** Every package is there except these, a blank-separated list. */
    void installed(String missing) {
        tool("dpkg-query", "for p in " + missing + "; do [ \"$p\" = \"$3\" ] && exit 1; done; printf installed");
    }

    /** Replaces the script that probes the machine. */
    void probes(String script) throws IOException {
        Path lab = Files.createDirectories(root.resolve("it-tests/src/main/lab"));
        Files.writeString(lab.resolve("probe.sh"), script);
    }

    Path log() {
        return root.resolve("target/qf-test.log");
    }

    void user(int id) {
        tool("id", "echo " + id);
    }

    void breaks(String tool) {
        tool(tool, "exit 100");
    }

    void set(String variable, String value) {
        environment.put(variable, value);
    }

    /** Maven leaves jars and these main classes, whichever module they belong to. */
    void builds(String... classes) {
        StringBuilder body = new StringBuilder("[ \"${MVN_EXIT:-0}\" = 0 ] || exit \"$MVN_EXIT\"\n");
        body.append("[[ $* != *-DskipTests* ]] || skips=yes\n");
        for (String module : MODULES) {
            body.append("""
                    mkdir -p MODULE/target/surefire-reports
                    : >MODULE/target/MODULE.jar
                    if [ -z "${skips:-}" ]; then
                        echo '<testsuite xmlns:xsi="x" name="p.SlowTest" time="1,234.5" tests="3">' \\
                            >MODULE/target/surefire-reports/TEST-p.SlowTest.xml
                        echo '  <skipped type="x"><![CDATA[o.TestAbortedException: Assumption failed: needs root' \\
                            >>MODULE/target/surefire-reports/TEST-p.SlowTest.xml
                        echo '12:00:00.000 ERROR [main] an error that a test expects'
                        echo '[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 1 -- in p.SlowTest'
                        echo '[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 1'
                    fi
                    """.replace("MODULE", module));
            for (String name : classes) {
                String file = module + "/target/classes/" + name + ".class";
                body.append("mkdir -p \"$(dirname ")
                        .append(file)
                        .append(")\"; : >")
                        .append(file)
                        .append('\n');
            }
        }
        body.append("[ -z \"${skips:-}\" ] && [ -n \"${TESTS_SAY:-}\" ] || TESTS_SAY='[INFO] BUILD SUCCESS'\n");
        tool("mvn", body + "printf '%s\\n\\e[0m' \"$TESTS_SAY\"");
    }

    Run qf(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("bash", root.resolve("qf").toString()));
        command.addAll(List.of(arguments));
        Path out = root.resolve("out");
        Path err = root.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().keySet().retainAll(Set.of("LANG", "HOME"));
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError("qf " + String.join(" ", arguments) + " did not end within 60 s");
            }
            return new Run(process.exitValue(), Files.readAllLines(out), Files.readAllLines(err));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run the launcher", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the launcher ran", e);
        }
    }

    /** Command lines of the stand-ins named so, oldest first, without the tool's name. */
    List<String> callsOf(String tool) {
        try {
            return Files.exists(calls())
                    ? Files.readAllLines(calls()).stream()
                            .filter(line -> line.startsWith(tool + " "))
                            .map(line -> line.substring(tool.length() + 1))
                            .toList()
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + calls(), e);
        }
    }

    private Path calls() {
        return tools.resolveSibling("calls");
    }

    void tool(String name, String body) {
        try {
            Files.createDirectories(tools);
            Path file = tools.resolve(name);
            Files.writeString(
                    file, "#!/bin/bash\necho \"${0##*/} $(printf '[%s]' \"$@\")\" >>\"$CALLS\"\n" + body + "\n");
            if (!file.toFile().setExecutable(true)) {
                throw new IllegalStateException("cannot make executable: " + file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the stand-in for " + name, e);
        }
    }
}
