package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.host.clock.NanoClock;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.LocalCommand.SetExpiry;
import io.quorumfence.model.command.LocalCommand.StoreLatch;
import io.quorumfence.model.observation.LocalObservation.KeeperSeen;
import io.quorumfence.model.observation.LocalObservation.WatchdogReported;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's side of the keeper: sets the time after which the watchdog must not be fed, and checks that it is fed
 * until then. It also leaves the lease's end, and whether it has expired for good, for the next agent process. After
 * {@link #open} nothing here blocks: all are stores and loads in shared memory, made by one thread (the one that runs
 * the core's commands). A keeper that has died is started again on a thread aside.
 */
public final class KeeperPort {
    private static final Logger LOG = LoggerFactory.getLogger(KeeperPort.class);
    /** The keeper ticks every quarter of its timeout, at most every 250 ms. */
    private static final long MAX_PERIOD_NS = Duration.ofMillis(250).toNanos();

    private static final long STALE_FLOOR_NS = Duration.ofSeconds(1).toNanos();
    private static final long RESTART_PAUSE_NS = Duration.ofSeconds(2).toNanos();

    private static final long HELD = KeeperPage.FLAG_OPEN | KeeperPage.FLAG_IDLE;
    private static final long LOWERS = KeeperPage.FLAG_LOWERS | KeeperPage.FLAG_SPARE;

    private final KeeperSpec spec;
    private final NanoClock clock;
    private final KeeperPage page;
    private final KeeperStarter starter;
    private final long staleNs;
    private final WatchdogIdling idling = new WatchdogIdling();
    private long lastStartNs;
    private boolean leadAsked;
    private long freshNs;
    private WatchdogMeasurement measured = WatchdogMeasurement.NONE;

    private KeeperPort(KeeperSpec spec, NanoClock clock, KeeperPage page, KeeperStarter starter) {
        this.spec = spec;
        this.clock = clock;
        this.page = page;
        this.starter = starter;
        long periodNs = Math.min(spec.timeout().toNanos() / 4, MAX_PERIOD_NS);
        this.staleNs = Math.max(STALE_FLOOR_NS, 4 * periodNs);
        this.lastStartNs = clock.nowNs() - RESTART_PAUSE_NS;
    }

    /**
     * Maps the page, made if there is none, and has the keeper started if none runs. Call once, at start; blocks for
     * a few seconds at worst.
     *
     * @throws IOException when the page cannot be had. A keeper that does not start is no error here: it is seen as
     *     not feeding, and the start is tried again
     */
    public static KeeperPort open(KeeperSpec spec, NanoClock clock) throws IOException {
        KeeperStarter starter = new KeeperStarter(spec);
        KeeperPage.createIfMissing(spec.shm());
        KeeperPage page;
        try {
            page = KeeperPage.map(spec.shm());
        } catch (IOException e) {
            // A keeper may have died while it made the page; only a keeper finishes it, under its lock.
            LOG.warn("{}; asking the keeper to create it", e.getMessage());
            starter.start();
            page = KeeperPage.map(spec.shm());
        }
        KeeperPort port = new KeeperPort(spec, clock, page, starter);
        KeeperWords words = port.page.read();
        port.startIfDead(words);
        if (port.isAlive(words)) {
            starter.takeOverAside(words.keeperPid());
        }
        return port;
    }

    /** Asks the keeper to stop feeding this long before the expiry; {@link #poll} tells whether it obeys. */
    public void askForLead(long leadNs) {
        page.store(KeeperPage.LEAD_NS, leadNs);
        leadAsked = true;
    }

    /**
     * Asks the keeper to lower the watchdog's timeout from this long before the expiry on, unless the device is known
     * to be late. {@link #poll} passes the request on, and tells whether the keeper and the device obey.
     */
    public void askToLower(long beforeExpiryNs) {
        freshNs = beforeExpiryNs;
    }

    /** Makes {@link #poll} report how late the device was in its last test. Call before the first poll. */
    public void allowFor(WatchdogMeasurement measurement) {
        measured = measurement;
    }

    /** What stands there now, for status and metrics. */
    public KeeperWords words() {
        return page.read();
    }

    /**
     * Moves the expiry. A command of an earlier incarnation is dropped: the expiry then stays where it is and passes,
     * which is the safe end.
     *
     * @param current the stand-in's renewals may change it while this thread stalls at any point of the call
     */
    void setExpiry(Supplier<SetExpiry> current) {
        SetExpiry command = current.get();
        long counter = page.load(KeeperPage.COUNTER);
        if (command.counter() < counter) {
            LOG.error("expiry of incarnation {} dropped: the keeper already guards {}", command.counter(), counter);
            return;
        }
        // The stand-in publishes a hold by the lease's end, so a crash here must not leave the expiry far beyond it.
        if (command.counter() == counter && command.expiryNs() > page.load(KeeperPage.EXPIRY_NS)) {
            page.update(KeeperPage.LEASE_END_NS, () -> current.get().leaseEndNs());
        }
        // The expiry before the counter. The keeper reads the counter first: if it sees the new one, it sees an expiry
        // at least as new. The other way round it could judge the new incarnation by the old, expired one and latch
        // it for good. Under the old counter the new expiry does no harm: an incarnation that was latched stays so.
        // An agent that dies between two of these stores leaves the old counter, and the lease end is believed only
        // with the counter it was stored for.
        page.update(KeeperPage.EXPIRY_NS, () -> current.get().expiryNs());
        page.update(KeeperPage.LEASE_END_NS, () -> current.get().leaseEndNs());
        if (command.counter() > counter) {
            page.store(KeeperPage.COUNTER, command.counter());
        }
    }

    /**
     * Notes for a restarted agent that this incarnation's lease has expired for good. The counter never goes down.
     *
     * @return whether nobody has kept it before
     */
    public boolean storeLeaseExpiry(StoreLatch command) {
        boolean fresh = command.counter() > page.load(KeeperPage.AGENT_LATCHED);
        if (fresh) {
            page.store(KeeperPage.AGENT_LATCHED, command.counter());
        }
        return fresh;
    }

    /**
     * Leaves for the stand-in and the fence helper when the core last took a step, and when it went on after its last
     * pause: a paused agent is told from one that is cut off. It may have a thread of its own.
     */
    public void pulse(long movedNs, long awakeNs) {
        // Before the step that ended the pause shows: between the two the agent would look as if it had never paused.
        page.store(KeeperPage.AWAKE_NS, awakeNs);
        page.store(KeeperPage.MOVED_NS, movedNs);
    }

    /** Lets the watchdog idle while nobody relies on it. The thread that polls calls it before each poll. */
    public void idleFor(CoreView view) {
        page.store(KeeperPage.IDLE_REQUEST, idling.requests(view) ? 1 : 0);
    }

    /** Looks at the keeper; to be called every beat or so. Has a dead one started again. */
    public KeeperSeen poll() {
        long flags = page.load(KeeperPage.FLAGS);
        KeeperWords words = page.read();
        startIfDead(words);
        boolean feeding = isAlive(words) && (flags & HELD) != 0;
        long lateMs = measured.lateMs(page.identity(), words.watchdogMs());
        // Never taken back, because peers may count on it until their next sign of this host.
        if (feeding && lateMs == 0 && freshNs > 0) {
            page.store(KeeperPage.FRESH_NS, freshNs);
        }
        boolean lowers = freshNs > 0 && (flags & LOWERS) == LOWERS;
        long leastNs = Duration.ofMillis(page.load(KeeperPage.LEAST_MS)).toNanos();
        return new KeeperSeen(
                feeding,
                words.keeperLatched(),
                Duration.ofMillis(words.watchdogMs()).toNanos(),
                leadAsked && page.has(KeeperPage.FLAG_LEADS),
                Optional.of(Duration.ofMillis(lateMs).toNanos()),
                idling.number((flags & KeeperPage.FLAG_IDLE) != 0),
                lowers ? Optional.of(leastNs) : Optional.empty());
    }

    /** What is known of the watchdog itself. */
    public WatchdogReported report() {
        boolean open = page.has(HELD) && isAlive(page.read());
        return new WatchdogReported(
                open ? page.identity() : "",
                page.load(KeeperPage.ASKED_MS),
                page.has(KeeperPage.FLAG_NOWAYOUT),
                page.load(KeeperPage.BOOT_STATUS) == KeeperPage.BOOT_BY_WATCHDOG,
                open ? "" : starter.trouble());
    }

    /** The longest time between two ticks of the keeper that runs. */
    public double worstGapSeconds() {
        return page.load(KeeperPage.WORST_GAP_NS) / 1e9;
    }

    /** Whether the keeper ticks, whatever it guards. */
    public boolean isAlive(KeeperWords words) {
        return words.keeperPid() != 0 && clock.nowNs() - words.tickNs() <= staleNs;
    }

    private void startIfDead(KeeperWords words) {
        long nowNs = clock.nowNs();
        if (isAlive(words) || nowNs - lastStartNs < RESTART_PAUSE_NS) {
            return;
        }
        // Opening a watchdog feeds it. Past the expiry that would put off a reset which others already count on.
        if (spec.kind() != WatchdogKind.NONE && words.isResetOwed(nowNs)) {
            return;
        }
        lastStartNs = nowNs;
        starter.startAside();
    }
}
