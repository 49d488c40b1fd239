package io.quorumfence.agent.fencing.inventory;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.command.LocalCommand.ListVms;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.step.BurstLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the fencing core which VMs run on this host, so that none starts elsewhere before it has ended here. It does so
 * at each poll, soon after something happened to one, and when asked. The two sources are asked on a worker each; this
 * class's own thread only waits for them, never longer than a round may take, and hands out the list. A list that lacks
 * a source's answer is incomplete, and an incomplete one proves nothing.
 */
public final class VmWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VmWatch.class);
    /** A question is answered within 1.5 s; this leaves room for a busy machine. */
    private static final Duration ROUND_LIMIT = Duration.ofMillis(1400);

    private static final Duration GATHER_EVENTS = Duration.ofMillis(50);
    /** Each start has several events, and each list costs a full host a look at every VM. */
    private static final Duration BETWEEN_EVENT_LISTS = Duration.ofMillis(300);
    /** Applies when the events do not end, as in a failover. */
    private static final Duration LASTING_PAUSE = Duration.ofSeconds(1);

    private final Consumer<Observation> sink;
    private final ScheduledThreadPoolExecutor clockwork;
    private final FreshWorker<ProcessScan> processes;
    private final FreshWorker<DomainList> domains;
    private final AtomicBoolean eventPending = new AtomicBoolean();
    private final VmMerge merge = new VmMerge();
    private final List<Round> open = new ArrayList<>();
    private Map<VmId, VmTraits> traits = Map.of();
    /** The first of libvirt's answers that no finished round has gone without. */
    private long firstTimely;

    private final BurstLimit eventLists = new BurstLimit(LASTING_PAUSE.multipliedBy(8), System.nanoTime());
    private volatile long nextEventListNs = System.nanoTime();
    volatile String note = "";

    private VmWatch(VmWatchSpec spec, Consumer<Observation> sink) {
        this.sink = sink;
        this.clockwork = Threads.timer("vm-watch");
        ProcessTable table = new ProcessTable(spec.proc(), spec.names());
        LateWrites late = new LateWrites(spec.late());
        processes = new FreshWorker<>(
                "vm-processes", () -> late.with(table.scan()), (number, scan) -> execute(() -> scanned(number, scan)));
        domains = new FreshWorker<>(
                spec.driver() == VmWatchSpec.Driver.LIBVIRT ? "libvirt" : "no-libvirt",
                spec.driver() == VmWatchSpec.Driver.LIBVIRT
                        ? new LibvirtLink(spec.uri(), this::somethingHappened)::list
                        : () -> DomainList.NOT_ASKED,
                (number, list) -> execute(() -> listed(number, list)));
    }

    /**
     * Starts watching.
     *
     * @param sink gets every list, on this watch's thread
     */
    public static VmWatch start(VmWatchSpec spec, Consumer<Observation> sink) {
        VmWatch watch = new VmWatch(spec, sink);
        watch.execute(() -> watch.pollEvery(spec.poll().toMillis()));
        return watch;
    }

    /** Answers by VmsListed with the same question, from sources asked after this call. Returns at once. */
    public void list(ListVms command) {
        execute(() -> begin(command.question()));
    }

    @Override
    public void close() {
        clockwork.shutdownNow();
        processes.close();
        domains.close();
    }

    private void pollEvery(long pollMs) {
        later(() -> pollEvery(pollMs), pollMs);
        begin(0);
    }

    /** Events come in bursts, and a list made once after them says as much. */
    private void somethingHappened() {
        if (eventPending.compareAndSet(false, true)) {
            long restMs = TimeUnit.NANOSECONDS.toMillis(nextEventListNs - System.nanoTime());
            later(this::listAfterEvents, Math.max(GATHER_EVENTS.toMillis(), restMs));
        }
    }

    private void listAfterEvents() {
        long nowNs = System.nanoTime();
        eventLists.owe(LASTING_PAUSE.toNanos(), nowNs);
        nextEventListNs = nowNs
                + TimeUnit.MILLISECONDS.toNanos(Math.max(BETWEEN_EVENT_LISTS.toMillis(), eventLists.waitMs(nowNs)));
        eventPending.set(false);
        begin(0);
    }

    private void begin(long question) {
        Round round = new Round(question, processes.ask(), domains.ask());
        open.add(round);
        later(() -> finish(round), ROUND_LIMIT.toMillis());
    }

    private void scanned(long number, ProcessScan scan) {
        merge.remember(scan);
        for (Round round : List.copyOf(open)) {
            if (number >= round.scanNumber && round.scan.isEmpty()) {
                round.scan = Optional.of(scan);
                finishIfAnswered(round);
            }
        }
    }

    private void listed(long number, DomainList list) {
        merge.remember(list);
        tellTraits(list, number < firstTimely);
        for (Round round : List.copyOf(open)) {
            if (number >= round.listNumber && round.list.isEmpty()) {
                round.list = Optional.of(list);
                finishIfAnswered(round);
            }
        }
    }

    /**
     * What a list that was cut short does not name stays as it was last known. A late answer is always told, because
     * nothing else shows the core that libvirt is only busy.
     */
    private void tellTraits(DomainList list, boolean isLate) {
        Map<VmId, VmTraits> now = new HashMap<>();
        list.domains().forEach(domain -> domain.traits().ifPresent(traits -> now.put(domain.vm(), traits)));
        if (list.complete() && (isLate || !now.equals(traits))) {
            traits = now;
            sink.accept(new LocalObservation.VmsDescribed(now));
        }
    }

    private void finishIfAnswered(Round round) {
        if (round.scan.isPresent() && round.list.isPresent()) {
            finish(round);
        }
    }

    private void finish(Round round) {
        if (open.remove(round)) {
            firstTimely = round.list.isEmpty() ? Math.max(firstTimely, round.listNumber + 1) : firstTimely;
            tellTrouble(round);
            sink.accept(merge.merge(round.scan, round.list, round.question));
        }
    }

    private void tellTrouble(Round round) {
        String ofScan = round.scan.map(ProcessScan::note).orElse("the process table does not answer");
        String ofList = round.list.map(DomainList::note).orElse("libvirt does not answer");
        String now = ofScan.isEmpty() || ofList.isEmpty() ? ofScan + ofList : ofScan + "; " + ofList;
        if (!now.equals(note)) {
            note = now;
            LOG.info("VM list: {}", now.isEmpty() ? "complete again" : now);
        }
    }

    private void execute(Runnable work) {
        later(work, 0);
    }

    private void later(Runnable work, long delayMs) {
        try {
            Future<?> unused = clockwork.schedule(() -> guard(work), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("VM watch is closed");
        }
    }

    /** A failure in one round must neither vanish nor stop the next. */
    private static void guard(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.error("VM watch", e);
        }
    }

    /** One list in the making; lives on the watch's thread. */
    private static final class Round {
        private final long question;
        private final long scanNumber;
        private final long listNumber;
        private Optional<ProcessScan> scan = Optional.empty();
        private Optional<DomainList> list = Optional.empty();

        Round(long question, long scanNumber, long listNumber) {
            this.question = question;
            this.scanNumber = scanNumber;
            this.listNumber = listNumber;
        }
    }
}
