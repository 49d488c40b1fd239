package io.quorumfence.lab.ground;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnitOptionsTest {
    @Test
    void takesTheOptionsOfExecStartOverAllItsLines(@TempDir Path dir) throws IOException {
        Path unit = Files.writeString(dir.resolve("a.service"), """
                # -Xint is a comment
                ExecStart=/usr/bin/java -Xmx1g \\
                    -XX:SharedArchiveFile=/a.jsa -XX:+UseSerialGC -cp a.jar Main
                ExecReload=/usr/bin/java -Xmx8m Main
                """);
        assertThat(UnitOptions.of(unit)).containsExactly("-Xmx1g", "-XX:+UseSerialGC");
    }

    @Test
    void aBenchmarksCoordinatorHasTheOptionsOfItsUnit() {
        Path config = Path.of("coordinator.yaml");
        assertThat(Checkout.find().coordinatorCommand(config)).doesNotContain("-XX:MaxHeapFreeRatio=40");
        assertThat(Checkout.find().withPackagedJvm().coordinatorCommand(config))
                .contains("-XX:+UseSerialGC", "-XX:MaxHeapFreeRatio=40");
    }
}
