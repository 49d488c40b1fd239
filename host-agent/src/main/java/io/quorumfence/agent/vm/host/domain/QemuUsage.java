package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.model.recovery.GuestStates;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the kernel says of a VM's process, by which recovery sizes a VM for placement and migration, and finds a qemu
 * that hangs. Reading it waits neither for qemu nor for libvirt.
 *
 * @param residentMiB with its huge pages
 */
public record QemuUsage(Path directory, long residentMiB, long swappedMiB) {
    /** Counted from the field after the program's name. The system time follows it. */
    private static final int USER_TIME_FIELD = 11;

    private static final Pattern HALTED = Pattern.compile("[DTt]");

    /** Empty if the VM does not run. */
    public static Optional<QemuUsage> of(String name) {
        return below(Path.of("/"), name);
    }

    /** Whether the process lives, by one system call. A zombie has no program. */
    public static boolean runs(String pid) {
        return new File("/proc/" + pid + "/exe").exists();
    }

    public static Optional<QemuUsage> below(Path root, String name) {
        try {
            long pid = Long.parseLong(
                    read(root.resolve("run/libvirt/qemu/" + name + ".pid")).strip());
            Path directory = root.resolve("proc/" + pid);
            String status = read(directory.resolve("status"));
            return Optional.of(new QemuUsage(
                            directory,
                            (number(status, "\nVmRSS:") + number(status, "\nHugetlbPages:")) >> 10,
                            number(status, "\nVmSwap:") >> 10))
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

    /**
     * How the main thread stands, which serves the monitor. It progresses if it sleeps and wakes, writes a file or gets
     * memory for the guest; a thread that only spins does not. Empty if the process has ended.
     */
    public Optional<GuestStates.Qemu> readMainThread(String name, long id) {
        try {
            Path thread = directory.resolve("task").resolve(directory.getFileName());
            String status = read(thread.resolve("status"));
            long progress = Objects.hash(
                    number(status, "\nvoluntary_ctxt_switches:"), writtenBytes(thread) >> 20, usedMiB() >> 8);
            return Optional.of(new GuestStates.Qemu(
                    name,
                    id,
                    progress,
                    HALTED.matcher(value(status, "\nState:")).lookingAt()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** A kernel may keep no such count, or hide it. */
    private static long writtenBytes(Path thread) {
        try {
            return number(read(thread.resolve("io")), "\nwchar:");
        } catch (IOException e) {
            return 0;
        }
    }

    /** 0 without such a line. Sizes are in KiB. */
    private static long number(String text, String label) {
        String value = value(text, label).replace(" kB", "");
        return value.isEmpty() ? 0 : Long.parseLong(value);
    }

    private static String value(String text, String label) {
        int start = text.indexOf(label);
        int end = text.indexOf('\n', start + 1);
        return start < 0
                ? ""
                : text.substring(start + label.length(), end < 0 ? text.length() : end)
                        .strip();
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
