package io.quorumfence.agent.doctor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds out whether libvirt-guests saves the VMs when the host shuts down. It reads the files and runs none. */
final class GuestShutdownCheck {
    private static final String CHECK = "libvirt-guests";
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?md)^[ \\t]*(?:export[ \\t]+)?ON_SHUTDOWN=([^ \\t;\\n]*)");

    private GuestShutdownCheck() {}

    /** Empty on a host without libvirt-guests. */
    static Optional<Finding> of(Path root) {
        return Stream.of("usr/lib/libvirt/libvirt-guests.sh", "usr/libexec/libvirt-guests.sh")
                .map(root::resolve)
                .filter(Files::exists)
                .findFirst()
                .map(script -> {
                    try {
                        return judge(root, script);
                    } catch (IOException e) {
                        return Finding.warn(
                                CHECK, "cannot read " + e.getMessage(), "check the file, and run the doctor as root");
                    }
                });
    }

    private static Finding judge(Path root, Path script) throws IOException {
        String code = read(script);
        // The script reads one file. Debian's names /etc/default there, upstream's /etc/sysconfig.
        Path settings = root.resolve(code.contains("/sysconfig") ? "etc/sysconfig" : "etc/default")
                .resolve("libvirt-guests");
        List<String> set = Files.exists(settings) ? values(read(settings)) : List.of();
        String action = set.isEmpty() ? values(code).stream().findFirst().orElse("suspend") : set.get(set.size() - 1);
        // The script saves for every other value.
        return action.equals("shutdown")
                ? Finding.ok(CHECK, "shuts VMs down with the host")
                : Finding.warn(
                        CHECK,
                        "saves VMs when the host shuts down (ON_SHUTDOWN=" + action
                                + (set.isEmpty() ? " by default" : "")
                                + "); they stay down until the host is back",
                        "set ON_SHUTDOWN=shutdown in " + settings);
    }

    private static List<String> values(String shell) {
        return ASSIGNMENT
                .matcher(shell)
                .results()
                .map(found -> found.group(1).replaceAll("[\"']", ""))
                .toList();
    }

    /** A comment may be in any encoding. */
    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
