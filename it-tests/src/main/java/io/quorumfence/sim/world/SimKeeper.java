package io.quorumfence.sim.world;

import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.LocalCommand;

/**
 * The keeper and the watchdog behind it, for one kernel boot. Feeds are not simulated one by one: while it feeds, the
 * last feed follows from its period; events happen only where feeding begins or ends.
 */
public final class SimKeeper {
    private final SimHost host;
    private final long periodNs;
    private final long watchdogNs;
    private final boolean real;
    private final long startNs;

    private long expiryNs = LocalCommand.NO_EXPIRY;
    private boolean leads = true;
    private long lateNs;
    private long counter;
    private long latched;
    private boolean feeding = true;
    private boolean stopped;
    private boolean killed;
    private boolean feedOwed;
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
        return expiryNs == LocalCommand.NO_EXPIRY ? expiryNs : expiryNs - leadNs();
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
        if (ownNs < feedEndNs()) {
            feeding = true;
            killed = false;
            byExpiry = false;
            lateFeeds = 0;
            resets++;
            lookAt(feedEndNs());
            return;
        }
        if (feeding) {
            feeding = false;
            byExpiry = true;
            feedLast(lastTick());
        }
        if (ownNs < expiryNs) {
            lookAt(expiryNs);
        } else {
            latched = counter;
            host.note("keeper latches life " + counter);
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
        if (!real || isIdle) {
            return;
        }
        long at = host.clock.trueAt(host.clock.read(lastFeedNs) + watchdogNs + lateNs);
        long mine = ++resets;
        host.cell.time.at(at, () -> {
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
            feedOwed = betweenCheckAndFeed && tick > startNs;
            feeding = false;
            feedLast(feedOwed && !isNearFeedEnd() ? tick - periodNs : tick);
        }
    }

    /** Goes on after a stop, or is started again after its death. */
    public void resume() {
        if (!stopped || over) {
            return;
        }
        stopped = false;
        idleOrWake();
        if (feedOwed) {
            feedOwed = false;
            feedLate();
        }
        look(++looks);
    }

    /** Linux feeds once more when the device closes without a farewell; then the watchdog runs out. */
    public void die() {
        if (over) {
            return;
        }
        byExpiry &= latched >= counter;
        feeding = false;
        feedOwed = false;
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
