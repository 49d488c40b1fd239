package io.quorumfence.agent.vm.core.step;

import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Reply;
import io.quorumfence.model.recovery.Vitals.Ailment;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What this agent has seen of the guest in one run of a VM, to judge whether it is ready, hung or panicked. */
final class Guest {
    /** libvirt ends or restarts a panicked guest by itself within this time, unless it is to preserve it. */
    private static final long PANIC_NS = TimeUnit.SECONDS.toNanos(3);

    private static final int SILENCES = 3;
    private static final long EAGER_NS = TimeUnit.MINUTES.toNanos(5);
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long EAGER_PERIOD_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NEVER = Long.MAX_VALUE;

    VmEntry entry;
    VmPolicy policy;
    boolean isAwaited;
    boolean hasDiskTrouble;
    long askedNs = Long.MIN_VALUE;

    /** Whether silence means something: its guest agent has answered, and has stayed connected since. */
    boolean isArmed;

    private boolean isFrozen;
    private boolean hasAnswered;
    private long bootedNs;
    private long absentSinceNs = NEVER;
    private long panickedNs = NEVER;
    private long silentSinceNs;
    private long silentUntilNs;
    private int silences;
    private long activity;

    Guest(VmEntry entry, VmPolicy policy, long nowNs) {
        this.entry = entry;
        this.policy = policy;
        bootedNs = nowNs;
    }

    /** It boots again in the same qemu. */
    void rebooted(long nowNs) {
        bootedNs = nowNs;
        hasAnswered = false;
        isArmed = false;
        isFrozen = false;
        silences = 0;
    }

    void observed(boolean hasPanicked, boolean diskTrouble, long nowNs) {
        if (hasPanicked || panickedNs != NEVER) {
            rebooted(nowNs);
        }
        panickedNs = hasPanicked ? Math.min(panickedNs, nowNs) : NEVER;
        hasDiskTrouble = diskTrouble;
        if (diskTrouble || !policy.resetsHungGuest()) {
            silences = 0;
        }
    }

    void answered(Answer answer, long nowNs) {
        Reply reply = answer.reply();
        if (reply != Reply.SILENT || answer.activity() != activity) {
            silences = 0;
        }
        if (reply == Reply.SILENT) {
            silentSinceNs = silences++ == 0 ? nowNs : silentSinceNs;
            silentUntilNs = nowNs;
            activity = answer.activity();
        } else if (reply == Reply.ANSWERS || reply == Reply.FROZEN || reply == Reply.ABSENT) {
            isArmed = reply != Reply.ABSENT;
            isFrozen = reply == Reply.FROZEN;
            hasAnswered |= isArmed;
            absentSinceNs = isArmed ? NEVER : Math.min(absentSinceNs, nowNs);
        }
    }

    Optional<Ailment> ailment(long nowNs) {
        if (panickedNs != NEVER) {
            return Optional.of(Ailment.PANICKED).filter(any -> nowNs - panickedNs >= PANIC_NS);
        }
        boolean isHung = silences >= SILENCES && silentUntilNs - silentSinceNs >= policy.resetAfterNs();
        return isHung ? Optional.of(Ailment.HUNG) : Optional.of(Ailment.SILENT).filter(any -> silences > 1);
    }

    /** Why an ailing guest is not reset now; empty if nothing in the guest stands against it. */
    String hindrance() {
        if (hasDiskTrouble) {
            return "its storage is in trouble";
        }
        if (panickedNs != NEVER) {
            return "";
        }
        return isFrozen ? "its file systems are frozen" : isArmed ? "" : "its guest agent has not answered before";
    }

    boolean isReady(long nowNs) {
        return panickedNs == NEVER
                && silences <= 1
                && (policy.waitsForGuestAgent() ? hasAnswered : nowNs - bootedNs >= policy.readyDelayNs());
    }

    boolean isSuspect() {
        return silences > 0;
    }

    boolean lacksAgent(long nowNs) {
        return policy.resetsHungGuest() && absentSinceNs != NEVER && nowNs - absentSinceNs >= EAGER_NS;
    }

    /** Whether somebody waits for its next answer. */
    boolean isUrgent(long nowNs) {
        return (isSuspect() && policy.resetsHungGuest()) || (owesReadiness() && nowNs - bootedNs < EAGER_NS);
    }

    boolean isDue(long nowNs) {
        return (owesReadiness() || (policy.resetsHungGuest() && !hasDiskTrouble))
                && panickedNs == NEVER
                && askedNs <= nowNs - (isUrgent(nowNs) ? EAGER_PERIOD_NS : PERIOD_NS);
    }

    private boolean owesReadiness() {
        return isAwaited && policy.waitsForGuestAgent() && !hasAnswered;
    }
}
