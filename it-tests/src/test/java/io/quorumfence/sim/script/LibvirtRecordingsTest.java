package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.testkit.Facility;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the simulator's hook, and the installed libvirt, against what libvirt 9 and 11 were recorded to do. */
class LibvirtRecordingsTest {
    private static final Path RECORDINGS = Path.of("src/test/libvirt");
    private static final VmId VM = RecoveryStage.VM;
    private static final Pattern CALL = Pattern.compile("([ab]):\\w+(\\[\\S+)");
    private static final Pattern QUESTION = Pattern.compile("\\[(\\w+)");

    /** The questions to the agent in one line of a recording, such as {@code b:reserve}. */
    private static List<String> questions(String line) {
        return CALL.matcher(line)
                .results()
                .flatMap(call ->
                        QUESTION.matcher(call.group(2)).results().map(word -> call.group(1) + ":" + word.group(1)))
                .toList();
    }

    private static List<String> recording(String version) throws IOException {
        return Files.readAllLines(RECORDINGS.resolve("libvirt-" + version + ".txt"));
    }

    /** What the simulated hooks ask, by the recorded operation that each step stands for. */
    private static Map<String, List<String>> simulated() {
        RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
        SimHost a = cell.h(1);
        SimHost b = cell.h(2);
        List<String> asked = new ArrayList<>();
        a.vms.heardEnds = 1;
        a.vms.onQuestion(word -> asked.add("a:" + word));
        b.vms.onQuestion(word -> asked.add("b:" + word));
        Map<String, List<String>> all = new HashMap<>();
        BiConsumer<String, Runnable> step = (operation, action) -> {
            asked.clear();
            action.run();
            cell.run(5_000);
            all.put(operation, List.copyOf(asked));
        };
        step.accept("a destroy vm", () -> a.vms.stop(VM));
        step.accept("a define vm.xml", () -> cell.owners.edit(a, VM));
        step.accept("a start vm", () -> a.vms.start(VM, SimCell.MILLI, SimCell.MILLI));
        step.accept("a snapshot-create-as vm overlay", () -> cell.owners.snapshot(a, VM));
        step.accept("a blockcommit", () -> cell.owners.blockJob(a, VM, true, SimCell.MILLI));
        step.accept("a blockcopy", () -> cell.owners.blockJob(a, VM, false, SimCell.MILLI));
        step.accept("migrate a b --offline", () -> cell.owners.copyDefinition(a, b, VM));
        step.accept("migrate a b --live", () -> new SimMove(a, b, VM, 0, 0, SimCell.MILLI).begin());
        return all;
    }

    @ParameterizedTest
    @ValueSource(strings = {"9", "11"})
    void theSimulatorAsksWhatLibvirtMakesTheHookAsk(String version) throws IOException {
        List<String> lines = recording(version);
        simulated()
                .forEach((operation, asked) -> assertThat(lines)
                        .filteredOn(line -> line.startsWith(operation))
                        .isNotEmpty()
                        .allSatisfy(line -> assertThat(asked).as(line).isEqualTo(questions(line))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"9", "11"})
    void everyQemuPassesTheHookAndOnlyALiveMigrationReserves(String version) throws IOException {
        assertThat(recording(version))
                .filteredOn(line -> line.contains("| ok |") && line.contains(":started"))
                .hasSizeGreaterThan(20)
                .allSatisfy(line -> assertThat(line)
                        .containsPattern("start\\[disks=[^]]+]"
                                + Pattern.quote(line.startsWith("migrate") ? "[reserve][arrival] " : "[start] ")));
    }

    @Test
    @Nightly
    void theInstalledLibvirtDoesWhatWasRecorded(@TempDir Path dir) throws Exception {
        Facility.NAMESPACES.require();
        Process recorder = new ProcessBuilder(
                        "timeout",
                        "10m",
                        "bash",
                        RECORDINGS.resolve("record.sh").toString(),
                        "../host-agent/target/native/qf-hook")
                .redirectOutput(dir.resolve("out").toFile())
                .redirectError(dir.resolve("err").toFile())
                .start();

        assertThat(recorder.waitFor()).as(Files.readString(dir.resolve("err"))).isZero();
        assertThat(Files.readAllLines(dir.resolve("out"))).isIn(List.of(recording("9"), recording("11")));
    }
}
