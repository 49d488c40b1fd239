package io.quorumfence.agent.storage.redundancy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the Ceph daemons that a reboot would stop here, by their processes, which look the same in containers. */
record CephDaemons(Path root) {
    private static final Pattern PROGRAM = Pattern.compile("ceph-(osd|mon|mds)\n");
    private static final Pattern ID =
            Pattern.compile("\0(?:(?:-i|--id)[\0=]|(?:-n|--name)[\0=](?:osd|mon|mds)\\.)(\\w[\\w.-]*)\0");

    /** Names such as osd.3 and mon.kvm1. */
    List<String> find() {
        if (Stream.of("etc/ceph", "var/lib/ceph", "var/lib/rook")
                .map(root::resolve)
                .noneMatch(Files::exists)) {
            return List.of();
        }
        Set<String> names = new TreeSet<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(root.resolve("proc"), "[0-9]*")) {
            for (Path process : processes) {
                // Reading the command line of a process that hangs in the kernel can hang too, so the name is first.
                Matcher program = PROGRAM.matcher(text(process.resolve("comm")));
                if (program.matches()) {
                    Matcher id = ID.matcher(text(process.resolve("cmdline")));
                    if (id.find()) {
                        names.add(program.group(1) + "." + id.group(1));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(names);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }
}
