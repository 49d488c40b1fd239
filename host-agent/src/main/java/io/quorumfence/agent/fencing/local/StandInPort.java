package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.clock.NanoClock;
import io.quorumfence.model.LeaseHandover;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.LocalCommand.BriefStandIn;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.StandInChecked;
import io.quorumfence.model.observation.LocalObservation.StandInSpoke;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.wire.StandInCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's side of the stand-in: takes over from it, briefs it and keeps it running (docs/internals/native.md). */
public final class StandInPort {
    private static final Logger LOG = LoggerFactory.getLogger(StandInPort.class);

    /** Where agents without a stand-in prepare their pid file. They overwrite it even on a full tmpfs. */
    private static final String TRIPWIRE = "agent.new";

    private static final int TRIPWIRE_BYTES = 64;
    private static final byte[] NO_HANDOVER = {};

    /** A killed agent holds its lock until the kernel has ended its last thread. */
    private static final long LOCK_WAIT_NS = Duration.ofSeconds(3).toNanos();

    private static final long LOCK_RETRY_NS = Duration.ofMillis(20).toNanos();
    private static final long CHECK_NS = Duration.ofSeconds(1).toNanos();
    private static final long STALE_NS = Duration.ofSeconds(3).toNanos();

    /** What to report if no stand-in runs at the next look; null before the first. */
    private @Nullable String startFailure;

    private String toldFailure = "";
    private final Path run;
    private final StandInCodec codec;
    private final NanoClock clock;
    private final StandInPage page;

    private boolean dismissed;
    private boolean mayVote;
    private boolean stops;
    private long killedAgents;

    /** The notes that the core has been told, or that are older than this process. */
    private long spokeNs;

    private long leaseEndNs;
    private String trouble = "";

    private StandInPort(Path run, StandInCodec codec, NanoClock clock, StandInPage page) {
        this.run = run;
        this.codec = codec;
        this.clock = clock;
        this.page = page;
    }

    /**
     * Takes the agent's locks. Call it before the agent reads its lease or begins its uptime. From here on the caller
     * must give {@link #notes} to its core before each step, because the stand-in speaks until the agent's pulse moves.
     *
     * @throws IOException if another agent may still speak for this host, or the notes cannot be read
     */
    public static StandInPort takeOver(Path run, StandInCodec codec, NanoClock clock) throws IOException {
        Path file = run.resolve("stand-in");
        long untilNs = clock.nowNs() + LOCK_WAIT_NS;
        StandInPage page;
        while ((page = StandInPage.tryLock(file)) == null) {
            if (clock.nowNs() > untilNs) {
                throw new IOException("another agent is running on this host: it holds the lock on " + file);
            }
            LockSupport.parkNanos(LOCK_RETRY_NS);
        }
        StandInPort port = new StandInPort(run, codec, clock, page);
        port.prepare();
        port.logAbsence();
        return port;
    }

    private void prepare() throws IOException {
        try {
            page.map();
        } catch (IOException e) {
            if (page.isWhole()) {
                throw e;
            }
            trouble = "its file in " + run + " cannot be written: " + e.getMessage();
            return;
        }
        page.announce(0);
        spokeNs = page.load(StandInPage.SPOKE_NS);
        leaseEndNs = page.load(StandInPage.LEASE_END_NS);
        Path tripwire = run.resolve(TRIPWIRE);
        boolean tripped = tripwire.toFile().length() != TRIPWIRE_BYTES;
        if (tripped || !page.isListKept()) {
            page.listUnused(0, List.of());
        }
        if (tripped) {
            page.store(NO_HANDOVER); // an agent without a stand-in has run, and may have made promises
            try {
                Files.write(tripwire, new byte[TRIPWIRE_BYTES]);
            } catch (IOException e) {
                trouble = tripwire + " cannot be written: " + e.getMessage();
            }
        }
    }

    private void logAbsence() {
        long renewedNs = page.load(StandInPage.RENEWED_NS);
        long killedNs = page.takeKill();
        if (killedNs > 0) {
            killedAgents = page.load(StandInPage.KILLS);
            LOG.warn("The stand-in killed a stalled agent of this host {} s ago.", secondsSince(killedNs));
        }
        if (renewedNs > 0 && clock.nowNs() - renewedNs < STALE_NS) {
            LOG.info("Taking over from the stand-in, which has kept this host's lease.");
        }
    }

    private long secondsSince(long thenNs) {
        return Duration.ofNanos(clock.nowNs() - thenNs).toSeconds();
    }

    /** What the stand-in has noted since the last call. For the core's thread; never blocks. */
    public Optional<StandInSpoke> notes() {
        long newestNs = page.load(StandInPage.SPOKE_NS);
        if (newestNs == spokeNs) {
            return Optional.empty();
        }
        List<StandInSpoke.Acknowledged> peers = codec.peers().stream()
                .map(peer -> new StandInSpoke.Acknowledged(peer.host(), page.acknowledgedNs(peer.host())))
                .filter(peer -> peer.atNs() > spokeNs)
                .toList();
        spokeNs = newestNs;
        leaseEndNs = page.load(StandInPage.LEASE_END_NS);
        return Optional.of(new StandInSpoke(spokeNs, leaseEndNs, peers));
    }

    /** Moves the keeper's expiry without undoing a renewal that the core has not been told. For the core's thread. */
    public void setExpiry(KeeperPort keeper, LocalCommand.SetExpiry command, long actNs) {
        keeper.setExpiry(() -> {
            long endNs = page.load(StandInPage.LEASE_END_NS);
            return endNs == leaseEndNs ? command : command.notBefore(endNs, actNs);
        });
    }

    public void listUnused(LocalCommand.ListUnusedPermits command) {
        page.listUnused(command.from(), command.earlier());
    }

    public void announce(LocalCommand.AnnounceLease command) {
        page.announce(command.endNs());
    }

    /** Stores to shared memory; never blocks. */
    public synchronized void handOver(BriefStandIn command) {
        page.store(command.brief().filter(any -> !dismissed).map(codec::encode).orElse(NO_HANDOVER));
        mayVote = command.brief().filter(LeaseHandover::votes).isPresent();
        page.remark(mayVote, stops);
    }

    /** An operator ends this process, and may stop the VMs next. The stand-in shall not report them as lost. */
    public synchronized void stopsOnPurpose() {
        stops = true;
        page.remark(mayVote, true);
    }

    /** The stand-in shall not speak after this process. */
    public synchronized void dismiss() {
        dismissed = true;
        page.store(NO_HANDOVER);
    }

    /** Starts a stand-in whenever none runs, and once in place of another release's. */
    public void watch(Path program, Consumer<Observation> inbox) {
        if (!trouble.isEmpty()) {
            inbox.accept(new StandInChecked(trouble));
            return;
        }
        if (killedAgents > 0) {
            inbox.accept(new LocalObservation.StandInKilled(killedAgents));
        }
        new Periodic("stand-in-watch", () -> keepRunning(program, inbox)).runNow();
    }

    /** Returns the pause until the next look. */
    private Duration keepRunning(Path program, Consumer<Observation> inbox) {
        boolean isFine = isAlive() && (startFailure != null || runs(program));
        String found = isFine || startFailure == null ? "" : startFailure;
        startFailure = isFine ? "" : start(program);
        if (!found.equals(toldFailure)) {
            toldFailure = found;
            inbox.accept(new StandInChecked(found));
        }
        return Duration.ofNanos(isAlive() ? CHECK_NS : STALE_NS);
    }

    private boolean isAlive() {
        long tickNs = page.load(StandInPage.TICK_NS);
        return tickNs > 0 && clock.nowNs() - tickNs < STALE_NS;
    }

    private boolean runs(Path program) {
        try {
            return Files.isSameFile(Path.of("/proc/" + page.load(StandInPage.PID) + "/exe"), program);
        } catch (IOException e) {
            return false;
        }
    }

    /** The new one ends its predecessor when it is ready. Returns what to report if none runs afterwards. */
    private String start(Path program) {
        ProcessBuilder builder = new ProcessBuilder(program.toString(), "--run", run.toString())
                .directory(Path.of("/").toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        try {
            builder.start();
            return program + " does not stay running";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
