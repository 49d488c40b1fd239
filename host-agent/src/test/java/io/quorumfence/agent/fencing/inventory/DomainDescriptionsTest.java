package io.quorumfence.agent.fencing.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DomainDescriptionsTest {
    private static final long CALL_NS = 5_000_000;

    private final List<VmId> asked = new ArrayList<>();
    private final Map<VmId, Integer> running = new LinkedHashMap<>();
    private long nowNs;
    private Path statusFiles;
    private DomainDescriptions descriptions;
    private Optional<String> volume = Optional.empty();
    private final Map<VmId, String> sources = new HashMap<>();

    @BeforeEach
    void open(@TempDir Path directory) {
        statusFiles = directory;
        descriptions = new DomainDescriptions(directory, () -> nowNs, (pool, name) -> volume);
    }

    private static VmId vm(int number) {
        return new VmId(new UUID(7, number));
    }

    private List<VmId> refresh() {
        asked.clear();
        descriptions.refresh(running.entrySet().stream()
                .map(run -> new DomainDescriptions.Run(
                        run.getKey(), run.getKey().toString(), run.getValue(), () -> xml(run.getKey())))
                .toList());
        return List.copyOf(asked);
    }

    @Test
    void aSlowLibvirtdIsAskedForAFewAtATimeAndForAllInTurn() {
        for (int number = 0; number < 200; number++) {
            running.put(vm(number), 1);
        }
        List<VmId> all = new ArrayList<>();
        for (int list = 0; list < 5; list++) {
            assertThat(refresh()).hasSize(40);
            all.addAll(asked);
        }
        assertThat(all).doesNotHaveDuplicates().hasSize(200);

        running.put(vm(500), 1);
        running.put(vm(3), 2);
        assertThat(refresh().subList(0, 2))
                .as("what has started since comes first")
                .containsExactlyInAnyOrder(vm(500), vm(3));
        assertThat(descriptions.of(vm(3)).orElseThrow().disks()).containsExactly("/2");
        assertThat(descriptions.of(vm(150)).orElseThrow().disks())
                .as("what is not read anew stays known")
                .containsExactly("/1");
    }

    @Test
    void readsOneUnchangedDefinitionForEachListInTurnAndForgetsWhatEnded() {
        runAndRead(30);

        for (int number = 0; number < 60; number++) {
            assertThat(refresh()).containsExactly(vm(number % 30));
        }
        running.remove(vm(1));
        refresh();
        assertThat(descriptions.of(vm(1))).isEmpty();
    }

    @Test
    void readsADefinitionAtOnceWhenLibvirtReplacesItsStatusFile() throws IOException {
        DurableFiles.replace(statusFiles.resolve(vm(20) + ".xml"), "status");
        runAndRead(30);

        sources.put(vm(20), "<disk><source file='/overlay'/></disk>");
        DurableFiles.replace(statusFiles.resolve(vm(20) + ".xml"), "status");

        assertThat(refresh()).containsExactly(vm(20), vm(0));
        assertThat(descriptions.of(vm(20)).orElseThrow().disks()).containsExactly("/overlay");
        assertThat(refresh()).containsExactly(vm(1));
    }

    @Test
    void asksAgainForAVolumeThatWasNotFound() {
        sources.put(vm(20), "<disk type='volume'><source pool='p' volume='v'/></disk>");
        runAndRead(30);

        volume = Optional.of("/p/v");
        refresh();

        assertThat(descriptions.of(vm(20)).orElseThrow().disks()).containsExactly("/p/v");
    }

    private void runAndRead(int vms) {
        for (int number = 0; number < vms; number++) {
            running.put(vm(number), 1);
        }
        assertThat(refresh()).hasSize(vms);
    }

    private Optional<String> xml(VmId vm) {
        nowNs += CALL_NS;
        asked.add(vm);
        String disk = sources.getOrDefault(vm, "<disk><source file='/" + running.get(vm) + "'/></disk>");
        return Optional.of("<domain><devices>" + disk + "</devices></domain>");
    }
}
