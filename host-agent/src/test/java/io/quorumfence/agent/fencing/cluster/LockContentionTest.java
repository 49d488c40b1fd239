package io.quorumfence.agent.fencing.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.LockAnswer;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation.LockAnswered;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.testkit.Nightly;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Lock;
import io.vertx.junit5.VertxExtension;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forty contenders on one host, and twenty-five on each of two clustered ones, want one lock: the requirement. The
 * last test shows why Vert.x's own lock is not used. It reports and does not judge: with how many inside at once
 * depends on which worker thread serves whom.
 */
@ExtendWith(VertxExtension.class)
@Nightly
class LockContentionTest {
    private static final Logger LOG = LoggerFactory.getLogger(LockContentionTest.class);
    private static final HostId SUSPECT = new HostId("h9");
    private static final int CONTENDERS = 50;
    private static final long STAGGER_MS = 10;
    private static final long HOLD_MS = 60;
    private static final long AGAIN_MS = 20;
    /** Everybody wants it at once. */
    private static final long RUSH_MS = 1;

    private static final long SHORT_HOLD_MS = 25;

    @RegisterExtension
    final ClusterBench bench = new ClusterBench();

    private final Inside inside = new Inside();

    /** Counts who is inside. */
    private static final class Inside {
        private final AtomicInteger now = new AtomicInteger();
        private final AtomicInteger most = new AtomicInteger();
        private final AtomicInteger entries = new AtomicInteger();
        private final AtomicInteger overlaps = new AtomicInteger();

        void enter() {
            int with = now.incrementAndGet();
            most.accumulateAndGet(with, Math::max);
            entries.incrementAndGet();
            if (with > 1) {
                overlaps.incrementAndGet();
            }
        }

        void leave() {
            now.decrementAndGet();
        }
    }

    /** One host: its lock, and who waits for its answers. */
    private static final class Host {
        private final Map<Long, Promise<LockAnswer>> waiting = new ConcurrentHashMap<>();
        private final CourtesyLock lock;

        Host(CellCluster cluster, Vertx vertx) {
            lock = new CourtesyLock(cluster, vertx, this::answered, System::nanoTime);
        }

        Future<LockAnswer> take(long work) {
            Promise<LockAnswer> answer = Promise.promise();
            waiting.put(work, answer);
            lock.take(new LocalCommand.TakeLock(work, SUSPECT));
            return answer.future();
        }

        void release(long work) {
            lock.release(new LocalCommand.ReleaseLock(work, SUSPECT));
        }

        private void answered(Observation observation) {
            LockAnswered said = (LockAnswered) observation;
            Objects.requireNonNull(waiting.remove(said.work())).complete(said.answer());
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 40", "2, 50"})
    void neverMoreThanOneIsInsideThroughOurPort(int members, int contenders, Vertx vertx) throws Exception {
        List<Host> hosts = bench.joined(members).stream()
                .map(cluster -> new Host(cluster, vertx))
                .toList();
        List<Future<Void>> all = new ArrayList<>();
        for (int i = 0; i < contenders; i++) {
            Host host = hosts.get(i % hosts.size());
            long work = i;
            all.add(vertx.timer(RUSH_MS, TimeUnit.MILLISECONDS).compose(ignored -> holdOnce(vertx, host, work)));
        }
        Future.all(all).await(120, TimeUnit.SECONDS);
        LOG.info("through our port: {} of {} held it, at most {} at once", inside.entries, contenders, inside.most);
        assertThat(inside.entries).hasValue(contenders);
        assertThat(inside.most).hasValue(1);
    }

    private Future<Void> holdOnce(Vertx vertx, Host host, long work) {
        return host.take(work).compose(answer -> {
            if (answer != LockAnswer.ACQUIRED) {
                return vertx.timer(AGAIN_MS, TimeUnit.MILLISECONDS).compose(ignored -> holdOnce(vertx, host, work));
            }
            inside.enter();
            return vertx.timer(SHORT_HOLD_MS, TimeUnit.MILLISECONDS)
                    .<Void>mapEmpty()
                    .onSuccess(ignored -> {
                        inside.leave();
                        host.release(work);
                    });
        });
    }

    @Test
    void measuresHowManyAreInsideThroughTheLockOfVertxItself(Vertx timers) throws Exception {
        List<HazelcastClusterManager> hosts = bench.joined(2).stream()
                .map(cluster -> ClusterBench.node(cluster).manager())
                .toList();
        List<Future<Void>> all = new ArrayList<>();
        for (int i = 0; i < CONTENDERS; i++) {
            HazelcastClusterManager host = hosts.get(i % hosts.size());
            all.add(timers.timer(1 + i * STAGGER_MS, TimeUnit.MILLISECONDS)
                    .compose(ignored -> Future.<Lock>future(lock -> host.getLockWithTimeout("suspect", 10_000, lock)))
                    .compose(lock -> holdOnce(timers, lock))
                    // Some do not get it in time: also a finding, and no failure of this measurement.
                    .otherwiseEmpty());
        }
        Future.join(all).await(120, TimeUnit.SECONDS);
        LOG.info(
                "through Vert.x's lock: {} of {} held it, {} of them while another did, at most {} at once",
                inside.entries,
                CONTENDERS,
                inside.overlaps,
                inside.most);
        assertThat(inside.entries.get()).isPositive();
    }

    private Future<Void> holdOnce(Vertx timers, Lock lock) {
        inside.enter();
        return timers.timer(HOLD_MS, TimeUnit.MILLISECONDS).<Void>mapEmpty().onSuccess(ignored -> {
            inside.leave();
            lock.release();
        });
    }
}
