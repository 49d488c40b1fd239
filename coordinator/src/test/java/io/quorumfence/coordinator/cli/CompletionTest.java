package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.RetriedTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The completion script in a real bash, which runs {@code qf} as a program against a real coordinator. */
@Extended
class CompletionTest {
    private static final String ODD = "a b'c\"$(touch ran)`touch ran`;*!\\é";
    private static final String DEADLINE = "a new JVM must get the names within 5 s";

    /** Completes the line, and prints the last argument that each answer would give the command. */
    private static final String TAB = """
            source ./completion
            compopt() { :; } # it works only below readline
            COMP_LINE=$1 COMP_POINT=${#1}
            read -ra COMP_WORDS <<<"$1"
            [[ $1 != *' ' ]] || COMP_WORDS+=('')
            COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            read -ra registered < <(complete -p qf | sed 's/.*-F //')
            "${registered[0]}" ./qf "$2" "${COMP_WORDS[-2]}"
            for reply in "${COMPREPLY[@]}"; do
              eval "words=(${1%"$2"}$reply$3)"
              printf '%s\\n' "${words[-1]}"
            done
            """;

    @TempDir
    static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static Rig rig;

    @SuppressWarnings("NullAway.Init")
    private static FakeRecovery cell;

    @BeforeAll
    static void start() throws IOException {
        rig = new Rig(directory);
        cell = new FakeRecovery(rig);
        Stream.of(ODD, "web1", "web2").forEach(name -> cell.publish(name, "h1", List.of(), entry -> entry));
        QfRun qf = new QfRun();
        Map<String, String> environment = Map.of("QF_COORDINATOR", cell.url());
        Waits.until("listed", () -> qf.run(environment, "vms") == 0 && qf.out.contains("web2"));
        assertThat(qf.run(Map.of(), "generate-completion")).isZero();
        Files.writeString(directory.resolve("completion"), qf.out);
        String program = "#!/bin/sh\nexec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' %s \"$@\"\n"
                .formatted(System.getProperty("java.home"), absoluteClassPath(), Qf.class.getName());
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("qf"), program), PosixFilePermissions.fromString("rwx------"));
    }

    private static String absoluteClassPath() {
        return Stream.of(System.getProperty("java.class.path").split(":", -1))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(":"));
    }

    @AfterAll
    static void stop() {
        cell.close();
        rig.close();
    }

    /** @param closing the quotation mark that readline adds */
    private static List<String> tab(String line, String word, String closing) throws Exception {
        ProcessBuilder bash = new ProcessBuilder("bash", "-c", TAB, "bash", line, word, closing)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        bash.environment().putAll(Map.of("QF_COORDINATOR", cell.url(), "LC_ALL", "C.UTF-8", "HOME", "" + directory));
        Process process = bash.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed.lines().toList();
    }

    @RetriedTest(reason = DEADLINE)
    void eachPlaceGetsItsKindOfName() throws Exception {
        assertThat(tab("qf vm sta", "sta", "")).containsExactly("start");
        assertThat(tab("qf vm start ", "", "")).containsExactly(ODD, "web1", "web2");
        assertThat(tab("qf vm migrate --why web2 web1 ", "", "")).containsExactly(ODD, "h1", "h2", "h3", "web2");
        assertThat(tab("qf explain vm w", "w", "")).containsExactly("web1", "web2");
        assertThat(tab("qf host drain ", "", "")).containsExactly("h1", "h2", "h3");
        assertThat(tab("qf vm policy web1 --hosts h1,h2", "h1,h2", "")).containsExactly("h1,h2");
        assertThat(tab("qf plan --lose=h3", "h3", "")).containsExactly("--lose=h3");
        assertThat(tab("qf host show h1 ", "", "")).isEmpty();
    }

    @RetriedTest(reason = DEADLINE)
    void aNameStaysTextInEveryKindOfQuotes() throws Exception {
        assertThat(tab("qf vm stop a\\ b", "a\\ b", "")).containsExactly(ODD);
        assertThat(tab("qf vm stop 'a", "a", "'")).containsExactly(ODD);
        assertThat(tab("qf vm stop \"a", "a", "\"")).containsExactly(ODD);
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @RetriedTest(reason = DEADLINE)
    void aSilentCoordinatorCostsLittleTimeAndNoWord() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String line = "qf host show --coordinator http://127.0.0.1:" + silent.getLocalPort();
            long begunNs = System.nanoTime();
            assertThat(tab(line + " ", "", "")).isEmpty();
            assertThat(Duration.ofNanos(System.nanoTime() - begunNs)).isLessThan(Duration.ofSeconds(15));
            assertThat(tab(line + "," + cell.url() + " ", "", "")).containsExactly("h1", "h2", "h3");
        }
    }
}
