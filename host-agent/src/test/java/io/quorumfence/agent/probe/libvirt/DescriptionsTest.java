package io.quorumfence.agent.probe.libvirt;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DescriptionsTest {
    private static final long CALL_NS = 5_000_000;

    private final List<VmId> asked = new ArrayList<>();
    private final Map<VmId, Integer> running = new LinkedHashMap<>();
    private long nowNs;
    private final Descriptions descriptions = new Descriptions(() -> nowNs, (pool, volume) -> Optional.empty());

    private static VmId vm(int number) {
        return new VmId(new UUID(7, number));
    }

    private List<VmId> refresh() {
        asked.clear();
        descriptions.refresh(running, vm -> {
            nowNs += CALL_NS;
            asked.add(vm);
            return Optional.of(
                    "<domain><devices><disk><source file='/" + running.get(vm) + "'/></disk></devices></domain>");
        });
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
    void aFewAreReadAnewForEachListAndWhatEndedIsForgotten() {
        running.put(vm(1), 1);
        running.put(vm(2), 1);
        assertThat(refresh()).hasSize(2);
        assertThat(refresh()).hasSize(2);

        running.remove(vm(1));
        assertThat(refresh()).containsExactly(vm(2));
        assertThat(descriptions.of(vm(1))).isEmpty();
    }
}
