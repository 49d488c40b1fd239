package io.quorumfence.agent.disk;

import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.host.StartException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks disks in child processes, because a thread that hangs in the kernel would keep the agent from ending. Every
 * call blocks. Thread-safe.
 */
final class DiskPrograms {
    private static final Logger LOG = LoggerFactory.getLogger(DiskPrograms.class);
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final String WORKER = "qf-lane";

    private final Map<String, Path> paths;
    /** Kept, so that a command which cannot be killed is not started again. */
    private final Map<List<String>, Program> commands = new ConcurrentHashMap<>();

    private volatile String lastTrouble = "";

    DiskPrograms(Map<String, Path> paths) {
        this.paths = paths;
    }

    /** Empty if the command fails or takes too long. */
    String output(String name, String... arguments) {
        Program program = commands.computeIfAbsent(
                Stream.concat(Stream.of(file(name)), Stream.of(arguments)).toList(), Program::isolated);
        try {
            synchronized (program) {
                Program.Ended ended =
                        program.run("", LIMIT).orElseThrow(() -> new IOException("it did not end in time"));
                if (ended.code() == 0) {
                    return ended.out();
                }
                complain(name + " ended with " + ended + ": " + ended.err().strip());
            }
        } catch (IOException e) {
            complain(name + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return "";
    }

    /** One process reads them all at once, so a disk that hangs delays no other. */
    void readFirstBlocks(List<Disk> disks, ObjIntConsumer<DiskAnswer> answer) {
        Set<String> open = IntStream.range(0, disks.size())
                .mapToObj(Integer::toString)
                .collect(Collectors.toCollection(HashSet::new));
        worker("--look-all", disks.stream().map(disk -> disk.path().toString()), line -> {
            String[] words = line.split(" ", 2);
            if (words.length == 2 && open.remove(words[0])) {
                int index = Integer.parseInt(words[0]);
                Disk disk = disks.get(index);
                answer.accept(disk.kind().understand(disk, words[1]), index);
            }
        });
        open.forEach(index -> answer.accept(DiskAnswer.UNKNOWN, Integer.parseInt(index)));
    }

    /** Has no deadline: while a read hangs, the VM's own writes may still land. */
    void worker(String option, Stream<String> input, Consumer<String> line) {
        try (InputStream out = Program.inheriting(List.of(file(WORKER), option)).stream(
                input.collect(Collectors.joining("\0", "", "\0")))) {
            new BufferedReader(new InputStreamReader(out, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line);
        } catch (IOException | UncheckedIOException | StartException e) {
            complain(WORKER + ": " + e.getMessage());
        }
    }

    private String file(String name) {
        Path given = paths.get(name);
        return given != null
                ? given.toString()
                : name.startsWith("qf-") ? Natives.directory().resolve(name).toString() : name;
    }

    void complain(String trouble) {
        if (!trouble.equals(lastTrouble)) {
            lastTrouble = trouble;
            LOG.warn("The agent cannot check a VM's disk: {}", trouble);
        }
    }
}
