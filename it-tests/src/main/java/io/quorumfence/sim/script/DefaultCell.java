package io.quorumfence.sim.script;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.Alerts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Cells with the settings that agent.yaml has by default, and the steps that their scripts share. */
final class DefaultCell {
    static final Hook ENFORCE = new Hook(HookMode.ENFORCE, Hook.OFF.deadline());
    /** Published for the profile fast. */
    static final long FAST_BUDGET_MS = 15_000;

    private DefaultCell() {}

    static List<CellConfig> configs(int hosts, Profile profile, SelfFenceAction action, boolean ssh) {
        return Schedule.configs(hosts, 3, 1, profile.deadlines(), action, 0, ssh).stream()
                .map(one -> one.climbing(one.ladder().waitingForLease(true)))
                .toList();
    }

    static Stage withSsh(int hosts, SelfFenceAction action) {
        return new Stage(configs(hosts, Profile.FAST, action, true), 42);
    }

    static Stage enforcing(int hosts, Profile profile, SelfFenceAction action) {
        return new Stage(
                configs(hosts, profile, action, false).stream()
                        .map(one -> one.hooked(ENFORCE))
                        .toList(),
                42);
    }

    static VmId vmOf(int host) {
        return new VmId(new UUID(8, host));
    }

    static Stage withVms(Stage stage, int... hosts) {
        for (int host : hosts) {
            stage.h(host).adopt(vmOf(host));
        }
        stage.run(2_000);
        return stage;
    }

    /** Starts the VM through libvirt, as software does that knows nothing of the gate. */
    static void start(Stage stage, int host, VmId vm) {
        stage.h(host).vms.start(vm, SimCell.MILLI, SimCell.MILLI);
    }

    static void mustBeProven(Stage stage, int host, long withinMs) {
        stage.must(
                stage.await(withinMs, () -> stage.isProven(host)),
                "I7",
                "h" + host + " is not proven within " + withinMs + " ms");
    }

    static boolean alerts(Stage stage, int host, String code) {
        AgentState state = Objects.requireNonNull(stage.h(host).agent.state());
        return Alerts.withSubjects(state, stage.h(host).nowNs()).stream()
                .anyMatch(alert -> alert.code().equals(code));
    }
}
