package io.quorumfence.lab.ground;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Reads the JVM options that a packaged service runs with from its systemd unit. */
final class UnitOptions {
    private UnitOptions() {}

    /** The JVM's tuning in ExecStart, without the class archive, whose path is the package's. */
    static List<String> of(Path unit) {
        try {
            return Files.readString(unit)
                    .replace("\\\n", " ")
                    .lines()
                    .filter(line -> line.startsWith("ExecStart="))
                    .flatMap(line -> Arrays.stream(line.split("\\s+")))
                    .filter(word -> word.startsWith("-X") || word.startsWith("-Djdk."))
                    .filter(word -> !word.startsWith("-XX:SharedArchiveFile="))
                    .toList();
        } catch (IOException e) {
            throw new LabException("cannot read " + unit + ": " + e.getMessage(), e);
        }
    }
}
