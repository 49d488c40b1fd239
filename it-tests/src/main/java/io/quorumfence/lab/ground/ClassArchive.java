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
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * An archive of all classes that a program loads in the lab, which halves the CPU time of its start. A checkout's first
 * scenario records their names, and the later labs of each build map the archive. Until then, and in benchmarks, the
 * agent's archive holds only the classes that a host gets from quorumfence-classes.service.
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
        archive = list.resolveSibling(build.packagedJvm() ? "bench.jsa" : "lab.jsa");
    }

    /** Empty unless there is one of this build. */
    Optional<Path> current() {
        long builtMs = list.resolveSibling(module + ".jar").toFile().lastModified();
        return Optional.of(archive).filter(file -> isUsed() && file.toFile().lastModified() > builtMs);
    }

    private boolean isUsed() {
        return build.hasJars() && !build.released();
    }

    private boolean usesRecording() {
        return isUsed() && !build.packagedJvm();
    }

    /** While the names are not known, makes this java command write them into the directory. */
    List<String> recording(List<String> command, Path directory) {
        List<String> words = new ArrayList<>(command);
        if (usesRecording() && !Files.exists(list)) {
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

    /** Makes the archive if it is missing, or older than the build or the recording. */
    void update() {
        if (usesRecording() && Files.exists(list)) {
            if (current().isEmpty() || isOlderThanRecording()) {
                replace(this::dumpRecorded);
            }
        } else if (isUsed() && module.equals("host-agent") && current().isEmpty()) {
            replace(this::rehearse);
        }
    }

    private boolean isOlderThanRecording() {
        return archive.toFile().lastModified() < list.toFile().lastModified();
    }

    private void replace(Consumer<Path> writer) {
        try {
            Path fresh = temporary();
            writer.accept(fresh);
            Files.move(fresh, archive, ATOMIC_MOVE);
        } catch (IOException e) {
            throw new LabException("cannot keep " + archive + ": " + e.getMessage(), e);
        }
    }

    private void dumpRecorded(Path into) {
        Command.of(build.java(), "-Xshare:dump", "-XX:SharedClassListFile=" + list)
                .with("-XX:SharedArchiveFile=" + into, "-XX:+UseSerialGC", "-cp", build.classPath(module))
                .within(Duration.ofMinutes(3))
                .check("cannot archive the classes in " + list + "; delete that file");
    }

    private void rehearse(Path into) {
        Command.of(build.java(), "-XX:ArchiveClassesAtExit=" + into, "-Xlog:disable")
                .with(Checkout.SMALL_JVM.toArray())
                .with("-cp", build.classPath(module), "io.quorumfence.agent.app.AgentMain", "rehearse")
                .with("--config", build.home().resolve("conf/agent.yaml"))
                .within(Duration.ofMinutes(2))
                .check("cannot archive the agent's classes");
    }

    /** Another lab may read the list or the archive at any time. */
    private Path temporary() throws IOException {
        return Files.createTempFile(list.getParent(), "lab", ".new");
    }
}
