package io.quorumfence.model;

/**
 * What a host promises about its own end; peers act on exactly this and never on their own configuration. All spans in
 * nanoseconds of the host's own monotonic clock.
 *
 * @param selfNs lease length T_self, counted from the start of the last renewal; an odd value is what was left of a
 *     hold when the terms were sent, and older agents take it for a long lease
 * @param actNs time T_act the action may take before the watchdog ends it; 0 for a reboot
 * @param watchdogNs the watchdog's real timeout T_wd; less if the keeper lowers that as the lease ages
 * @param armed whether the keeper will let the watchdog reset the host at an expiry, so time can prove it (rule 12)
 * @param suspectNs silence below this must not make the host a suspect, as it may only be slow (rule 16); its lowest
 *     bit says that a long lease is that of a lone host, which older agents take for a hold
 * @param marginNs reset time plus flight time of I/O already handed to the fabric; its lowest bit is the idle
 *     promise, because format 1 has no spare field and older agents pass the value on unchanged
 */
public record Terms(
        SelfFenceAction action,
        long selfNs,
        long actNs,
        long watchdogNs,
        WatchdogKind watchdog,
        boolean armed,
        long suspectNs,
        long marginNs) {
    public Terms {
        if (selfNs <= 0 || actNs < 0 || watchdogNs < 0 || suspectNs <= 0 || marginNs < 0) {
            throw new IllegalArgumentException("terms with a span out of range: self " + selfNs + " act " + actNs
                    + " watchdog " + watchdogNs + " suspect " + suspectNs + " margin " + marginNs);
        }
    }

    /** Whether silence plus T_takeover proves an end: an enforceable action behind an armed, counted watchdog. */
    public boolean isEndEnforced() {
        return armed && watchdog.isCounted() && watchdogNs > 0 && action.isEnforceable();
    }

    /** For how long after its lease the host lets its guests shut down. Peers leave it alone meanwhile. */
    public long shutdownNs() {
        return action == SelfFenceAction.GRACEFUL_REBOOT ? actNs : 0;
    }

    /** Whether a proof by time under these terms shows that the host has stopped, or only its VMs (rule 1). */
    public ProofLevel timeLevel() {
        return action.isReset() && !promisesIdleEnd() ? ProofLevel.HOST_GONE : ProofLevel.VMS_GONE;
    }

    /**
     * Whether an unarmed host promises that it has no protected VM, starts none without a permit, and acknowledges no
     * peer once its lease is over, even after a restart of its agent. Time then proves it absent without a watchdog.
     */
    public boolean promisesIdleEnd() {
        return !armed && (marginNs & 1) == 1;
    }

    /** Sets or clears the idle promise; the margin grows by a nanosecond at most. */
    public Terms withIdlePromise(boolean promised) {
        return armed || promised == promisesIdleEnd()
                ? this
                : new Terms(action, selfNs, actNs, watchdogNs, watchdog, false, suspectNs, marginNs + 1);
    }

    /** Whether the host keeps its lease for {@code selfNs} from their sending, even without a renewal. */
    public boolean isOnHold() {
        return (selfNs & 1) == 1;
    }

    /** With a hold that lasts so much longer, unless an ordinary lease outlasts it. */
    public Terms withHold(long leftNs) {
        return leftNs <= selfNs
                ? this
                : new Terms(action, leftNs | 1, actNs, watchdogNs, watchdog, armed, suspectNs, marginNs);
    }

    /** Whether that is the long lease of a lone host (rule 26), and no operator's hold. */
    public boolean isAlone() {
        return isOnHold() && (suspectNs & 1) == 1;
    }

    /** Marks what {@link #withHold} adds as the lease of a lone host. */
    public Terms markedAlone() {
        return new Terms(action, selfNs, actNs, watchdogNs, watchdog, armed, suspectNs | 1, marginNs);
    }

    public Terms withWatchdogNs(long ns) {
        return new Terms(action, selfNs, actNs, ns, watchdog, armed, suspectNs, marginNs);
    }

    public Terms withArmed(boolean nowArmed) {
        return new Terms(action, selfNs, actNs, watchdogNs, watchdog, nowArmed, suspectNs, marginNs);
    }

    /** The same promise, and of every span the longer one. A hold in the other, older terms is superseded. */
    public Terms withSpansOf(Terms other) {
        return new Terms(
                        action,
                        other.isOnHold() ? selfNs : Math.max(selfNs, other.selfNs),
                        Math.max(actNs, other.actNs),
                        Math.max(watchdogNs, other.watchdogNs),
                        watchdog,
                        armed,
                        (Math.max(suspectNs, other.suspectNs) & ~1L) | (suspectNs & 1),
                        Math.max(marginNs, other.marginNs))
                .withIdlePromise(promisesIdleEnd());
    }
}
