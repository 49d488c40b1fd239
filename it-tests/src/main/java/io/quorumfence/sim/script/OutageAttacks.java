package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.model.observation.RequestObservation;
import java.util.List;

/** A host loses its networks and storages for less than its lease minus two beats, while SSH still reaches it. */
final class OutageAttacks {
    private static final long LONGEST_MS = 4_900;

    private OutageAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("short-outages", "everything comes back, four times", OutageAttacks::repeated),
                new Attack("short-outage-network-returns", "only the network comes back", () -> networkReturns(false)),
                new Attack(
                        "short-outage-after-partition",
                        "one sibling lost the host long before",
                        () -> networkReturns(true)),
                new Attack("outdated-member-list", "a host returns that missed a new member", OutageAttacks::outdated));
    }

    private static String repeated() {
        Stage stage = DefaultCell.withSsh(3, STOP_VMS).vmOn(1);
        for (long ms : List.of(2_500L, 3_500L, 4_200L, LONGEST_MS)) {
            stage.isolate(1, 1);
            stage.run(ms);
            stage.isolate(1, -1);
            stage.run(3_000);
            stage.must(stage.vmRunsOn(1), "I5", "an outage of " + ms + " ms cost a VM");
        }
        return stage.verdict();
    }

    private static String networkReturns(boolean partitioned) {
        Stage stage = DefaultCell.withSsh(3, STOP_VMS).vmOn(1);
        stage.hangStorages(1, 1);
        stage.part(1, 2, 1);
        stage.run(partitioned ? 8_000 : 0);
        stage.cell.lock.hold(stage.h(2), stage.h(1).id);
        stage.part(1, 3, 1);
        stage.run(LONGEST_MS);
        stage.part(1, 3, -1);
        stage.run(10_000);
        stage.must(stage.vmRunsOn(1), "I5", "a short outage cost a VM");
        return stage.verdict();
    }

    private static String outdated() {
        Stage stage = MemberAttacks.growing(3, 4);
        stage.powerOff(3);
        MemberAttacks.reload(stage, 1, 4);
        MemberAttacks.reload(stage, 2, 4);
        stage.ask(
                2,
                id -> new RequestObservation.MemberAsked(
                        id, "coordinator", stage.h(4).id, true, false, "operator", "a new host"));
        stage.must(stage.record().members().size() == 4, "SCRIPT", "h4 was not added");
        stage.h(3).powerOn();
        stage.run(10_000);
        stage.must(DefaultCell.alerts(stage, 3, "record-misfit"), "ALERT", "h3 cannot join and does not say why");
        return stage.verdict();
    }
}
