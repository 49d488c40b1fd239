package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.Profile;
import io.quorumfence.config.RecoverySettings;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.sim.world.ConfigChange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings of a cell that was installed by the guide. */
public final class GuideSettings {
    /** What {@code qf cell init} sets. */
    public static final Duration LOST_AFTER = Duration.ofMinutes(3);

    /** Likewise. */
    public static final RecoverySettings.Moves MOVES =
            new RecoverySettings.Moves(RecoverySettings.ReturnVms.MAINTENANCE, Duration.ofMinutes(10), true);

    private GuideSettings() {}

    /** Profile normal, two networks, three storages, SSH fencing and enforcing hooks. */
    public static List<CellConfig> configs(int hosts, boolean freezes, boolean hasBmcs) {
        return Schedule.configs(hosts, 3, 2, Profile.NORMAL.deadlines(), SelfFenceAction.STOP_VMS, 0, true).stream()
                .map(one -> freezes ? ConfigChange.freezing(one) : one)
                .map(one -> one.climbing((hasBmcs ? bmcs(one.hosts()) : one.ladder()).waitingForLease(true)))
                .map(one -> one.hooked(new Hook(HookMode.ENFORCE, Hook.OFF.deadline())))
                .toList();
    }

    private static FenceLadder bmcs(List<HostId> hosts) {
        Map<HostId, FenceLadder.Methods> methods = new HashMap<>();
        hosts.forEach(host -> methods.put(
                host, new FenceLadder.Methods(true, FenceLadder.Span.ALWAYS, FenceLadder.Span.ALWAYS, true, true)));
        return new FenceLadder(methods, Duration.ofSeconds(5), Duration.ofSeconds(8));
    }
}
