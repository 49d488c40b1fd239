package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CatalogTest {
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final VmEntry FIRST = VmEntry.first(VM, on(1), VmProfile.plain("v", 1));

    private static VmEntry.Location on(int host) {
        return new VmEntry.Location(new HostId("h" + host), new UUID(0, host), 1);
    }

    private static VmEntry merged(List<VmEntry> entries) {
        Catalog catalog = new Catalog();
        entries.forEach(catalog::merge);
        return catalog.vm(VM).orElseThrow();
    }

    @Test
    void replicasAgreeWhateverTheOrderOfChanges() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            List<VmEntry> entries = new ArrayList<>(List.of(FIRST));
            for (int i = 0; i < 8; i++) {
                VmEntry base = entries.get(random.nextInt(entries.size()));
                VmEntry.Location at = on(random.nextInt(3));
                entries.add(List.of(
                                base.started(at, base.profile()),
                                base.ended(List.of(State.values()).get(1 + random.nextInt(4))),
                                base.failed(at.host(), VmFailure.Kind.START, "no"),
                                base.cleared())
                        .get(random.nextInt(4)));
            }
            VmEntry inOrder = merged(entries);
            Collections.shuffle(entries, random);
            assertThat(merged(entries)).as("seed %d", seed).isEqualTo(inOrder);
        }
    }

    @Test
    void noStaleEditRevivesAStoppedVm() {
        VmEntry stale = FIRST.ended(State.LOST).cleared().cleared();
        assertThat(merged(List.of(FIRST.ended(State.STOPPED), stale)).state()).isEqualTo(State.STOPPED);
        assertThat(merged(List.of(FIRST.started(on(0), FIRST.profile()).ended(State.STOPPED), stale))
                        .state())
                .isEqualTo(State.STOPPED);
    }

    @Test
    void anEchoIsNoChange() {
        Catalog catalog = new Catalog();
        catalog.merge(FIRST);
        long seen = catalog.sequence();
        catalog.merge(catalog.since(0));
        assertThat(catalog.since(seen).vms()).isEmpty();
    }
}
