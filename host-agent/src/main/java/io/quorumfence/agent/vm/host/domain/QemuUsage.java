package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.model.recovery.GuestStates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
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

    private static final Pattern WAKES = Pattern.compile("\nvoluntary_ctxt_switches:\\s*(\\d+)");
    private static final Pattern WRITTEN = Pattern.compile("\nwchar:\\s*(\\d+)");
    private static final Pattern HALTED = Pattern.compile("\nState:\\s*[DTt]");

    /** Empty if the VM does not run. */
    public static Optional<QemuUsage> of(String name) {
        return below(Path.of("/"), name);
    }

    /** The same as whether {@link #of} finds it, for a fraction of the kernel's work. A zombie has no memory. */
    public static boolean runs(String name) {
        try {
            long pid = Long.parseLong(
                    read(Path.of("/run/libvirt/qemu/" + name + ".pid")).strip());
            return !read(Path.of("/proc/" + pid + "/statm")).startsWith("0 ");
        } catch (IOException | InvalidPathException | NumberFormatException e) {
            return false;
        }
    }

    public static Optional<QemuUsage> below(Path root, String name) {
        try {
            long pid = Long.parseLong(
                    read(root.resolve("run/libvirt/qemu/" + name + ".pid")).strip());
            Path directory = root.resolve("proc/" + pid);
            String status = read(directory.resolve("status"));
            return Optional.of(new QemuUsage(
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

    /**
     * How the main thread stands, which serves the monitor. It progresses if it sleeps and wakes, writes a file or gets
     * memory for the guest; a thread that only spins does not. Empty if the process has ended.
     */
    public Optional<GuestStates.Qemu> readMainThread(String name, long id) {
        try {
            Path thread = directory.resolve("task").resolve(directory.getFileName());
            String status = read(thread.resolve("status"));
            long progress = Objects.hash(number(WAKES, status), writtenBytes(thread) >> 20, usedMiB() >> 8);
            return Optional.of(new GuestStates.Qemu(
                    name, id, progress, HALTED.matcher(status).find()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** A kernel may keep no such count, or hide it. */
    private static long writtenBytes(Path thread) {
        try {
            return number(WRITTEN, read(thread.resolve("io")));
        } catch (IOException e) {
            return 0;
        }
    }

    private static long number(Pattern line, String text) {
        Matcher found = line.matcher(text);
        return found.find() ? Long.parseLong(found.group(1)) : 0;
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
