package io.quorumfence.agent.hook;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation.VmReleased;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the hook notes of VMs that have ended, for an agent that begins later. */
class ReleaseNotesTest {
    @TempDir
    private Path dir;

    /** The hook writes beside it and renames: what was listed a moment ago may have another name when it is read. */
    @Test
    void aNoteThatIsBeingWrittenHidesNoOther() throws IOException {
        List<Observation> ended = new ArrayList<>();
        for (long vm = 1; vm <= 8; vm++) {
            Files.createSymbolicLink(dir.resolve(new UUID(7, vm) + ".4711"), dir.resolve("renamed"));
            Files.writeString(dir.resolve(new UUID(7, vm).toString()), "1000\n");
            ended.add(new VmReleased(new VmId(new UUID(7, vm)), 1_000));
        }
        List<Observation> told = new ArrayList<>();

        new ReleaseNotes(dir, () -> 2_000).tell(told::add);

        assertThat(told).containsExactlyInAnyOrderElementsOf(ended);
    }
}
