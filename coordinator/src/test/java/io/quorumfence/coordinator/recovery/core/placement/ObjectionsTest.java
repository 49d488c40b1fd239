package io.quorumfence.coordinator.recovery.core.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmFailure;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A reason stays readable however large the cell is. */
class ObjectionsTest {
    private static final List<HostId> HOSTS =
            IntStream.rangeClosed(1, 64).mapToObj(n -> new HostId("h" + n)).toList();

    @Test
    void aSharedReasonIsGivenOnceAndLibvirtsComesFirst() {
        Objections found = new Objections();
        HOSTS.subList(1, 64).forEach(host -> found.add(host, "does not see network lan"));
        found.add(new VmFailure(HOSTS.get(0), VmFailure.Kind.START, 2, "Permission denied"));

        assertThat(found.text(Optional.empty()))
                .isEqualTo("Permission denied (failed 2 times on h1); h2, h3, h4 and 60 more do not see network lan");
    }

    @Test
    void reasonsThatDifferFromHostToHostAreCutShort() {
        Objections found = new Objections();
        HOSTS.forEach(host -> found.add(host, "has " + HOSTS.indexOf(host) + " MiB free"));

        assertThat(found.text(Optional.empty())).endsWith("h4 has 3 MiB free; 60 more hosts cannot take it either");
    }
}
