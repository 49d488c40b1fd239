package io.quorumfence.agent.recovery.host.domain;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What the kernel says of a VM's process. Reading it waits neither for qemu nor for libvirt.
 *
 * @param residentMiB with its huge pages
 */
public record QemuProcess(Path directory, long residentMiB, long swappedMiB) {
    /** Counted from the field after the program's name. The system time follows it. */
    private static final int USER_TIME_FIELD = 11;

    /** Empty if the VM does not run. */
    public static Optional<QemuProcess> of(String name) {
        return below(Path.of("/"), name);
    }

    public static Optional<QemuProcess> below(Path root, String name) {
        try {
            long pid = Long.parseLong(
                    read(root.resolve("run/libvirt/qemu/" + name + ".pid")).strip());
            Path directory = root.resolve("proc/" + pid);
            String status = read(directory.resolve("status"));
            return Optional.of(new QemuProcess(
                            directory,
                            (kiB(status, "\nVmRSS:") + kiB(status, "\nHugetlbPages:")) >> 10,
                            kiB(status, "\nVmSwap:") >> 10))
                    .filter(process -> process.usedMiB() > 0);
        } catch (IOException | InvalidPathException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    long usedMiB() {
        return residentMiB + swappedMiB;
    }

    /** The CPU time of all its threads, in hundredths of a second. Empty if the process has ended. */
    public Optional<Long> readCpuTicks() {
        try {
            String stat = read(directory.resolve("stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", USER_TIME_FIELD + 3);
            return fields.length <= USER_TIME_FIELD + 1
                    ? Optional.empty()
                    : Optional.of(
                            Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[USER_TIME_FIELD + 1]));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static long kiB(String status, String label) {
        int start = status.indexOf(label);
        int end = status.indexOf(" kB", start);
        return start < 0 || end < 0
                ? 0
                : Long.parseLong(status.substring(start + label.length(), end).strip());
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
