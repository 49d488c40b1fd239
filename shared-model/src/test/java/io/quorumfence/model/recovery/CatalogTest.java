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

    private static VmPolicy policyAfter(List<Catalog.Policy> rows) {
        Catalog catalog = new Catalog();
        catalog.merge(new Catalog.Changes(List.of(), rows, List.of()));
        return catalog.policy(FIRST);
    }

    @Test
    void anOlderReleaseLosesNoPolicyFieldInWhateverOrder() {
        VmPolicy order = VmPolicy.ofGuest(List.of("db"), "1m", "agent", "2m");
        VmPolicy priority = new VmPolicy(null, 5, null, null, null);
        Catalog.Policy written = new Catalog.Policy(VM, 1, order);
        Catalog.Policy passedOn = new Catalog.Policy(VM, 1, VmPolicy.UNSET);
        Catalog.Policy editedByOlder = new Catalog.Policy(VM, 2, priority);
        Catalog.Policy reset = written.replacedBy(VmPolicy.UNSET, 3);
        List<Catalog.Policy> rows = new ArrayList<>(List.of(written, passedOn, editedByOlder));
        List<Catalog.Policy> withReset = new ArrayList<>(List.of(written, passedOn, editedByOlder, reset));
        for (int seed = 0; seed < 50; seed++) {
            Collections.shuffle(rows, new Random(seed));
            Collections.shuffle(withReset, new Random(seed));
            assertThat(policyAfter(rows)).isEqualTo(priority.over(order));
            assertThat(policyAfter(withReset)).isEqualTo(VmPolicy.UNSET);
        }
    }
}
