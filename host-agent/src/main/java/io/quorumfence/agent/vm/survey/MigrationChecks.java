package io.quorumfence.agent.vm.survey;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Obstacle;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps asking the hypervisor which of this host's VMs it would not migrate. qemu looks at each image for that, and
 * stands still if one hangs. So it is asked after each change of its devices, and then ever more rarely. Thread-safe.
 */
public final class MigrationChecks {

    private static final Logger LOG = LoggerFactory.getLogger(MigrationChecks.class);
    private static final long FIRST_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    /** Its cause may end without a change of the devices, as a block job does. */
    private static final long REFUSED_PAUSE_MAX_NS = TimeUnit.MINUTES.toNanos(5);
    /** A qemu that does not answer keeps one of libvirt's twenty workers. */
    private static final int AT_ONCE = 3;

    /** As {@link LibvirtMigrations#refusal}. */
    public interface Question {
        Optional<String> refusal(VmId vm) throws IOException;
    }

    private static final class Check {
        final Object hardware;
        Optional<String> refusal = Optional.empty();
        long pauseNs = FIRST_PAUSE_NS;
        long dueNs = Long.MIN_VALUE;

        Check(Object hardware) {
            this.hardware = hardware;
        }
    }

    private final Question question;
    private final Executor threads;
    private final Map<VmId, Check> checks = new TreeMap<>();
    private final Set<VmId> asking = new HashSet<>();

    public MigrationChecks(Question question, Executor threads) {
        this.question = question;
        this.threads = threads;
    }

    /**
     * Begins the checks that are due.
     *
     * @param running for each VM, a value that changes with its run and its devices
     * @param answers whether all of a VM's storages do
     */
    public synchronized void renew(Map<VmId, ?> running, Predicate<VmId> answers, long nowNs) {
        checks.entrySet().removeIf(known -> !known.getValue().hardware.equals(running.get(known.getKey())));
        running.forEach((vm, hardware) -> {
            Check check = checks.computeIfAbsent(vm, any -> new Check(hardware));
            if (nowNs >= check.dueNs && asking.size() < AT_ONCE && answers.test(vm) && asking.add(vm)) {
                check.dueNs = nowNs + FIRST_PAUSE_NS;
                threads.execute(() -> ask(vm, check, nowNs));
            }
        });
    }

    public synchronized List<Obstacle> refusals() {
        return checks.entrySet().stream()
                .flatMap(
                        vm -> vm
                                .getValue()
                                .refusal
                                .map(why -> new Obstacle(vm.getKey(), "refuses to migrate it: " + why))
                                .stream())
                .toList();
    }

    private void ask(VmId vm, Check check, long nowNs) {
        try {
            answered(check, question.refusal(vm), nowNs);
        } catch (IOException e) {
            LOG.debug("cannot ask whether VM {} can migrate: {}", vm, e.getMessage());
        } finally {
            synchronized (this) {
                asking.remove(vm);
            }
        }
    }

    private synchronized void answered(Check check, Optional<String> refusal, long nowNs) {
        check.pauseNs = refusal.equals(check.refusal) ? 2 * check.pauseNs : FIRST_PAUSE_NS;
        check.pauseNs = refusal.isPresent() ? Math.min(check.pauseNs, REFUSED_PAUSE_MAX_NS) : check.pauseNs;
        check.refusal = refusal;
        check.dueNs = nowNs + check.pauseNs;
    }
}
