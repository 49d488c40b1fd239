package io.quorumfence.agent.libvirt;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * What libvirt's log of a domain says of its latest run, such as who ended its qemu or whether it migrated.
 *
 * @param run empty if the file cannot be read
 * @param hasStart whether the text goes back to the beginning of that run
 */
public record DomainLog(Path file, String run, boolean hasStart) {
    private static final int TAIL = 16 * 1024;

    /** virtlogd begins a new file at this size. */
    private static final int WHOLE = 2 * 1024 * 1024;

    private static final Pattern START = Pattern.compile("(?m)^[-0-9]+ [0-9:.+]+: starting up");

    public static DomainLog read(Path root, String name) {
        Path file = root.resolve("var/log/libvirt/qemu/" + name + ".log");
        DomainLog recent = read(file, TAIL);
        return recent.hasStart ? recent : read(file, WHOLE);
    }

    private static DomainLog read(Path file, int bytes) {
        String[] runs = START.split(tail(file, bytes), -1);
        return new DomainLog(file, runs[runs.length - 1], runs.length > 1);
    }

    /** Whether qemu has loaded the guest's memory, and no migration to another host has begun since. */
    boolean hasOnlyLoaded() {
        return hasStart && run.contains("\n-incoming ") && !run.contains(": initiating migration");
    }

    /** The end of a file; empty if it cannot be read. */
    public static String tail(Path file) {
        return tail(file, TAIL);
    }

    private static String tail(Path file, int bytes) {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - bytes));
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
