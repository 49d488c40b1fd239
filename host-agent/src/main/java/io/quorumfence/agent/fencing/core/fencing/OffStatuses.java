package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.PowerAnswer;
import java.util.Optional;

/**
 * The statuses of the suspect's fence devices that one claimer has asked for. Two that say off, a flight time apart and
 * with no other answer between them, show that the incarnation is dead and that its last writes have landed.
 */
final class OffStatuses {
    private long flightNs;

    /** When the newest status was asked. */
    private long askedNs = Timing.NEVER;
    /** When the first of an unbroken row of statuses said off. */
    private long firstNs = Timing.NEVER;
    /** What the second of that row said. */
    private Optional<String> second = Optional.empty();
    /** The last clear answer was off. */
    private boolean lastSaidOff;

    /** The last clear answer was on. */
    private boolean lastSaidOn;
    /** The device has said on, and has not failed to answer since. */
    private boolean sawPower;

    private boolean wasAnswered;

    OffStatuses(long flightNs) {
        this.flightNs = flightNs;
    }

    void asked(long nowNs) {
        askedNs = nowNs;
    }

    long askedNs() {
        return askedNs;
    }

    /** The answer to the newest question. It may be of any moment since that was asked. */
    void answered(PowerAnswer answer, String evidence, long nowNs) {
        wasAnswered = true;
        lastSaidOn = answer == PowerAnswer.ON || (lastSaidOn && answer != PowerAnswer.OFF);
        sawPower = answer == PowerAnswer.ON || (sawPower && answer == PowerAnswer.OFF);
        if (answer != PowerAnswer.OFF) {
            lastSaidOff &= answer != PowerAnswer.ON;
            breakRow();
        } else if (!isOff()) {
            beginRow(nowNs);
        } else if (askedNs >= secondDueNs()) {
            second = Optional.of(evidence);
        }
    }

    /** A status said off at this time. */
    void beginRow(long sinceNs) {
        firstNs = sinceNs;
        lastSaidOff = true;
    }

    /** From now on, the two statuses have to be this far apart. */
    void spaceBy(long gapNs) {
        flightNs = gapNs;
    }

    void breakRow() {
        firstNs = Timing.NEVER;
        second = Optional.empty();
    }

    /** Long ago while there is no first. */
    long secondDueNs() {
        return firstNs + flightNs;
    }

    /** Whether the last status said off. */
    boolean isOff() {
        return firstNs > Timing.NEVER;
    }

    /** The same, without the statuses that gave no answer. */
    boolean wasOff() {
        return lastSaidOff;
    }

    /** Whether the last clear answer was on. */
    boolean wasOn() {
        return lastSaidOn;
    }

    /** Whether any status was asked or has said off. */
    boolean hasBegun() {
        return askedNs > Timing.NEVER || lastSaidOff;
    }

    boolean sawPower() {
        return sawPower;
    }

    boolean wasAnswered() {
        return wasAnswered;
    }

    /** Present once two statuses have said off. */
    Optional<String> evidence() {
        return second;
    }
}
