package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.RbdLock;
import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.host.Threads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Warns if a VM's Ceph user may not break a dead client's lock, as it must to write after a failover. Thread-safe. */
public final class LockRights {
    private static final long DOUBTFUL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SETTLED_NS = TimeUnit.MINUTES.toNanos(10);

    private record Result(RbdLock.Right right, long atNs) {}

    private final Function<RbdLock, RbdLock.Right> test;
    private final Executor thread;
    private final LongSupplier nowNs;

    /** One image stands for all that have the same login, unless the user lacks the right. */
    private final Map<DiskSource.Ceph, Result> users = new HashMap<>();

    private final Map<RbdLock, Result> images = new HashMap<>();
    private boolean isTesting;

    /** @param test may block */
    LockRights(Function<RbdLock, RbdLock.Right> test, Executor thread, LongSupplier nowNs) {
        this.test = test;
        this.thread = thread;
        this.nowNs = nowNs;
    }

    public static LockRights through(String uri) {
        return new LockRights(lock -> lock.test(uri), work -> Threads.start("ceph-user", work), System::nanoTime);
    }

    /** What is known so far. Begins a test that is due, and does not wait for it. */
    public synchronized List<String> warnings(List<RbdLock> locks) {
        locks.stream().filter(lock -> !isTesting && isDue(lock)).findFirst().ifPresent(lock -> {
            isTesting = true;
            thread.execute(() -> run(lock));
        });
        return locks.stream()
                .filter(lock -> lacksRight(lock)
                        && images.containsKey(lock)
                        && images.get(lock).right() == RbdLock.Right.DENIED)
                .limit(1)
                .map(lock ->
                        "it may be unable to write after a failover, because " + lock.denial() + "; " + lock.remedy())
                .toList();
    }

    private boolean lacksRight(RbdLock lock) {
        Result user = users.get(lock.login());
        return user != null && (user.right() == RbdLock.Right.DENIED || user.right() == RbdLock.Right.NOT_NEEDED);
    }

    private boolean isDue(RbdLock lock) {
        Result user = users.get(lock.login());
        boolean isAllowed = user != null && user.right() == RbdLock.Right.ALLOWED;
        return isOlder(user, isAllowed ? SETTLED_NS : DOUBTFUL_NS)
                || (lacksRight(lock) && isOlder(images.get(lock), SETTLED_NS));
    }

    private boolean isOlder(@Nullable Result result, long ageNs) {
        return result == null || nowNs.getAsLong() - result.atNs() >= ageNs;
    }

    private void run(RbdLock lock) {
        RbdLock.Right right = RbdLock.Right.UNKNOWN;
        try {
            right = test.apply(lock);
        } finally {
            tested(lock, new Result(right, nowNs.getAsLong()));
        }
    }

    private synchronized void tested(RbdLock lock, Result result) {
        isTesting = false;
        users.values().removeIf(old -> isOlder(old, 2 * SETTLED_NS));
        images.values().removeIf(old -> isOlder(old, 2 * SETTLED_NS));
        users.merge(lock.login(), result, LockRights::newer);
        images.merge(lock, result, LockRights::newer);
    }

    /** While Ceph does not answer, its last answer stands. */
    private static Result newer(Result old, Result now) {
        return now.right() == RbdLock.Right.UNKNOWN ? new Result(old.right(), now.atNs()) : now;
    }
}
