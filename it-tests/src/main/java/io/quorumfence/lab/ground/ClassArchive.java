package io.quorumfence.lab.ground;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An archive of all classes that a program loads in the lab, which halves the CPU time of its start. A checkout's first
 * scenario records their names, and the later labs of each build map the archive. Benchmarks do without it.
 */
final class ClassArchive {
    private static final String LIST = ".classlist";

    private final Checkout build;
    private final String module;
    private final Path list;
    private final Path archive;

    ClassArchive(Checkout build, String module) {
        this.build = build;
        this.module = module;
        list = build.home().resolve(module + "/target/lab" + LIST);
        archive = list.resolveSibling("lab.jsa");
    }

    /** Empty unless there is one of this build. */
    Optional<Path> current() {
        long builtMs = list.resolveSibling(module + ".jar").toFile().lastModified();
        return Optional.of(archive).filter(file -> isUsed() && file.toFile().lastModified() > builtMs);
    }

    private boolean isUsed() {
        return build.hasJars() && !build.packagedJvm() && !build.released();
    }

    /** While the names are not known, makes this java command write them into the directory. */
    List<String> recording(List<String> command, Path directory) {
        List<String> words = new ArrayList<>(command);
        if (isUsed() && !Files.exists(list)) {
            words.add(1, "-XX:DumpLoadedClassList=" + directory.resolve("%p" + LIST));
        }
        return words;
    }

    /** Keeps the longest recording in the directory, without the last line, which may be incomplete. */
    void keepRecording(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            Optional<Path> longest = files.filter(file -> file.toString().endsWith(LIST))
                    .max(Comparator.comparingLong(file -> file.toFile().length()));
            if (longest.isPresent()) {
                String names = Files.readString(longest.get());
                Files.move(
                        Files.writeString(temporary(), names.substring(0, names.lastIndexOf('\n') + 1)),
                        list,
                        ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw new LabException("cannot keep " + list + ": " + e.getMessage(), e);
        }
    }

    /** Makes the archive if the names are known and it is missing or outdated. */
    void update() {
        if (!isUsed() || !Files.exists(list) || current().isPresent()) {
            return;
        }
        try {
            Path fresh = temporary();
            Command.of(build.java(), "-Xshare:dump", "-XX:SharedClassListFile=" + list)
                    .with("-XX:SharedArchiveFile=" + fresh, "-XX:+UseSerialGC", "-cp", build.classPath(module))
                    .within(Duration.ofMinutes(3))
                    .check("cannot archive the classes in " + list + "; delete that file");
            Files.move(fresh, archive, ATOMIC_MOVE);
        } catch (IOException e) {
            throw new LabException("cannot keep " + archive + ": " + e.getMessage(), e);
        }
    }

    /** Another lab may read the list or the archive at any time. */
    private Path temporary() throws IOException {
        return Files.createTempFile(list.getParent(), "lab", ".new");
    }
}
