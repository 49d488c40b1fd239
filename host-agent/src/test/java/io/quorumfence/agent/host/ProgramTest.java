package io.quorumfence.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.testkit.RetriedTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class ProgramTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private static Optional<Program.Ended> run(String script, String input, Duration limit) throws Exception {
        return Program.isolated(List.of("sh", "-c", script)).run(input, limit);
    }

    @Test
    void passesMoreThanAPipeHoldsInBothDirections() throws Exception {
        String text = "line\n".repeat(100_000);

        assertThat(run("cat; echo \"$HOME\"gone >&2; exit 3", text, LONG))
                .contains(new Program.Ended(3, text, "gone\n", true));
    }

    @Test
    void doesNotWaitForAChildThatKeepsThePipeOpen() throws Exception {
        String pid = run("sleep 60 & echo $!; sleep 0.2", "", LONG)
                .orElseThrow()
                .out()
                .strip();

        assertThat(ProcessHandle.of(Long.parseLong(pid)).map(ProcessHandle::destroy))
                .contains(true);
    }

    @RetriedTest(reason = "the program must take its lock before its 2 s expire")
    void killsDescendantsAtTheDeadline(@TempDir Path dir) throws Exception {
        Path lock = dir.resolve("lock");

        assertThat(run("flock " + lock + " sleep 60; true", "", Duration.ofSeconds(2)))
                .isEmpty();

        assertThat(lock).exists();
        assertThat(run("flock -w 20 " + lock + " true", "", LONG).orElseThrow().code())
                .isZero();
    }

    @Test
    void anInterruptSparesTheChildrenOnRequest(@TempDir Path dir) throws Exception {
        String child = "touch began; timeout 30 sh -c 'until [ -e go ]; do sleep 0.05; done'; touch ended";
        Program program = Program.isolated(List.of("sh", "-c", "cd " + dir + "; (" + child + ") & wait"))
                .sparingDescendants();
        Thread caller = Threads.start("caller", new FutureTask<>(() -> program.finish("", LONG)));
        Await.until("the child runs", () -> Files.exists(dir.resolve("began")));

        caller.interrupt();
        caller.join();
        Files.createFile(dir.resolve("go"));

        Await.until("the child finishes", () -> Files.exists(dir.resolve("ended")));
    }

    @Test
    void aProgramThatMayOutliveTheAgentPrintsIntoNoPipe() throws Exception {
        Program.isolated(List.of("sh", "-c", "[ -c /dev/stdout ] && [ -c /dev/stderr ]"))
                .execute("", LONG);
    }

    @Test
    void dropsOutputBeyondItsBoundAndSaysSo() throws Exception {
        Program.Ended ended = run("head -c 9M /dev/zero", "", LONG).orElseThrow();

        assertThat(ended.out().length()).isEqualTo(8 << 20);
        assertThat(ended.isWhole()).isFalse();
    }
}
