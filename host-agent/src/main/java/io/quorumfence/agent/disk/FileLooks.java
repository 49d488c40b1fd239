package io.quorumfence.agent.disk;

import io.quorumfence.agent.host.Program;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out whether the files of VMs exist here and what identifies them, for placement and the checks before a start.
 * It uses child processes, because a hung mount must not hold a thread of the agent in the kernel. Every call blocks
 * for as long as the file system does.
 */
public final class FileLooks {
    /**
     * Prints fields that each end with a NUL: the file system's id, the real path of each argument, and an empty field.
     * Two fields follow for each file that exists: its name, and then its mode (hex), inode, size, modification time in
     * seconds, and major and minor number (hex), separated by spaces. statfs goes first, because it reaches the server
     * even while the attributes of all files are cached.
     */
    private static final String LOOK = """
            stat -f --printf '%i' -- "$0"; printf '\\0'
            realpath -z -m -- "$@"; printf '\\0'
            exec stat -L --printf '%n\\0%f %i %s %.9Y %t %T\\0' -- "$@"
            """;

    /** Defines {@code on FILE COMMAND...}, which tries again as the file's owner: an NFS server may not trust root. */
    public static final String AS_OWNER = """
            on() {
              owned=$1; shift
              "$@" || setpriv --reuid "$(stat -Lc %u "$owned")" --regid "$(stat -Lc %g "$owned")" --clear-groups "$@"
            }
            """;

    private static final int TYPE_BITS = 0xf000;

    private FileLooks() {}

    /**
     * One file that exists.
     *
     * @param real its path without symbolic links
     * @param device the major and minor number of a device
     * @param fileSystem the id that statfs gives
     */
    public record Look(
            Path real, int mode, String inode, long size, long modifiedNs, String device, String fileSystem) {
        public boolean isFile() {
            return FileLooks.isFile(mode);
        }

        boolean isBlockDevice() {
            return (mode & TYPE_BITS) == 0x6000;
        }

        boolean isDirectory() {
            return (mode & TYPE_BITS) == 0x4000;
        }
    }

    /**
     * Looks at paths below one mount, and leaves out those that do not exist.
     *
     * @param answered called when the file system has first answered
     */
    public static Map<String, Look> look(Path mount, List<String> paths, Runnable answered) throws IOException {
        String text;
        try (InputStream out = shell(LOOK, mount.toString(), paths)) {
            int first = out.read();
            answered.run();
            text = (first < 0 ? "" : Character.toString(first))
                    + new String(out.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<String> words = List.of(text.split("\0", -1));
        int end = words.subList(1, words.size()).indexOf("") + 1;
        if (end != paths.size() + 1) {
            throw new IOException("realpath did not resolve every path below " + mount);
        }
        Map<String, String> real = new HashMap<>();
        for (int i = 0; i < paths.size(); i++) {
            real.put(paths.get(i), words.get(i + 1));
        }
        Map<String, Look> found = new HashMap<>();
        for (int i = end + 1; i + 1 < words.size(); i += 2) {
            String[] facts = words.get(i + 1).split(" ", -1);
            found.put(
                    words.get(i),
                    new Look(
                            Path.of(real.getOrDefault(words.get(i), words.get(i))),
                            Integer.parseInt(facts[0], 16),
                            facts[1],
                            Long.parseLong(facts[2]),
                            nanos(facts[3]),
                            Integer.parseInt(facts[4], 16) + ":" + Integer.parseInt(facts[5], 16),
                            words.get(0)));
        }
        return found;
    }

    public static boolean isFile(int mode) {
        return (mode & TYPE_BITS) == 0x8000;
    }

    public static long nanos(String seconds) {
        return new BigDecimal(seconds).movePointRight(9).longValue();
    }

    /** The output of a script, which gets its words as arguments and never as code. */
    public static InputStream shell(String script, String zero, Collection<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", script, zero));
        command.addAll(arguments);
        return Program.isolated(command).stream("");
    }
}
