package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.EarlyChecks;
import io.quorumfence.agent.recovery.core.StartStep;
import io.quorumfence.agent.recovery.core.VmStarter;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.StartCheck;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.RecoveryCalls.Start;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the steps of {@link VmStarter}, with a thread for each start. Thread-safe. */
final class StartRunner {
    private static final Logger LOG = LoggerFactory.getLogger(StartRunner.class);
    /** After that the VM is better off on another host, even if the storage is only slow. */
    private static final long CHECK_S = 30;

    private final Host host;
    private final StartCheck checks;
    /** Used under the lock of the replica. */
    private final EarlyChecks<FutureTask<StartCheck.Result>> early;

    StartRunner(Host host) {
        this.host = host;
        checks = new StartCheck(host.resources());
        early = new EarlyChecks<>(host.self());
    }

    /** Returns at once. */
    void permitAsked(GrantAsked asked) {
        host.threads()
                .execute(() ->
                        host.replica().run(core -> early.asked(asked, core.starter(), this::begin, System.nanoTime())));
    }

    Receipt start(Start order) {
        return ask(starter -> {
            boolean wasUnderWay = starter.isUnderWay(order);
            Receipt receipt = starter.order(order, host.cell().get());
            if (receipt.accepted() && !wasUnderWay) {
                host.threads().execute(() -> run(order));
            }
            return receipt;
        });
    }

    private void run(Start order) {
        StartStep step;
        try (Hypervisor.Session session = host.hypervisor().connect()) {
            step = ask(starter -> starter.begin(order));
            while (!(step instanceof StartStep.Done)) {
                step = take(order, step, session);
            }
        } catch (IOException | RuntimeException e) {
            step = ask(starter -> starter.refused(order, String.valueOf(e.getMessage()), System.nanoTime()));
        }
        String failure = ((StartStep.Done) step).failure();
        String name = host.replica()
                .call(core -> core.catalog().entries().vm(order.vm()))
                .map(entry -> entry.profile().name())
                .orElse("");
        host.hypervisor().invalidate(order.vm());
        if (failure.isEmpty()) {
            LOG.info("Recovery started VM {} ({}) on this host with permit {}.", name, order.vm(), order.permit());
        } else {
            LOG.warn("Recovery could not start VM {} ({}) on this host: {}", name, order.vm(), failure);
            host.permits().end(order.permit(), false);
        }
    }

    private StartStep take(Start order, StartStep step, Hypervisor.Session session) throws IOException {
        if (step instanceof StartStep.Check check) {
            StartCheck.Result found = await(ask(starter -> early.take(order, starter, System.nanoTime()))
                    .orElseGet(() -> begin(check)));
            return ask(starter -> starter.checked(order, found.sights(), found.overlay(), System.nanoTime()));
        }
        if (step instanceof StartStep.Redeem redeem) {
            LockSupport.parkNanos(redeem.afterNs());
            Optional<ReplyCommand.ReplyRefused> refusal = host.permits().redeem(order.permit(), order.vm());
            return ask(starter -> starter.redeemed(order, refusal, host.cell().get(), System.nanoTime()));
        }
        host.forced().forget(order.vm());
        try {
            long id = session.start(((StartStep.Start) step).launch());
            return ask(starter -> starter.started(order, id, System.nanoTime()));
        } catch (Hypervisor.NotReady e) {
            throw e;
        } catch (IOException e) {
            return ask(starter -> starter.failed(order, String.valueOf(e.getMessage()), System.nanoTime()));
        }
    }

    /** The check runs on another thread, which a hung mount may keep. */
    private FutureTask<StartCheck.Result> begin(StartStep.Check check) {
        FutureTask<StartCheck.Result> task =
                new FutureTask<>(() -> checks.run(host.hypervisor(), check.parts(), check.leftovers(), check.known()));
        host.threads().execute(task);
        return task;
    }

    private StartCheck.Result await(FutureTask<StartCheck.Result> task) throws IOException {
        try {
            return task.get(CHECK_S, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IOException("the VM's storage did not answer on " + host.self() + " within " + CHECK_S + " s", e);
        } catch (ExecutionException e) {
            throw new IOException("its files cannot be checked: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping", e);
        }
    }

    private <T> T ask(Function<VmStarter, T> question) {
        return host.replica().call(core -> question.apply(core.starter()));
    }
}
