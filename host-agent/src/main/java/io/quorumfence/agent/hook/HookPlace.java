package io.quorumfence.agent.hook;

import io.quorumfence.agent.fencing.local.DaemonRoot;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.HookMode;
import io.quorumfence.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Checks whether libvirt really calls the hook, and in which mode, because only then can no VM start unasked. It looks
 * at the same files as the hook and libvirt do. Blocks on the local disk.
 *
 * @param hooks libvirt's directory of hooks
 * @param daemons files with the process id of the daemon that runs the VMs, one of which is there
 * @param program the hook of this release
 * @param file what the hook reads at each start
 */
public record HookPlace(Path hooks, List<Path> daemons, Path program, Path file) {
    private static final String OURS = "urn:quorumfence:hook:1";
    private static final Path HOOKS = Path.of("/etc/libvirt/hooks");
    private static final List<Path> DAEMONS = List.of(Path.of("/run/libvirtd.pid"), Path.of("/run/virtqemud.pid"));

    /** On a host as distributions lay it out. */
    public static HookPlace ofHost(Path program, Path file) {
        return new HookPlace(HOOKS, DAEMONS, program, file);
    }

    /** Whether this host's libvirt has a qemu or network hook besides ours. */
    public static boolean hasOthers() throws IOException {
        DaemonRoot root = rootOfDaemon(DAEMONS);
        return !installed(root, HOOKS.resolve("qemu"), false).isEmpty()
                || !installed(root, HOOKS.resolve("network"), false).isEmpty();
    }

    /**
     * What the files say.
     *
     * @param mode what the hook does: off where it has no file
     * @param installed where libvirt finds it, in the order in which it is called
     * @param trouble why it does not do what it should, or nothing
     */
    public record Found(HookMode mode, List<Path> installed, Optional<String> trouble) {
        /** Whether no VM can start here unless this host gets its ownership. */
        public boolean enforces() {
            return mode == HookMode.ENFORCE && trouble.isEmpty();
        }
    }

    public Found look() {
        try {
            DaemonRoot root = rootOfDaemon(daemons);
            List<Path> installed = installed(root, hooks.resolve("qemu"), true);
            return new Found(mode(), installed, trouble(root, installed));
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            return new Found(HookMode.OFF, List.of(), Optional.of("the hook cannot be checked: " + Causes.of(e)));
        }
    }

    private HookMode mode() throws IOException {
        if (!Files.exists(file)) {
            return HookMode.OFF;
        }
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith("mode="))
                .map(line -> HookMode.valueOf(line.substring(5).toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElse(HookMode.OFF);
    }

    private static List<Path> installed(DaemonRoot root, Path hook, boolean ours) throws IOException {
        List<Path> candidates = new ArrayList<>(List.of(hook));
        Path more = Path.of(hook + ".d");
        if (Files.isDirectory(root.find(more))) {
            try (Stream<Path> entries = Files.list(root.find(more))) {
                entries.sorted().forEach(entry -> candidates.add(more.resolve(entry.getFileName())));
            }
        }
        List<Path> matching = new ArrayList<>();
        for (Path candidate : candidates) {
            Path found = root.find(candidate);
            if (Files.isRegularFile(found) && Files.isExecutable(found) && isOurs(found) == ours) {
                matching.add(candidate);
            }
        }
        return matching;
    }

    /** Whether the file is our hook, of any release: each contains the XML namespace {@link #OURS}. */
    private static boolean isOurs(Path candidate) throws IOException {
        return Files.size(candidate) < 1 << 20
                && new String(Files.readAllBytes(candidate), StandardCharsets.ISO_8859_1).contains(OURS);
    }

    private Optional<String> trouble(DaemonRoot root, List<Path> installed) throws IOException {
        if (installed.isEmpty()) {
            return Optional.of("libvirt has no Quorumfence hook below " + hooks);
        }
        if (installed.size() > 1) {
            return Optional.of("libvirt calls the hook " + installed.size() + " times; keep one of " + installed);
        }
        Path one = installed.get(0);
        if (Files.mismatch(root.find(one), program) != -1) {
            return Optional.of(one + " belongs to another release than the agent");
        }
        if (Files.exists(file) && !(Files.exists(root.find(file)) && Files.isSameFile(root.find(file), file))) {
            return Optional.of("libvirt does not see " + file + ": mount its directory into libvirt's container");
        }
        Path entry = root.find(one.resolveSibling("")).resolve(one.getFileName());
        return isNewerThanDaemon(entry)
                ? Optional.of("libvirt was started before " + one + " was installed: restart it, VMs keep running")
                : Optional.empty();
    }

    /**
     * libvirt looks for hooks only when it starts. So a note names the hook, and the daemon that ran without it; every
     * other daemon has it, whatever the clock says. The package writes that note too. Only for a hook without a note do
     * the files' dates decide, once.
     */
    private boolean isNewerThanDaemon(Path entry) throws IOException {
        Map<String, Object> found = Files.readAttributes(entry, "unix:*", LinkOption.NOFOLLOW_LINKS);
        FileTime changed = (FileTime) Objects.requireNonNull(found.get("ctime"));
        FileTime modified = (FileTime) Objects.requireNonNull(found.get("lastModifiedTime"));
        String hook = found.get("ino") + " " + changed.to(TimeUnit.SECONDS) + " ";
        String running = "";
        boolean seemsNewer = false;
        for (Path daemon : daemons) {
            if (running.isEmpty() && rootOf(daemon).isPresent()) {
                FileTime started = Files.getLastModifiedTime(daemon);
                running = Files.readString(daemon).strip() + " " + started.to(TimeUnit.SECONDS);
                seemsNewer = started.compareTo(changed) < 0 && started.compareTo(modified) < 0;
            }
        }
        Path note = file.resolveSibling("hook-installed");
        String noted = Files.isReadable(note)
                ? Files.readString(note, StandardCharsets.ISO_8859_1).strip()
                : "";
        if (!noted.startsWith(hook)) {
            noted = hook + (seemsNewer ? running : "none");
            try {
                DurableFiles.replace(note, noted + "\n", DurableFiles.READABLE);
            } catch (IOException e) {
                return seemsNewer; // A full disk must not switch the hook off.
            }
        }
        return noted.equals(hook + running);
    }

    /** A daemon in a container has its own /etc. One that is not running will start with the host's. */
    private static DaemonRoot rootOfDaemon(List<Path> daemons) throws IOException {
        for (Path daemon : daemons) {
            Optional<DaemonRoot> root = rootOf(daemon);
            if (root.isPresent()) {
                return root.get();
            }
        }
        return DaemonRoot.OWN;
    }

    private static Optional<DaemonRoot> rootOf(Path daemon) throws IOException {
        if (!Files.exists(daemon)) {
            return Optional.empty();
        }
        Path root = Path.of("/proc", Files.readString(daemon).strip(), "root");
        return Files.notExists(root) ? Optional.empty() : Optional.of(new DaemonRoot(root));
    }
}
