package io.quorumfence.sim.world;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.gate.core.HangingHostCheck;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.util.Comparator;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** People at a screen: what they ask goes over the gates' network, once, and may be late, lost or mistaken. */
public final class SimOperators {
    private static final long AGAIN_NS = 1_000 * SimCell.MILLI;
    private static final String NAME = "an operator";

    private final SimCell cell;

    /** Permits from here on were granted after he stepped in, and their starts may be under way. */
    private long endsBelow = Long.MAX_VALUE;

    public SimOperators(SimCell cell) {
        this.cell = cell;
    }

    private void ask(SimHost host, Function<ReplyId, RequestObservation> question) {
        cell.calls.call(cell.faults.gates(), host, question, reply -> {});
    }

    /** {@code qf cell disarm --host} and {@code qf cell arm --host}. */
    public void react(SimHost host, boolean on) {
        host.handled = true;
        host.isRearmed = false;
        boolean isOnlyWord = host.wordsUnderWay++ == 0;
        cell.calls.call(cell.faults.gates(), host, id -> new RequestObservation.ReactionAsked(id, on, NAME), reply -> {
            host.isRearmed = on && isOnlyWord && host.wordsUnderWay == 1 && reply instanceof ReplyCommand.ReplyReaction;
            // Without an answer it may still arrive, later than the next one.
            cell.time.after(reply == null ? AGAIN_NS : 0, () -> host.wordsUnderWay--);
        });
    }

    /** {@code qf cell hold}, whoever hears it; 0 releases. */
    public void hold(long forMs) {
        cell.hosts()
                .forEach(host -> ask(host, id -> {
                    cell.oracle.operators.holds(forMs * SimCell.MILLI);
                    cell.oracle.stops.holdAsked(host, forMs * SimCell.MILLI);
                    return new RequestObservation.HoldAsked(id, forMs, NAME);
                }));
    }

    /** {@code qf host fence} on a host whose agent runs. Tells the refusal's code, or "accepted". */
    public void fence(SimPlanner coordinator, SimHost host, Consumer<String> told) {
        CellView view = coordinator.view();
        HangingHostCheck.objection(view.answering(host.id).orElseThrow(), view)
                .ifPresentOrElse(
                        no -> told.accept(no.code().code()),
                        () -> cell.calls.call(
                                cell.faults.gates(),
                                host,
                                id -> new RequestObservation.FenceAsked(id, host.id, NAME, "it hangs"),
                                reply -> told.accept(
                                        reply instanceof ReplyCommand.ReplyRefused no
                                                ? no.code()
                                                : reply == null ? "no answer" : "accepted")));
    }

    public void release(SimHost host) {
        ask(host, id -> new RequestObservation.ReleaseAsked(id, "coordinator", NAME, "drawn"));
    }

    public void classOf(SimHost asked, int vm, boolean ignore) {
        VmId id = new VmId(new UUID(0, vm + 1L));
        ask(asked, reply -> new RequestObservation.ClassAsked(reply, "coordinator", id, ignore, NAME, "drawn"));
    }

    public void endPermit(SimHost decider) {
        CellRecord record = cell.oracle.latest();
        if (record != null) {
            record.permits().stream()
                    .filter(Permit::isOpen)
                    .reduce((older, newer) -> newer)
                    .ifPresent(permit -> ask(decider, id -> new RequestObservation.EndAsked(id, permit.id(), true)));
        }
    }

    /**
     * Tells every agent that the incarnation on his screen is dead. Screen and word may be late.
     *
     * @param mistaken he has not looked, or at another host; else he says it of hosts without power only
     */
    public void confirmDead(SimHost host, boolean mistaken, boolean overridesStorm) {
        HostEntry entry = cell.hosts().stream()
                .filter(agent -> agent.powered)
                .flatMap(agent -> Stream.ofNullable(agent.tmpfs.applied))
                .max(Comparator.comparingLong(CellRecord::version))
                .flatMap(shown -> shown.host(host.id))
                .orElse(null);
        if (host.powered != mistaken || entry == null) {
            return;
        }
        if (mistaken) {
            cell.oracle.operators.errs(entry.incarnation());
        }
        for (SimHost agent : cell.hosts()) {
            cell.time.after(
                    cell.upTo(2_000 * SimCell.MILLI),
                    () -> ask(
                            agent,
                            id -> new RequestObservation.ConfirmDeadAsked(
                                    id,
                                    "coordinator",
                                    NAME,
                                    mistaken ? "it looks like that" : "it has no power",
                                    host.id,
                                    entry.incarnation(),
                                    overridesStorm)));
        }
    }

    /** Takes the ways out that limits.md names: releases hosts, ends permits and confirms the dead. */
    public void resolve() {
        CellRecord record = cell.oracle.latest();
        if (record == null) {
            return;
        }
        endsBelow = Math.min(endsBelow, record.nextNumber());
        Obstacles obstacles = new Obstacles(cell, record);
        obstacles
                .members()
                .filter(host -> host.up && cell.oracle.operators.awaitsRelease(host))
                .forEach(this::release);
        cell.oracle.fates.lastHosts().keySet().stream()
                .flatMap(obstacles::outlived)
                .filter(permit -> permit.id() < endsBelow)
                .forEach(permit -> ask(
                        cell.host(permit.destination()), id -> new RequestObservation.EndAsked(id, permit.id(), true)));
        obstacles.unproven().forEach(dead -> {
            cell.oracle.operators.confirms(record.host(dead.id).orElseThrow().incarnation());
            confirmDead(dead, false, true);
        });
    }

    private static boolean isBound(SimHost host) {
        return host.keeper.isBounded() || host.vms.isIdle();
    }

    /** Whatever was switched off by hand is switched on again, and he looks whether it is. */
    public void putBack(SimHost host) {
        if (!host.configured.reaction().equals(host.first.reaction())) {
            host.reconfigure(ConfigChange.AS_BEFORE, 300 * SimCell.MILLI);
        }
        if (host.wordsUnderWay > 0) {
            cell.time.after(AGAIN_NS, () -> putBack(host)); // or the older word might come after this one
        } else if (host.handled) {
            cell.calls.call(
                    cell.faults.gates(), host, id -> new RequestObservation.ReactionAsked(id, true, NAME), reply -> {
                        // A host in its cooldown tells him that it promises nothing before its end.
                        if (reply instanceof ReplyCommand.ReplyReaction said
                                && (isBound(host) || said.inForce() == SelfFenceAction.COOLDOWN)) {
                            host.handled = false;
                        } else {
                            cell.time.after(AGAIN_NS, () -> putBack(host));
                        }
                    });
        }
    }
}
