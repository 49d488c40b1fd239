package io.quorumfence.sim.mutant;

import io.quorumfence.sim.world.StandInCore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Builds the stand-in's core from mutated C sources. Needs make and a C compiler. */
final class MutantLibrary {
    private MutantLibrary() {}

    /** @param mutated holds the changed files; the others are copied there */
    static void build(Path original, Path mutated, Path into) throws IOException {
        try (Stream<Path> files = Files.list(original)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = mutated.resolve(file.getFileName());
                if (!Files.exists(copy)) {
                    Files.copy(file, copy);
                }
            }
        }
        String library = into.resolve(StandInCore.LIBRARY).toString();
        // Without -Bsymbolic, calls within the library could reach the build that this JVM loaded first.
        Process make = new ProcessBuilder(
                        "make", "-s", "WARNINGS=", "CFLAGS=-O1 -Wl,-Bsymbolic", "OUT=" + into, library)
                .directory(mutated.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(make.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (make.waitFor() != 0) {
                throw new IllegalStateException("a mutant does not compile: " + said);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while make ran");
        }
    }
}
