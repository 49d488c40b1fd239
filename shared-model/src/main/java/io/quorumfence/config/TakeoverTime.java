package io.quorumfence.config;

import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Terms;
import io.quorumfence.model.WatchdogKind;

/**
 * How long an observer waits after the last sign of a host before time alone proves its end (safety.md, time method):
 * {@code (T_self + T_act + 2 * T_wd) * (1 + rho) / (1 - rho) + margin}, with the margin that the host publishes.
 * Pure; any thread.
 */
public final class TakeoverTime {
    /** A span no host waits out; small enough that a clock reading added to it does not overflow. */
    public static final long NEVER = Long.MAX_VALUE / 2;

    private static final long MILLION = 1_000_000;
    private static final long DEFAULT_FLIGHT_NS = 1_000 * MILLION;
    /** Watchdog devices count in seconds. */
    private static final long STEP_NS = 1_000 * MILLION;
    /** Under lowered terms, from a reset that an accident has put off to the proof, whatever is configured. */
    private static final long LEAST_MARGIN_NS = 3_000 * MILLION;

    private TakeoverTime() {}

    /**
     * The span in nanoseconds of the observer's clock, rounded up; {@link #NEVER} when it does not fit.
     *
     * @param terms the suspect's own, the longest among those seen
     * @param rhoPpm bound on the rate error of either clock, parts per million, 0 to 999 999
     */
    public static long ns(Terms terms, int rhoPpm) {
        if (rhoPpm < 0 || rhoPpm >= MILLION) {
            throw new IllegalArgumentException("rho must be 0 to 999999 parts per million, not " + rhoPpm);
        }
        try {
            long twiceWatchdog = Math.multiplyExact(2L, terms.watchdogNs());
            long span = Math.addExact(Math.addExact(terms.selfNs(), terms.actNs()), twiceWatchdog);
            // (1 + rho) / (1 - rho) = 1 + 2 * rho / (1 - rho)
            long drift = ceilDiv(Math.multiplyExact(span, 2L * rhoPpm), MILLION - rhoPpm);
            return Math.min(NEVER, Math.addExact(Math.addExact(span, drift), terms.marginNs()));
        } catch (ArithmeticException tooLong) {
            return NEVER;
        }
    }

    /** The longest that a span on one host's clock can last on another's. */
    public static long withDrift(long spanNs, int rhoPpm) {
        return spanNs + (spanNs / (MILLION - rhoPpm) + 1) * 2 * rhoPpm;
    }

    /** The span for a host with this configuration and a current keeper, if its watchdog keeps its timeout. */
    public static long ns(CellConfig config) {
        return ns(terms(config), config.rhoPpm());
    }

    /** The span for such a host if its watchdog takes every timeout down to a second. */
    public static long shortestNs(CellConfig config) {
        long timeoutNs = config.deadlines().watchdog().toNanos();
        return timeoutNs <= STEP_NS
                ? ns(config)
                : ns(lowered(terms(config), config, timeoutNs, STEP_NS), config.rhoPpm());
    }

    /** For how long peers leave a silent host with this configuration alone. */
    public static long sparedNs(CellConfig config) {
        Terms terms = terms(config);
        return terms.selfNs() + terms.shutdownNs();
    }

    private static Terms terms(CellConfig config) {
        Deadlines d = config.deadlines();
        long watchdogNs = d.watchdog().toNanos();
        return new Terms(
                config.action(),
                d.self().toNanos(),
                actNs(config),
                watchdogNs,
                WatchdogKind.DEVICE,
                true,
                d.suspect().toNanos(),
                marginNs(config, watchdogNs, true));
    }

    /**
     * The terms of a host whose keeper lowers the timeout as the lease ages, by the limits of keeper_rule.h. Only T_wd
     * shrinks. Peers of every release then compute the shorter wait, and one that has also seen the longer terms takes
     * exactly those.
     *
     * @param terms for a keeper that obeys the lead, and a device that resets at its timeout; without a hold
     * @param leastNs the shortest timeout that the keeper sets
     */
    public static Terms lowered(Terms terms, CellConfig config, long timeoutNs, long leastNs) {
        int rho = config.rhoPpm();
        long beatNs = config.deadlines().beat().toNanos();
        long afterExpiryNs = timeoutNs - Math.min(timeoutNs, leadNs(config));
        long ordinaryNs = terms.selfNs() + terms.actNs() + afterExpiryNs;
        long onceNs = Math.max(ordinaryNs + leastNs, beatNs + 2 * timeoutNs);
        long everNs = Math.max(ordinaryNs + 2 * leastNs, beatNs + 3 * timeoutNs);
        long marginNs = Math.max(config.deadlines().margin().toNanos(), LEAST_MARGIN_NS);
        long waitNs = Math.max(
                withDrift(onceNs, rho) + marginNs,
                withDrift(everNs, rho) + config.flight().toNanos());
        // Rule 30: a peer that its fence device reports off may run for so long yet, and must not prove this host.
        waitNs = Math.max(
                waitNs, terms.selfNs() + withDrift(config.ladder().powerFlight().toNanos(), rho));
        long missingNs = Math.max(1, waitNs - ns(terms.withWatchdogNs(0), rho));
        // Peers take T_wd for the longest time from the expiry to the ordinary reset.
        long watchdogNs = Math.max(ceilDiv(missingNs, 2 * MILLION) * MILLION, afterExpiryNs);
        return terms.withWatchdogNs(Math.min(watchdogNs, terms.watchdogNs()));
    }

    /** How long before the expiry the lease is one beat old. Until then the keeper feeds with the full timeout. */
    public static long freshNs(CellConfig config) {
        return config.deadlines().self().minus(config.deadlines().beat()).toNanos() + actNs(config);
    }

    /**
     * From a host's last renewal to its ordinary reset, which no late feed has put off, on the observer's clock.
     * Terms do not name the keeper's lead, but their margin includes the rest of the countdown and a flight time.
     * Nor do they name that flight time, so this takes the observer's, and at most the default.
     */
    public static long ordinaryResetNs(Terms terms, CellConfig observer) {
        long byMarginNs = terms.marginNs() - Math.min(observer.flight().toNanos(), DEFAULT_FLIGHT_NS);
        long byLongestLeadNs = terms.watchdogNs() - terms.actNs() - terms.selfNs() / 5;
        long afterExpiryNs = Math.min(terms.watchdogNs(), Math.max(0, Math.max(byMarginNs, byLongestLeadNs)));
        return withDrift(terms.selfNs() + terms.actNs() + afterExpiryNs, observer.rhoPpm());
    }

    /**
     * How long before the expiry the keeper may stop feeding, so that the watchdog counts down while the host stops its
     * VMs. The keeper feeds for four fifths of the lease in any case, and leads by one timeout at most.
     */
    public static long leadNs(CellConfig config) {
        return actNs(config) + config.deadlines().self().toNanos() / 5;
    }

    /**
     * The margin that a host publishes. It holds all that the formula of the first release lacks, so peers of every
     * release wait equally long: the keeper's lead shortens it, and it lasts until a third timeout and the flight time
     * are over, because Linux feeds once more when a killed keeper's device closes.
     *
     * @param watchdogNs the timeout that the device reports, which bounds the keeper's lead
     * @param resetNs the longest time from a feed to the reset
     * @param leads whether the running keeper obeys {@link #leadNs}
     */
    public static long marginNs(CellConfig config, long watchdogNs, long resetNs, boolean leads) {
        long leadNs = leads ? Math.min(watchdogNs, leadNs(config)) : 0;
        long thirdNs = resetNs - leadNs;
        long drift = ceilDiv(thirdNs * 2 * config.rhoPpm(), MILLION - config.rhoPpm());
        // In whole milliseconds, because the margin's lowest bit is the idle promise.
        long afterCloseNs = ceilDiv(thirdNs + drift + config.flight().toNanos(), MILLION) * MILLION;
        return Math.max(config.deadlines().margin().toNanos() - leadNs, afterCloseNs);
    }

    /** The margin for a device that resets at its timeout. */
    public static long marginNs(CellConfig config, long watchdogNs, boolean leads) {
        return marginNs(config, watchdogNs, watchdogNs, leads);
    }

    private static long actNs(CellConfig config) {
        return config.action() == SelfFenceAction.REBOOT
                ? 0
                : config.deadlines().act().toNanos();
    }

    private static long ceilDiv(long dividend, long divisor) {
        return dividend == 0 ? 0 : (dividend - 1) / divisor + 1;
    }
}
