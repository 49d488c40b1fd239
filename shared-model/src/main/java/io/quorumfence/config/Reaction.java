package io.quorumfence.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings by which the core decides whether this host fences itself when its lease ends, and how soon again.
 *
 * @param on the reaction's one switch
 * @param shadow everything is computed and published, nothing is done or promised
 * @param cooldown shortest time between two actions, over a reboot too; zero for none
 * @param standIn whether a stand-in renews the lease while no agent runs
 * @param freezes with the action stop-vms: freeze the VMs instead where that is possible; peers need not know
 * @param isFreezeOptional whether a host that cannot freeze still counts as healthy; empty for no, as in the journals
 *     of release 0.6
 */
public record Reaction(
        boolean on,
        boolean shadow,
        Duration cooldown,
        boolean standIn,
        boolean freezes,
        Optional<Boolean> isFreezeOptional) {
    /** How agent.yaml names the action of a host that freezes. */
    public static final String FREEZE = "freeze";

    /** The same where that is optional. */
    public static final String FREEZE_OR_STOP = "freeze-or-stop";

    /** In force, without a cooldown. */
    public static final Reaction PLAIN = new Reaction(true, false, Duration.ZERO);

    /** With a stand-in. */
    public Reaction(boolean on, boolean shadow, Duration cooldown) {
        this(on, shadow, cooldown, true);
    }

    /** Without freezing. */
    public Reaction(boolean on, boolean shadow, Duration cooldown, boolean standIn) {
        this(on, shadow, cooldown, standIn, false, Optional.empty());
    }
}
