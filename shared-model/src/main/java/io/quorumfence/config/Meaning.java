package io.quorumfence.config;

import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.WatchdogKind;

/** Words what the self-fence action means for a failover, for each start, --check and config explain. Pure. */
public final class Meaning {
    private Meaning() {}

    public static String of(CellConfig config, TimeBudget budget) {
        SelfFenceAction action = config.configuredReaction();
        String deed = "self-fence in force: " + config.wordOf(action) + "; " + deed(action, config);
        if (!action.isEnforceable()) {
            return deed + ". If this host fails, its VMs need SSH or power fencing, or confirm-dead";
        }
        if (config.watchdog() == WatchdogKind.NONE) {
            return deed + ". This host has no watchdog: if it fails, its VMs need SSH or power fencing, or "
                    + "confirm-dead";
        }
        String cooldown = config.reaction().cooldown().isZero()
                ? ""
                : "; after an action, the host does not fence itself again for "
                        + DurationText.of(config.reaction().cooldown());
        return deed + ". A failover by time takes up to " + DurationText.of(budget.inForce()) + cooldown;
    }

    private static String deed(SelfFenceAction action, CellConfig config) {
        String act = DurationText.of(config.deadlines().act());
        if (action == config.action() && config.freezes()) {
            return "when the lease expires, the VMs are frozen within " + act + "; they resume if a majority of the"
                    + " hosts confirms that this host was not fenced, and otherwise the watchdog resets it."
                    + " If they cannot be frozen, they are stopped";
        }
        return switch (action) {
            case STOP_VMS ->
                "when the lease expires, the protected VMs are stopped within " + act
                        + "; if a VM survives, the watchdog resets the host";
            case REBOOT -> "when the lease expires, the host is reset";
            case GRACEFUL_REBOOT ->
                "when the lease expires, the host shuts down, and is reset if that takes longer than " + act;
            case RESTART_AGENT ->
                "when the lease expires, the agent and libvirtd are restarted and the VMs keep running";
            case LOG_ONLY -> "when the lease expires, an alert is raised and the VMs keep running";
            case SHADOW -> "the agent reports what it would do, and does nothing";
            case DISARMED -> "self-fencing is switched off, so the VMs keep running when the lease expires";
            default -> "the VMs keep running when the lease expires";
        };
    }
}
