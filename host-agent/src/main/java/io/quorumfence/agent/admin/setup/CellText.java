package io.quorumfence.agent.admin.setup;

import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A cell file as its operator wrote it, and where it comes from. {@code qf cell apply} keeps the text on the hosts, and
 * tells from its revision line whether the file would undo a later change.
 *
 * @param text empty for a cell file that a program has built
 * @param machine the one that runs the command
 */
public record CellText(String text, String machine, String path) {

    private static final Pattern STAMP = Pattern.compile("(?m)^\\h*#\\h*Revision (\\d+-\\p{XDigit}{8})\\b.*\\R?");

    static CellText read(Path path) throws IOException {
        Path name = Path.of("/proc/sys/kernel/hostname");
        return new CellText(
                TextFile.read(path),
                Files.exists(name) ? Files.readAllLines(name).get(0) : "another machine",
                path.toAbsolutePath().normalize().toString());
    }

    /** A comment, so that it fits before any YAML. */
    static String stamp(String revision) {
        return "# Revision " + revision + ". Keep this line: it tells qf cell apply which changes this file knows.\n";
    }

    /** The revision that {@code qf cell show} printed when this file began. */
    Optional<String> base() {
        return STAMP.matcher(text).results().map(found -> found.group(1)).findFirst();
    }

    String withoutStamp() {
        return STAMP.matcher(text).replaceAll("");
    }

    /** A file knows the changes of its own source. A machine's own files are one source, as a script may use many. */
    String source() {
        return base().map(base -> machine + ":" + path + "@" + base).orElse(machine);
    }

    /** Without the text, which may hold a webhook's secret. */
    @Override
    public String toString() {
        return path;
    }
}
