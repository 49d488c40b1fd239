package io.quorumfence.sim.cloudstack;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/** CloudStack does each VM's work in order. Every two seconds it begins the work of up to 50 idle VMs. */
final class WorkQueue {
    private static final long PERIOD_MS = 2_000;
    private static final int PER_PERIOD = 50;

    private final TestCloud.World world;
    private final Map<String, Queue<Consumer<Runnable>>> queues = new HashMap<>();
    private long period = Long.MIN_VALUE;
    private int taken;

    WorkQueue(TestCloud.World world) {
        this.world = world;
    }

    /** The work is given what to run when it has ended. */
    void add(String vm, Consumer<Runnable> work) {
        Queue<Consumer<Runnable>> queue = queues.computeIfAbsent(vm, id -> new ArrayDeque<>());
        queue.add(work);
        if (queue.size() == 1) {
            long next = Math.max(world.nowMs() / PERIOD_MS + 1, taken < PER_PERIOD ? period : period + 1);
            taken = next == period ? taken + 1 : 1;
            period = next;
            world.after(period * PERIOD_MS - world.nowMs(), () -> serve(queue));
        }
    }

    void clear() {
        queues.values().forEach(Queue::clear);
        queues.clear();
    }

    private static void serve(Queue<Consumer<Runnable>> queue) {
        if (!queue.isEmpty()) {
            queue.element().accept(() -> {
                queue.poll();
                serve(queue);
            });
        }
    }
}
