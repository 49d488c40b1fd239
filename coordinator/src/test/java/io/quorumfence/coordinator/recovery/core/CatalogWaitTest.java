package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CatalogWaitTest {
    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);
    private long nowNs;

    private void report(HostId host, Catalog.Page page) {
        var feed = new RecoveryCalls.Feed(new RecoveryCalls.Cursor("p", page.next()), page.changes());
        rig.planner.reported(
                host,
                new RecoveryCalls.Report(
                        feed, Objects.requireNonNull(rig.capacities.get(host)), null, null, null, null),
                nowNs);
    }

    private List<RecoveryCommand> stepAfter(int seconds) {
        nowNs += TimeUnit.SECONDS.toNanos(seconds);
        return rig.planner.step(Optional.of(rig.facts()), id -> Optional.of(rig.verdict), nowNs);
    }

    @Test
    void plansNothingWhileSlowPagesMayYetSayThatAVmWasStopped() {
        VmEntry vm = rig.vm(H1);
        rig.set(H1, CellFacts.Health.GONE);
        Catalog.Page stale = rig.catalog.page(0);
        for (int i = 0; i < 5 * Catalog.PAGE_ROWS; i++) {
            rig.catalog.merge(rig.vm(H2).ended(VmEntry.State.STOPPED));
        }
        rig.catalog.merge(vm.ended(VmEntry.State.STOPPED));

        long position = 0;
        do {
            Catalog.Page page = rig.catalog.page(position);
            position = page.next();
            report(H2, stale);
            report(H3, page);
            assertThat(stepAfter(4)).isEmpty();
        } while (position < 0);
        assertThat(rig.planner.isCurrent()).isTrue();
    }

    @Test
    void saysWhenItGetsNoCatalog() {
        stepAfter(1);
        stepAfter(11);
        assertThat(rig.planner.lacksCatalog()).isFalse();
        stepAfter(2);
        assertThat(rig.planner.lacksCatalog()).isTrue();

        List.of(H1, H2, H3).forEach(host -> report(host, rig.catalog.page(0)));
        stepAfter(1);
        assertThat(rig.planner.lacksCatalog()).isFalse();
    }
}
