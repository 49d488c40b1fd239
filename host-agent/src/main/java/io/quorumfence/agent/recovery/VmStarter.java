package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.RecoveryCalls.Start;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure.Kind;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Redeems a permit and starts its VM once, and ends the permits of starts that came to nothing. Thread-safe. */
final class VmStarter {
    private static final Logger LOG = LoggerFactory.getLogger(VmStarter.class);
    private static final int JOBS_MAX = 64;
    private static final int REMEMBERED_MAX = 10_000;
    private static final int REDEEM_TRIES = 6;
    private static final long REDEEM_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A start that an earlier agent process left in libvirt's queue is listed by then. */
    private static final long INHERITED_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Pattern IMAGE_LOCK = Pattern.compile(
            "Failed to get (shared )?\"[^\"]+\" lock|Failed to lock byte|Lockspace resource .* is locked");

    private final HostId self;
    private final Replica replica;
    private final Hypervisor hypervisor;
    private final VmTracker tracker;
    private final OwnPermits permits;
    private final Executor threads;
    private final Set<VmId> starting = new HashSet<>();
    private final TreeSet<Long> taken = new TreeSet<>();

    VmStarter(
            HostId self,
            Replica replica,
            Hypervisor hypervisor,
            VmTracker tracker,
            OwnPermits permits,
            Executor threads) {
        this.self = self;
        this.replica = replica;
        this.hypervisor = hypervisor;
        this.tracker = tracker;
        this.permits = permits;
        this.threads = threads;
    }

    synchronized Receipt start(Start order) {
        if (taken.contains(order.permit()) || permits.redeemed().containsKey(order.permit())) {
            return new Receipt(starting.contains(order.vm()), "the permit has been used");
        }
        Optional<Bundle.Vm> vm = startable(order);
        if (vm.isEmpty()) {
            return new Receipt(false, "this host has no definition for that run of the VM");
        }
        if (starting.size() >= JOBS_MAX || !starting.add(order.vm())) {
            return new Receipt(false, "other starts are under way");
        }
        taken.add(order.permit());
        if (taken.size() > REMEMBERED_MAX) {
            taken.pollFirst();
        }
        threads.execute(() -> run(order, vm.get().entry()));
        return Receipt.ACCEPTED;
    }

    /**
     * Ends each redeemed permit whose VM neither runs nor is being started. The core still checks a complete list.
     *
     * @param answeringNs for how long the hypervisor has answered without a break
     */
    synchronized void endUnused(Set<VmId> active, long answeringNs) {
        permits.redeemed().forEach((permit, vm) -> {
            if (!active.contains(vm)
                    && !starting.contains(vm)
                    && (taken.contains(permit) || answeringNs >= INHERITED_NS)) {
                permits.end(permit, true);
            }
        });
    }

    private void run(Start order, VmEntry entry) {
        boolean isConnected = false;
        // Connect first: nothing may wait between the redemption and the start.
        try (Hypervisor.Session session = hypervisor.connect()) {
            isConnected = true;
            Optional<String> refusal = redeem(order);
            // Read again, because news of an owner's stop may have come meanwhile.
            Optional<Definition> definition = startable(order).map(Bundle.Vm::definition);
            if (refusal.isPresent()) {
                failed(order, entry, Kind.REFUSED, refusal.get());
            } else if (definition.isPresent()) {
                tracker.start(session, entry, definition.get());
                LOG.info(
                        "recovery started VM {} ({}) with permit {}",
                        entry.profile().name(),
                        entry.vm(),
                        order.permit());
            }
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            failed(order, entry, isConnected ? kindOf(reason) : Kind.REFUSED, reason);
        } finally {
            synchronized (this) {
                starting.remove(order.vm());
            }
        }
    }

    private Optional<String> redeem(Start order) {
        Optional<ReplyCommand.ReplyRefused> refusal = permits.redeem(order.permit(), order.vm());
        for (int tries = 1;
                tries < REDEEM_TRIES && refusal.isPresent() && refusal.get().retryable();
                tries++) {
            LockSupport.parkNanos(REDEEM_PAUSE_NS);
            refusal = permits.redeem(order.permit(), order.vm());
        }
        return refusal.map(refused -> refused.code() + ": " + refused.detail());
    }

    private Optional<Bundle.Vm> startable(Start order) {
        return replica.find(order.vm()).filter(vm -> vm.entry().run() == order.run() && vm.definition() != null);
    }

    private void failed(Start order, VmEntry entry, Kind kind, String reason) {
        LOG.warn("recovery could not start VM {} ({}): {}", entry.profile().name(), entry.vm(), reason);
        replica.edit(entry, current -> current.failed(self, kind, reason));
        permits.end(order.permit(), false);
    }

    private static Kind kindOf(String reason) {
        if (reason.contains("quorumfence: VM ")) {
            return Kind.REFUSED;
        }
        return IMAGE_LOCK.matcher(reason).find() ? Kind.IMAGE_LOCK : Kind.START;
    }
}
