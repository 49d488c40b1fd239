package io.quorumfence.sim.world;

import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.LocalCommand;
import java.util.Optional;

/**
 * The keeper and the watchdog behind it, for one kernel boot. While it feeds with the full timeout, the last feed
 * follows from its period, and there are no events. Only the feeds with a lowered timeout are simulated one by one.
 */
public final class SimKeeper {
    private static final long SECOND = 1_000 * SimCell.MILLI;
    /** The real keeper's period around its last feed. */
    private static final long FAST_PERIOD_NS = 10 * SimCell.MILLI;

    private final SimHost host;
    private final long periodNs;
    private final long watchdogNs;
    private final boolean real;
    private final long startNs;
    /** The shortest timeout that it sets. */
    private final long leastNs;

    private long expiryNs = LocalCommand.NO_EXPIRY;
    private boolean leads = true;
    private long lateNs;
    private long counter;
    private long latched;
    /** The timeout that the device has now. */
    private long timeoutNs;
    /** The latest end of the countdown as the keeper knows it, on the host's clock. */
    private long dueNs;
    /** It feeds at every tick, with the full timeout. */
    private boolean feeding = true;

    private boolean stopped;
    private boolean killed;
    /** The timeout of the feed before which it was stopped; 0 if there is none. */
    private long owedNs;
    /** Feeds since the last timely one: after a pause between check and feed, and at the close of the device. */
    private int lateFeeds;
    /** It ended the feeding itself, and was not stopped or killed. */
    private boolean byExpiry;

    private boolean over;
    private boolean isIdleRequested;
    private boolean isIdle;
    private long lastFeedNs;
    /** Number the scheduled look and the scheduled reset; one with an older number is void. */
    private long looks;

    private long resets;

    SimKeeper(SimHost host) {
        this.host = host;
        watchdogNs = host.config.deadlines().watchdog().toNanos();
        periodNs = Math.min(watchdogNs / 4, SimCell.MILLI * 250);
        real = host.config.watchdog() != WatchdogKind.NONE;
        startNs = host.cell.time.nowNs();
        lastFeedNs = startNs;
        timeoutNs = watchdogNs;
        boolean isSettable = real && host.leastWatchdogSeconds > 0 && watchdogNs % SECOND == 0;
        leastNs = isSettable ? Math.min(watchdogNs, host.leastWatchdogSeconds * SECOND) : watchdogNs;
    }

    private boolean lowers() {
        return leastNs < watchdogNs;
    }

    /** What the agent reads of the lower timeouts and the spare. */
    Optional<Long> leastNs() {
        return lowers() && !killed && !isIdle ? Optional.of(leastNs) : Optional.empty();
    }

    /** When the running countdown ends, in true time, while the keeper does not feed at every tick. */
    public long resetDueNs() {
        return host.clock.trueAt(host.clock.read(lastFeedNs) + timeoutNs + lateNs);
    }

    /** Makes it a keeper of an earlier release, which feeds until the expiry. */
    public void ignoreLead() {
        leads = false;
    }

    /** Makes the device count down twice before it resets, as Intel's does on some boards. */
    public void countTwice() {
        lateNs = watchdogNs;
    }

    public long lateNs() {
        return lateNs;
    }

    boolean leads() {
        return leads;
    }

    long leadNs() {
        return real && leads ? Math.min(watchdogNs, TakeoverTime.leadNs(host.config)) : 0;
    }

    /** When the feeding ends, on the host's clock. */
    public long feedEndNs() {
        return expiryNs == LocalCommand.NO_EXPIRY ? expiryNs : Math.min(expiryNs, ordinaryNs() - leastNs);
    }

    /** This and the next three are the limits and the rule of keeper_rule.h, on the host's clock. */
    private long ordinaryNs() {
        return expiryNs - leadNs() + watchdogNs;
    }

    private long onceNs() {
        return Math.max(ordinaryNs() + leastNs, expiryNs - TakeoverTime.freshNs(host.config) + 2 * watchdogNs);
    }

    private long everNs() {
        return Math.max(ordinaryNs() + 2 * leastNs, expiryNs - TakeoverTime.freshNs(host.config) + 3 * watchdogNs);
    }

    private long allowedNs(long ownNs) {
        long latestNs = Math.max(ownNs, dueNs);
        for (long ns = watchdogNs; ns >= leastNs && ownNs < expiryNs; ns -= SECOND) {
            boolean survivesOne = latestNs + ns <= onceNs() && ownNs + 2 * ns <= onceNs();
            if (ownNs + ns < ordinaryNs() && survivesOne && latestNs + 2 * ns <= everNs()) {
                return ns;
            }
        }
        return 0;
    }

    /** Until then the rule allows the full timeout, whenever the last feed was. */
    private long fullEndNs() {
        return expiryNs == LocalCommand.NO_EXPIRY || !lowers()
                ? feedEndNs()
                : Math.min(ordinaryNs() - watchdogNs, Math.min(onceNs() - 2 * watchdogNs, everNs() - 3 * watchdogNs));
    }

    /** Whether the watchdog has yet to fire, although no late feed has put it off. */
    boolean awaitsOrdinaryReset() {
        return isFeeding() && lateFeeds == 0;
    }

    boolean fedTwiceLate() {
        return lateFeeds > 1;
    }

    public long expiryNs() {
        return expiryNs;
    }

    public long watchdogNs() {
        return watchdogNs;
    }

    /** The newest incarnation that has joined in this boot, 0 if none. */
    long counter() {
        return counter;
    }

    long latched() {
        return latched;
    }

    /** Whether it is alive with an open watchdog: what the agent reads in the shared memory. */
    boolean isFeeding() {
        return real && !over;
    }

    /** Whether the shared memory shows something else than what was read there. */
    boolean isNews(boolean feedingThen, long latchedThen) {
        return isFeeding() != feedingThen || latched != latchedThen;
    }

    /** What a restarted agent reads: whether the last process left an end to enforce. */
    boolean isEndPromised() {
        return expiryNs != LocalCommand.NO_EXPIRY;
    }

    /** Whether its process runs. */
    boolean isRunning() {
        return !stopped && !over;
    }

    public boolean isBounded() {
        return real && expiryNs != LocalCommand.NO_EXPIRY;
    }

    public boolean isIdle() {
        return isIdle;
    }

    void requestIdle(boolean isRequested) {
        isIdleRequested = isRequested;
        idleOrWake();
    }

    /** A keeper that does not run changes nothing. */
    private void idleOrWake() {
        if (isRunning()) {
            isIdle = real && isIdleRequested && expiryNs == LocalCommand.NO_EXPIRY && feeding;
        }
    }

    /** The host went away: nothing here happens any more. */
    void end() {
        over = true;
    }

    /** Two stores of the agent to shared memory. */
    void set(long newCounter, long newExpiryNs) {
        boolean sooner = newExpiryNs < expiryNs;
        counter = newCounter;
        expiryNs = newExpiryNs;
        idleOrWake();
        if (!feeding || sooner) {
            look(++looks);
        }
    }

    /** Moves the expiry and the end of the lease, as an agent with a longer profile would have. */
    public void postpone(long byNs) {
        set(counter, expiryNs + byNs);
        host.tmpfs.leaseEndNs += byNs;
    }

    /** What is due by the clock is due at another true time now. */
    void clockChanged() {
        look(++looks);
    }

    /** The keeper's last tick. It ticks fast around the end of the feeding. */
    private long lastTick() {
        long now = host.cell.time.nowNs();
        return isNearFeedEnd() ? now : startNs + (now - startNs) / periodNs * periodNs;
    }

    private boolean isNearFeedEnd() {
        return host.clock.read(host.cell.time.nowNs()) + periodNs >= feedEndNs();
    }

    /** One tick: feeds on, lets the watchdog count down, or latches. */
    private void look(long number) {
        boolean never = latched > 0 && counter <= latched;
        if (number != looks || over || stopped || never) {
            return;
        }
        long ownNs = host.clock.read(host.cell.time.nowNs());
        if (ownNs < fullEndNs()) {
            feeding = true;
            timeoutNs = watchdogNs;
            killed = false;
            byExpiry = false;
            lateFeeds = 0;
            resets++;
            lookAt(fullEndNs());
            return;
        }
        if (feeding) {
            feeding = false;
            byExpiry = true;
            feedLast(lastTick());
        }
        if (lowers() && ownNs < feedEndNs()) {
            feedLowered(ownNs);
            long lastNs = feedEndNs() - FAST_PERIOD_NS;
            lookAt(ownNs < lastNs ? Math.min(lastNs, ownNs + periodNs) : expiryNs);
        } else if (ownNs < expiryNs) {
            lookAt(expiryNs);
        } else {
            latched = counter;
            host.note("keeper latches life " + counter);
        }
    }

    /** A keeper that has to open the device feeds with the timeout that it finds there. */
    private void feedLowered(long ownNs) {
        long allowedNs = allowedNs(ownNs);
        if (allowedNs >= timeoutNs || (!killed && allowedNs > 0 && ownNs + allowedNs > dueNs)) {
            timeoutNs = killed ? timeoutNs : allowedNs;
            killed = false;
            byExpiry = true;
            lateFeeds = 0;
            feedLast(host.cell.time.nowNs());
        }
    }

    private void lookAt(long ownNs) {
        long mine = ++looks;
        if (ownNs != LocalCommand.NO_EXPIRY) {
            host.cell.time.at(host.clock.trueAt(ownNs), () -> look(mine));
        }
    }

    /** The watchdog fires one timeout after this feed, unless another follows. */
    private void feedLast(long trueNs) {
        lastFeedNs = Math.max(lastFeedNs, trueNs);
        dueNs = host.clock.read(lastFeedNs) + timeoutNs;
        if (!real || isIdle) {
            return;
        }
        long mine = ++resets;
        host.cell.time.at(resetDueNs(), () -> {
            if (mine == resets && !over) {
                over = true;
                if (byExpiry) {
                    host.selfActs(host.boots);
                } else {
                    host.cell.oracle.stops.keeperStalled(host);
                }
                host.watchdogFires();
            }
        });
    }

    /** Stopped with the whole host or alone; perhaps between its check and its feed. */
    public void stop(boolean betweenCheckAndFeed) {
        if (stopped || over) {
            return;
        }
        stopped = true;
        byExpiry &= latched >= counter; // during the countdown it misses a renewal now
        if (feeding) {
            long tick = lastTick();
            owedNs = betweenCheckAndFeed && tick > startNs ? watchdogNs : 0;
            feeding = false;
            feedLast(owedNs > 0 && !isNearFeedEnd() ? tick - periodNs : tick);
        } else if (betweenCheckAndFeed && lowers() && !killed && !(latched > 0 && counter <= latched)) {
            owedNs = expiryNs == LocalCommand.NO_EXPIRY ? 0 : allowedNs(host.nowNs());
        }
    }

    /** Goes on after a stop, or is started again after its death. */
    public void resume() {
        if (!stopped || over) {
            return;
        }
        stopped = false;
        idleOrWake();
        if (owedNs > 0) {
            timeoutNs = owedNs;
            owedNs = 0;
            feedLate();
        }
        look(++looks);
    }

    /** A spare that survives goes on as the keeper, and does not know when the last feed was. */
    public void kill(boolean withSpare) {
        if (withSpare || leastNs().isEmpty()) {
            die();
        } else if (!over) {
            stop(false);
            owedNs = 0;
            dueNs = host.nowNs() + timeoutNs;
            if (!host.frozen) {
                resume();
            }
        }
    }

    /** Linux feeds once more when the device's last holder dies without a farewell; then the watchdog runs out. */
    public void die() {
        if (over) {
            return;
        }
        byExpiry &= latched >= counter;
        feeding = false;
        owedNs = 0;
        stopped = true;
        if (!killed) {
            killed = true;
            feedLate();
        }
    }

    private void feedLate() {
        lateFeeds++;
        feedLast(host.cell.time.nowNs());
    }
}
