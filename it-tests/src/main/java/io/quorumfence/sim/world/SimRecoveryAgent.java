package io.quorumfence.sim.world;

import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.record.CellRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * An agent's part in recovery, as a model of VmTracker, VmStarter and PeerFeed around the production catalog. The
 * catalog is on the host's disk and survives a reboot.
 */
final class SimRecoveryAgent {
    private static final long INHERITED_NS = 10_000 * SimCell.MILLI;
    private static final long REDEEM_NS = 300_000 * SimCell.MILLI;
    private static final long REDEEM_PAUSE_NS = 500 * SimCell.MILLI;
    private static final int REDEEM_TRIES = 6;
    private static final long HOST_MIB = 65_536;

    final Catalog catalog = new Catalog();

    private final SimHost host;
    private final SimRecovery recovery;
    private final Set<VmId> starting = new HashSet<>();
    private final Set<Long> taken = new HashSet<>();
    private int process = -1;
    private long answeringSinceNs;

    SimRecoveryAgent(SimHost host, SimRecovery recovery) {
        this.host = host;
        this.recovery = recovery;
    }

    /** Whether the agent can work now. A new process has forgotten its starts. */
    boolean isAwake() {
        if (process != host.agent.process()) {
            process = host.agent.process();
            starting.clear();
            taken.clear();
            answeringSinceNs = host.cell.time.nowNs();
        }
        return host.agent.isResponsive();
    }

    void scan() {
        if (host.vms.libvirtHangs) {
            answeringSinceNs = host.cell.time.nowNs();
            return;
        }
        for (VmId vm : host.vms.all()) {
            if (!host.vms.isArriving(vm) && !host.vms.isHandedOver(vm)) {
                running(vm);
            }
        }
        for (VmEntry entry : catalog.wanted()) {
            boolean here =
                    entry.at().host().equals(host.id) && entry.at().bootId().equals(host.bootId);
            if (here && entry.state() == VmEntry.State.RUNNING && !host.vms.isRunning(entry.vm())) {
                catalog.merge(entry.ended(host.vms.endOf(entry.vm())));
            }
        }
        boolean settled = host.cell.time.nowNs() - answeringSinceNs >= INHERITED_NS;
        for (Permit permit : redeemed()) {
            if (!host.vms.isActive(permit.vm())
                    && !starting.contains(permit.vm())
                    && (settled || taken.contains(permit.id()))) {
                end(permit.id(), true);
            }
        }
    }

    private VmEntry.Location location(VmId vm) {
        return new VmEntry.Location(host.id, host.bootId, host.vms.domainId(vm));
    }

    private void running(VmId vm) {
        VmEntry.Location at = location(vm);
        VmEntry known = catalog.vm(vm).orElse(null);
        if (known == null) {
            catalog.merge(
                    VmEntry.first(vm, at, VmProfile.plain("vm" + vm.value().getLeastSignificantBits(), 1_024)));
        } else if (known.state() != VmEntry.State.RUNNING || !known.at().equals(at)) {
            catalog.merge(known.started(at, known.profile()));
        }
    }

    private List<Permit> redeemed() {
        CellRecord record = host.tmpfs.applied;
        return record == null
                ? List.of()
                : record.permits().stream()
                        .filter(permit -> permit.stage() == PermitStage.REDEEMED
                                && permit.destination().equals(host.id)
                                && permit.requestId().startsWith(RecoveryCalls.REQUEST_PREFIX))
                        .toList();
    }

    RecoveryCalls.Report report() {
        String trouble = host.tmpfs.isShuttingDown ? "is shutting down" : host.vms.libvirtHangs ? "has no libvirt" : "";
        return new RecoveryCalls.Report(
                new RecoveryCalls.Feed(RecoveryCalls.Cursor.START, catalog.since(0)),
                new RecoveryCalls.Capacity(trouble, HOST_MIB, HOST_MIB, List.of(), List.of()));
    }

    /** Returns whether it took the order. */
    boolean start(RecoveryCalls.Start order) {
        if (taken.contains(order.permit()) || redeemed().stream().anyMatch(permit -> permit.id() == order.permit())) {
            return starting.contains(order.vm());
        }
        Optional<VmEntry> entry = startable(order);
        if (entry.isEmpty() || !starting.add(order.vm())) {
            return false;
        }
        taken.add(order.permit());
        redeem(order, entry.get(), REDEEM_TRIES);
        return true;
    }

    private Optional<VmEntry> startable(RecoveryCalls.Start order) {
        return catalog.vm(order.vm())
                .filter(entry -> entry.run() == order.run() && entry.state() != VmEntry.State.STOPPED);
    }

    private void redeem(RecoveryCalls.Start order, VmEntry entry, int tries) {
        int mine = process;
        host.cell.calls.local(
                host,
                REDEEM_NS,
                id -> new RequestObservation.RedeemAsked(id, order.permit(), order.vm()),
                reply -> host.agent.run(mine, () -> {
                    if (reply instanceof ReplyCommand.ReplyPermit got
                            && got.permit().stage() == PermitStage.REDEEMED) {
                        launch(order, entry, mine);
                    } else if (tries > 1 && reply instanceof ReplyCommand.ReplyRefused no && no.retryable()) {
                        host.after(REDEEM_PAUSE_NS, () -> host.agent.run(mine, () -> redeem(order, entry, tries - 1)));
                    } else {
                        failed(order, entry, VmFailure.Kind.REFUSED);
                    }
                }));
    }

    private void launch(RecoveryCalls.Start order, VmEntry entry, int mine) {
        if (startable(order).isEmpty()) {
            starting.remove(order.vm());
            return;
        }
        recovery.starts(host, order.vm());
        host.vms.start(order.vm(), 20 * SimCell.MILLI, host.cell.upTo(300 * SimCell.MILLI), outcome -> {
            VmEntry.Location at = outcome == SimVms.Start.RUNS ? location(order.vm()) : null;
            host.agent.run(mine, () -> {
                if (at != null) {
                    edit(entry, current -> current.started(at, current.profile()));
                    starting.remove(order.vm());
                } else {
                    failed(
                            order,
                            entry,
                            outcome == SimVms.Start.FAILED ? VmFailure.Kind.START : VmFailure.Kind.REFUSED);
                }
            });
        });
    }

    private void failed(RecoveryCalls.Start order, VmEntry entry, VmFailure.Kind kind) {
        host.note("recovery could not start " + order.vm() + ": " + kind);
        edit(entry, current -> current.failed(host.id, kind, "simulated"));
        end(order.permit(), false);
        starting.remove(order.vm());
    }

    private void edit(VmEntry of, UnaryOperator<VmEntry> change) {
        catalog.vm(of.vm())
                .filter(entry -> entry.run() == of.run() && entry.at().equals(of.at()))
                .ifPresent(entry -> catalog.merge(change.apply(entry)));
    }

    private void end(long permit, boolean idle) {
        host.cell.calls.local(
                host, SimCalls.TIMEOUT_NS, id -> new RequestObservation.EndAsked(id, permit, idle), reply -> {});
    }
}
