package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.app.AgentMain;
import io.quorumfence.coordinator.app.CoordinatorMain;
import io.quorumfence.coordinator.cli.Qf;
import io.quorumfence.lab.ground.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionTest {
    @ParameterizedTest
    @ValueSource(classes = {Qf.class, AgentMain.class, CoordinatorMain.class})
    void eachProgramPrintsTheVersionOfThePackages(Class<?> program) throws IOException {
        String version = Files.readString(SourceTree.root().resolve("pom.xml")).split("</?version>", 3)[1];
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");

        String printed = Command.of(java, "-cp", System.getProperty("java.class.path"), program.getName(), "--version")
                .within(Duration.ofMinutes(1))
                .check("--version failed");

        assertThat(printed.strip()).isEqualTo("Quorumfence " + version);
    }
}
