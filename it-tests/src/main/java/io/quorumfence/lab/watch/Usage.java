package io.quorumfence.lab.watch;

import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one agent's or coordinator's JVM uses at one moment.
 *
 * @param program {@code agent h1} or {@code coordinator 1}
 * @param pid differs between two samples if the program was restarted
 * @param diskKiB an agent's state on disk and tmpfs, journal included; a coordinator's history
 */
public record Usage(String program, long pid, long residentKiB, long threads, long descriptors, long diskKiB) {
    /** Of every agent and coordinator that runs. Blocks. */
    public static List<Usage> of(Lab lab) {
        List<Usage> all = new ArrayList<>();
        for (Box box : lab.boxes()) {
            box.processes().stream()
                    .flatMap(pid -> ofJvm("agent " + box.name(), pid, box.agentDirectories()).stream())
                    .findFirst()
                    .ifPresent(all::add);
        }
        for (int n = 1; n <= lab.plan().coordinators(); n++) {
            int number = n;
            lab.coordinators()
                    .pid(number)
                    .ifPresent(pid -> ofJvm(
                                    "coordinator " + number,
                                    pid,
                                    lab.coordinators().historyFiles(number))
                            .ifPresent(all::add));
        }
        return all;
    }

    /** Empty if the process is no JVM, or has ended. */
    private static Optional<Usage> ofJvm(String program, long pid, List<Path> files) {
        Path proc = Path.of("/proc", Long.toString(pid));
        try (Stream<Path> descriptors = Files.list(proc.resolve("fd"))) {
            List<String> status = Files.readAllLines(proc.resolve("status"));
            if (!status.contains("Name:\tjava")) {
                return Optional.empty();
            }
            return Optional.of(new Usage(
                    program, pid, field(status, "VmRSS:"), field(status, "Threads:"), descriptors.count(), kiB(files)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static long field(List<String> status, String name) {
        return status.stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    /** du fails for a file that is missing or vanishes meanwhile, and still counts the others. */
    private static long kiB(List<Path> files) {
        return Command.of(List.of("du", "-sk"), files.toArray())
                .run()
                .out()
                .lines()
                .mapToLong(line -> Long.parseLong(line.substring(0, line.indexOf('\t'))))
                .sum();
    }
}
