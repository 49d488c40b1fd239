package io.quorumfence.agent.fencing.core;

import io.quorumfence.model.CellSwitch;
import java.util.Optional;

/**
 * How far {@code qf cell disable} or {@code enable} has come on this host, so that the command can tell the operator
 * what it still waits for.
 *
 * @param isKept whether the local disk has the order
 */
public record SwitchReport(
        CellSwitch order, boolean isKept, boolean isDisabled, boolean isFencing, Optional<String> stillArmed) {

    static SwitchReport of(AgentState s) {
        boolean isDisabled = s.context.isDisabled();
        return new SwitchReport(
                s.policy.memory().switchOrNone(),
                s.policy.isSwitchKept(),
                isDisabled,
                !s.fencing.isIdle(),
                isDisabled ? stillArmed(s) : Optional.empty());
    }

    /** @param isMovingVms whether recovery is starting or migrating a VM */
    public CellSwitch.Answer answer(boolean isMovingVms) {
        return new CellSwitch.Answer(order, waitsFor(isMovingVms));
    }

    private String waitsFor(boolean isMovingVms) {
        if (isDisabled) {
            if (isFencing) {
                return "it is ending the fencing of another host";
            } else if (isMovingVms) {
                return "it is ending a start or a migration";
            } else if (stillArmed.isPresent()) {
                return "it fences no other host, but its watchdog is still armed: " + stillArmed.get();
            }
        }
        return isKept ? "" : "its local disk has not kept the order, so a reboot would forget it";
    }

    /** Why the peers may still rely on this host's watchdog. */
    static Optional<String> stillArmed(AgentState s) {
        if (!s.lease.isEndPromised() || s.isBetweenIncarnations()) {
            return Optional.empty();
        } else if (!s.local.isJoined() || s.lease.isFrozen()) {
            return Optional.of("its lease has ended");
        } else if (s.fencing.isPowerFencing()) {
            return Optional.of("it has begun to power another host off");
        }
        return Optional.of(s.lease.isHeld() ? "a peer is fencing it" : "no majority of the storages has the change");
    }
}
