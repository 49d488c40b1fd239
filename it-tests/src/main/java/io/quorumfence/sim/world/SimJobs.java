package io.quorumfence.sim.world;

import io.quorumfence.agent.recovery.core.EarlyChecks;
import io.quorumfence.agent.recovery.core.StartStep;
import io.quorumfence.agent.recovery.core.VmStarter;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls.Start;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The starts of one agent process. It follows the core's steps, as StartRunner does. */
final class SimJobs {
    private static final long REDEEM_NS = 300_000 * SimCell.MILLI;
    private static final long CHECK_NS = 20 * SimCell.MILLI;

    private record Found(Map<String, Part.Sight> sights, Optional<String> overlay, long doneNs) {}

    private final EarlyChecks<Found> early;
    private final SimRecoveryProcess process;
    private final SimHost host;
    private final SimRecovery recovery;
    private final VmStarter starter;

    SimJobs(SimRecoveryProcess process, SimRecovery recovery) {
        this.process = process;
        this.recovery = recovery;
        host = process.host;
        early = new EarlyChecks<>(host.id);
        starter = process.core.starter();
    }

    /** Returns whether the core took the order. */
    boolean start(Start order) {
        boolean wasUnderWay = starter.isUnderWay(order);
        boolean isAccepted = starter.order(order, process.view()).accepted();
        if (isAccepted && !wasUnderWay) {
            take(order, starter.begin(order));
        }
        return isAccepted;
    }

    void permitAsked(RequestObservation.GrantAsked asked) {
        early.asked(asked, starter, this::look, host.nowNs());
    }

    private Found look(StartStep.Check check) {
        return new Found(
                process.scans.sights(check.parts()),
                recovery.images.overlayOn(host, check.parts(), check.leftovers(), check.known()),
                host.cell.time.nowNs() + CHECK_NS + recovery.checkDelayNs);
    }

    private void take(Start order, StartStep step) {
        if (step instanceof StartStep.Check check) {
            Found found = early.take(order, starter, host.nowNs()).orElseGet(() -> look(check));
            process.after(
                    Math.max(0, found.doneNs() - host.cell.time.nowNs()),
                    () -> take(order, starter.checked(order, found.sights(), found.overlay(), host.nowNs())));
        } else if (step instanceof StartStep.Redeem redeem) {
            process.after(redeem.afterNs() + recovery.redeemPauseNs, () -> redeem(order));
        } else if (step instanceof StartStep.Start start) {
            launch(order, start.launch());
        } else if (step instanceof StartStep.Done done && !done.failure().isEmpty()) {
            host.note("recovery could not start " + order.vm() + ": " + done.failure());
            process.endPermit(order.permit(), false);
        }
    }

    private void redeem(Start order) {
        host.cell.calls.local(
                host,
                REDEEM_NS,
                id -> new RequestObservation.RedeemAsked(id, order.permit(), order.vm()),
                reply -> process.run(
                        () -> take(order, starter.redeemed(order, refusal(reply), process.view(), host.nowNs()))));
    }

    private static Optional<ReplyCommand.ReplyRefused> refusal(@Nullable ReplyCommand reply) {
        if (reply instanceof ReplyCommand.ReplyPermit got && got.permit().stage() == PermitStage.REDEEMED) {
            return Optional.empty();
        }
        return Optional.of(
                reply instanceof ReplyCommand.ReplyRefused refused
                        ? refused
                        : new ReplyCommand.ReplyRefused(new ReplyId(1), "not-redeemed", "no answer", false));
    }

    private void launch(Start order, Hypervisor.Launch launch) {
        VmId vm = order.vm();
        SimDomains domains = recovery.domains(host);
        if (host.vms.isActive(vm)
                || !domains.stored(vm).map(VmSpec::text).orElse("").equals(launch.stored())) {
            take(order, starter.refused(order, "the VM was just started or edited on this host", host.nowNs()));
            return;
        }
        VmSpec spec = recovery.images.read(launch.definition().live());
        recovery.starts++;
        recovery.watch.startsByRecovery(host, spec);
        Optional<VmSpec> toStore = Optional.of(launch.definition().persistent())
                .filter(text -> !text.isEmpty())
                .map(recovery.images::read);
        domains.launch(spec, launch.keepsStored(), toStore, outcome -> {
            long id = host.vms.domainId(vm);
            String error = outcome == SimVms.Start.FAILED ? "qemu failed" : "quorumfence: VM " + vm + " is refused";
            process.run(() -> take(
                    order,
                    outcome == SimVms.Start.RUNS
                            ? starter.started(order, id, host.nowNs())
                            : starter.failed(order, error, host.nowNs())));
        });
    }
}
