package io.quorumfence.sim.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Beat;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.sim.schedule.GuideSettings;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimStorage;
import io.quorumfence.sim.world.Violation;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Excuses read two flags of a host's beats. These tests forge them, as a faulty agent would. */
class RestTest {
    @Test
    void truthfulBeatsOweNothing() {
        assertThat(violationsIfBeatsSay(true, true)).isEmpty();
    }

    @Test
    void aHealthyHostMustNotCallItsListIncomplete() {
        assertThat(violationsIfBeatsSay(false, true)).singleElement().asString().contains("a complete list");
    }

    @Test
    void anArmedHostMustNotCallItselfUnarmed() {
        assertThat(violationsIfBeatsSay(true, false)).singleElement().asString().contains("the promise of its end");
    }

    private static List<Violation> violationsIfBeatsSay(boolean isComplete, boolean isArmed) {
        SimCell cell = new SimCell(GuideSettings.configs(3, false, false), 42, false);
        cell.powerOnAll();
        cell.run(6_000);
        SimHost host = cell.host(0);
        host.adopt(new VmId(new UUID(7, 7)));
        Rest rest = new Rest(cell, null);
        for (int second = 0; second < 60 && cell.oracle.violations.isEmpty(); second++) {
            cell.run(1_000);
            for (SimStorage storage : cell.storages()) {
                Beat forged = forge(storage.beat(host.id).orElseThrow(), isComplete, isArmed);
                storage.land(host, new StorageCommand.BeatRound(storage.id, 0, forged), cell.time.nowNs(), 0);
            }
            rest.look();
        }
        return cell.oracle.violations;
    }

    private static Beat forge(Beat real, boolean isComplete, boolean isArmed) {
        return new Beat(
                real.host(),
                real.incarnation(),
                real.phase(),
                real.sequence(),
                real.recordVersion(),
                real.membership(),
                real.epoch(),
                isArmed ? real.terms() : real.terms().withArmed(false),
                isComplete ? real.vms() : VmList.UNKNOWN,
                Optional.empty());
    }
}
