package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.api.AgentApi;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.loop.LoopCell;
import io.quorumfence.lab.watch.Timeline;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.testkit.Extended;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** An operator's policy on its way through two real agents of release 0.4, on loopback. */
@Extended
class PolicyRelayTest {
    private static final VmPolicy ADDED = VmPolicy.ofPlacement(
            List.of("shop"), List.of("web", "dns"), List.of(new HostId("h2"), new HostId("h1")), "stop");
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Sets every component of {@link VmPolicy}. One that 0.4 does not know must be stored as an added field. */
    private static final VmPolicy FULL = new VmPolicy(
                    false, 7, List.of(new HostId("h1")), List.of("db"), 2, true, List.of("dns"), "1m", "agent", "5m")
            .over(ADDED);

    @Test
    void anAddedFieldSurvivesTheRelayAndAnEditByTheOldRelease() throws Exception {
        for (var component : VmPolicy.class.getRecordComponents()) {
            assertThat(component.getAccessor().invoke(FULL))
                    .as("this test sets " + component.getName())
                    .isNotNull();
        }
        LabPlan plan = LabPlan.ordinary(Labs.freshId(), 2, 1, Profile.NORMAL)
                .with(LabPlan.RESTART, Set.of(LabPlan.Option.RELEASED, LabPlan.Option.FOURTH_RELEASE));
        try (LiveCell cell = LiveCell.on(LoopCell.boot(plan, Checkout.find(), line -> {}), new Timeline())) {
            cell.awaitJoined();
            assertThat(report(cell, "h1").supported()).isEqualTo(Capability.Release.V0_4.capabilities());

            Catalog relayed = relay(cell, new Catalog().policyRows(VM, FULL, 1));
            assertThat(relayed.setByOperators(VM)).isEqualTo(FULL);

            relayed =
                    relay(cell, List.of(relayed.operatorPolicy(VM).orElseThrow().replacedBy(VmPolicy.UNSET, 2)));
            assertThat(relayed.setByOperators(VM)).isEqualTo(ADDED);
            assertThat(relay(cell, relayed.policyRows(VM, VmPolicy.UNSET, 3)).setByOperators(VM))
                    .isEqualTo(VmPolicy.UNSET);
        }
    }

    /** Gives the rows to h1 alone, and returns the catalog of h2 once that has them. */
    private static Catalog relay(LiveCell cell, List<Catalog.Policy> rows) {
        call(
                cell,
                "h1",
                RecoveryCalls.EDIT,
                new RecoveryCalls.Edit(rows, List.of(), List.of()),
                RecoveryCalls.Receipt.class);
        Catalog catalog = new Catalog();
        LiveCell.await(
                () -> {
                    catalog.merge(report(cell, "h2").feed().changes());
                    return rows.stream()
                            .allMatch(row -> catalog.operatorPolicy(row.vm())
                                    .filter(kept -> kept.revision() == row.revision())
                                    .isPresent());
                },
                LIMIT,
                "h2 does not get the policy");
        return catalog;
    }

    private static RecoveryCalls.Report report(LiveCell cell, String host) {
        return call(
                cell,
                host,
                RecoveryCalls.POLL,
                new RecoveryCalls.Poll(RecoveryCalls.Cursor.START, List.of()),
                RecoveryCalls.Report.class);
    }

    private static <T extends Record> T call(LiveCell cell, String host, String path, Record body, Class<T> type) {
        var answer = new AgentApi(cell.ground(), host).post(path, Messages.toMap(body));
        assertThat(answer.status()).as(answer.body().toString()).isEqualTo(200);
        try {
            return Messages.readResponse(answer.body(), type);
        } catch (InvalidMessage e) {
            throw new AssertionError(e);
        }
    }
}
