package io.quorumfence.lab.ground;

import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.TokenFile;
import io.quorumfence.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The tokens of a lab with {@link LabPlan.Option#TOKENS}. Each is in a file that only its owner can read. Blocks. */
public final class LabTokens {
    private LabTokens() {}

    static void create(Path labDir) {
        for (Role role : List.of(Role.OPERATE, Role.READ)) {
            String secret = new TokenFile(hashes(labDir)).create("lab-" + role.word(), role, List.of());
            try {
                DurableFiles.write(file(labDir, role), secret + "\n", DurableFiles.PRIVATE);
            } catch (IOException e) {
                throw new LabException("cannot write " + file(labDir, role) + ": " + e.getMessage(), e);
            }
        }
    }

    /** The token file of all coordinators. */
    static Path hashes(Path labDir) {
        return labDir.resolve("tokens");
    }

    public static Path file(Path labDir, Role role) {
        return labDir.resolve(role.word() + ".token");
    }

    static String secret(Path labDir, Role role) {
        try {
            return Files.readString(file(labDir, role)).strip();
        } catch (IOException e) {
            throw new LabException("cannot read " + file(labDir, role) + ": " + e.getMessage(), e);
        }
    }
}
