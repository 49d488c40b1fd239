package io.quorumfence.agent.vm.core.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FeedsTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final List<Catalog.Drain> DRAIN = List.of(new Catalog.Drain(H1, 1, true, "ann", ""));

    private final RecoveryCore core = new RecoveryCore(H1, new UUID(0, 1), List.of(H2));
    private final HostRecovery recovery = new HostRecovery(core, "process");
    private final List<Call<?>> open = new ArrayList<>();

    @Test
    void mergesTheFeedOfAPeer() {
        Catalog peer = new Catalog();
        peer.merge(new Catalog.Changes(List.of(), List.of(), DRAIN));
        feed(peer.page(0).changes());
        assertThat(core.catalog.entries().isDrained(H1)).isTrue();
    }

    @Test
    void mergesNothingFromAnAgentThatIsTooOld() {
        Catalog.Sync withoutIncarnations = new Catalog.Sync(List.of(), List.of(), List.of(), List.of());
        feed(new Catalog.Changes(List.of(), List.of(), DRAIN, withoutIncarnations, null, null));
        assertThat(core.catalog.entries().isDrained(H1)).isFalse();
    }

    private void feed(Catalog.Changes changes) {
        step(new HostInput.Started());
        end(HostCommand.FindCatalog.class, true);
        end(
                HostCommand.Inherit.class,
                new HostCommand.Inherited(HostCommand.Stops.NONE, List.of(), List.of(), List.of()));
        end(HostCommand.ListCatalog.class, List.of());
        end(HostCommand.FetchChanges.class, new RecoveryCalls.Feed(new RecoveryCalls.Cursor("peer", 1), changes));
    }

    private void step(HostInput input) {
        open.addAll(recovery.step(input, () -> new Scan.Cell(Optional.empty(), Set.of(), false), 0));
    }

    @SuppressWarnings("unchecked")
    private <R> void end(Class<? extends HostCommand<R>> type, R result) {
        Call<?> call = open.stream()
                .filter(it -> type.isInstance(it.command()))
                .findFirst()
                .orElseThrow();
        step(((Call<R>) call).succeeded(result));
    }
}
