package io.quorumfence.sim.schedule;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimOperators;
import io.quorumfence.sim.world.SimStorage;
import io.quorumfence.sim.world.SimStorageOperator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;

/** Makes a schedule's faults happen in a cell, and ends them. */
public final class Injector {
    private final SimCell cell;
    private final SimOperators operators;
    private boolean over;
    private int active;

    public Injector(SimCell cell) {
        this.cell = cell;
        operators = new SimOperators(cell);
    }

    public void plan(List<Fault> faults) {
        faults.forEach(fault -> cell.time.at(fault.atNs(), () -> aim(fault)));
    }

    private void aim(Fault fault) {
        OptionalLong due = fault.aim().map(aim -> aim.dueNs(cell)).orElse(OptionalLong.empty());
        if (due.isPresent()) {
            cell.time.at(due.getAsLong(), () -> begin(fault));
        } else {
            begin(fault);
        }
    }

    /** From here on nothing new goes wrong, and everything outside of dead hosts works again. */
    public void heal() {
        over = true;
        cell.trace.note(cell.time.nowNs(), "--- faults end");
        cell.faults.heal();
        cell.power.behave();
        cell.ssh.lost = 0;
        cell.journal.heal();
        active += cell.lock.lies ? 1 : 0;
        cell.lock.lies = false;
        for (SimHost host : cell.hosts()) {
            host.vms.libvirtHangs = false;
            host.vms.release();
            host.keeper.resume();
            host.agent.spare();
            if (!cell.agentsLeftDown.contains(host)) {
                host.agent.start();
            }
            operators.putBack(host);
        }
        if (active > 0) {
            cell.lasts(-active);
        }
    }

    private void begin(Fault fault) {
        if (over) {
            return;
        }
        if (cell.trace.isOn()) {
            cell.trace.note(cell.time.nowNs(), "### " + fault);
        }
        strike(cell.host(fault.host()), fault);
        cell.disturb();
    }

    private void strike(SimHost host, Fault fault) {
        switch (fault.kind()) {
            case POWER_LOSS -> powerLoss(host, fault);
            case HOST_SHUT_DOWN -> {
                if (fault.other() > 0) {
                    List.copyOf(host.vms.all()).forEach(host.vms::stopForShutdown);
                }
                host.shutDown(fault.forNs());
            }
            case AGENT_CRASH -> {
                host.agent.kill(fault.other());
                host.after(fault.forNs(), host.agent::start);
            }
            case AGENT_STAYS_AWAY -> {
                cell.agentsLeftDown.add(host);
                host.agent.stop();
            }
            case STORAGE_CHANGE -> new SimStorageOperator(cell, fault.other()).work();
            case AGENT_HANGS -> host.agent.hangOnDisk(fault.forNs());
            case JVM_PAUSE -> host.agent.pause(fault.forNs(), fault.other());
            case FREEZE -> host.freeze(fault.forNs(), fault.other() > 0);
            case KEEPER_STOP -> {
                host.keeper.stop(fault.other() > 0);
                host.after(fault.forNs(), host.keeper::resume);
            }
            case KEEPER_DEATH -> host.keeper.kill(cell.time.nowNs() / SimCell.MILLI % 2 == 0);
            case LANE_DEATH -> host.workers.get(fault.other()).kill();
            case VM_STOPS -> stopVm(host);
            case CONFIG_CHANGE -> host.reconfigure(ConfigChange.values()[fault.other()], fault.forNs());
            case ROLLING_CHANGE -> roll(fault);
            case UPGRADE -> host.upgrade(fault.forNs());
            case PERMIT_ENDED -> operators.endPermit(host);
            case CONFIRM_DEAD -> operators.confirmDead(host, false, fault.other() > 0);
            case WRONG_WORD -> operators.confirmDead(host, true, fault.other() > 0);
            case HOLD -> operators.hold(fault.other());
            case RELEASE -> operators.release(host);
            case STORAGE_GOES_BACK -> goBack(cell.storages().get(fault.other()), fault.forNs());
            case RAW_START ->
                host.after(
                        0,
                        () -> host.vms.start(
                                new VmId(new UUID(0, fault.other() + 1L)),
                                cell.upTo(20 * SimCell.MILLI),
                                cell.upTo(300 * SimCell.MILLI)));
            case MIGRATION -> migrate(host, cell.host(fault.other()));
            case VM_IGNORED -> operators.classOf(host, fault.other(), true);
            case VM_PROTECTED -> operators.classOf(host, fault.other(), false);
            case MEMBERS_LISTED, HOST_ADDED, HOST_REMOVED -> MemberDraw.happen(cell, host, fault);
            case EMPTY_HOST_DIES -> emptyHostDies(fault);
            case LATENCY -> cell.faults.latency(host.index, fault.other() * SimCell.MILLI);
            case LATENCY_FOR_ALL ->
                cell.hosts().forEach(any -> cell.faults.latency(any.index, fault.other() * SimCell.MILLI));
            case CLOCK_RATE -> host.changeRate(fault.other() * host.config.rhoPpm());
            default -> strikeUnderRecovery(host, fault);
        }
    }

    private void strikeUnderRecovery(SimHost host, Fault fault) {
        switch (fault.kind()) {
            case SNAPSHOT, BLOCK_JOB, VM_EDITED, VM_DELETED, VM_CRASHES, STORED_START ->
                OwnerDraw.happen(cell, Objects.requireNonNull(cell.recovery).owners, host, fault);
            case STOPPED_VMS_STARTED, HOST_BACKED_UP -> AbsenceDraw.happen(cell, host, fault);
            case QF_START, QF_SHUTDOWN, QF_STOP, QF_MIGRATE, VIRSH_START, VIRSH_DESTROY, VIRSH_MIGRATE ->
                CommandDraw.happen(cell, host, fault);
            case HOST_RESTORED -> {
                powerLoss(host, fault);
                AbsenceDraw.happen(cell, host, fault);
            }
            case GUEST_AILS, HOST_DEGRADED, ALL_HOSTS_DEGRADED, UPLINK_FLAPS -> HealthDraw.happen(cell, host, fault);
            default -> lasting(host, fault);
        }
    }

    private void emptyHostDies(Fault fault) {
        IntStream.range(0, cell.size())
                .mapToObj(i -> cell.host((fault.host() + i) % cell.size()))
                .filter(host -> host.vms.isEmpty())
                .findFirst()
                .ifPresent(host -> powerLoss(host, fault));
    }

    private void powerLoss(SimHost host, Fault fault) {
        host.powerOff("injected");
        int boots = host.boots;
        cell.time.after(fault.forNs(), () -> {
            if (host.boots == boots) {
                host.powerOn();
            }
        });
    }

    private void migrate(SimHost from, SimHost to) {
        List<VmId> all = List.copyOf(from.vms.all());
        if (!all.isEmpty()) {
            long copyNs = cell.chance(0.5) ? cell.upTo(500 * SimCell.MILLI) : cell.upTo(20_000 * SimCell.MILLI);
            long prepareNs = cell.upTo(cell.chance(0.1) ? 40_000 * SimCell.MILLI : 100 * SimCell.MILLI);
            SimMove move = new SimMove(
                    from, to, all.get(cell.pick(all.size())), prepareNs, cell.upTo(300 * SimCell.MILLI), copyNs);
            move.breaks = cell.chance(0.2);
            move.confirmNs = cell.upTo(cell.chance(0.2) ? 20_000 * SimCell.MILLI : 300 * SimCell.MILLI);
            move.begin();
        }
    }

    private static void stopVm(SimHost host) {
        List<VmId> all = List.copyOf(host.vms.all());
        if (!all.isEmpty()) {
            host.vms.stop(all.get(0));
        }
    }

    /** One host after the other, the next one a moment after the last is back. */
    private void roll(Fault fault) {
        long at = 0;
        for (int i = 0; i < cell.size(); i++) {
            SimHost next = cell.host((fault.host() + i) % cell.size());
            cell.time.after(at, () -> {
                if (!over && next.powered) {
                    next.reconfigure(ConfigChange.values()[fault.other()], fault.forNs());
                }
            });
            at += fault.forNs() + cell.upTo(3_000 * SimCell.MILLI);
        }
    }

    private void goBack(SimStorage storage, long afterNs) {
        SimStorage.Image image = storage.image();
        cell.time.after(afterNs, () -> {
            if (!over) {
                storage.goBack(image);
                cell.disturb();
            }
        });
    }

    private void lasting(SimHost host, Fault fault) {
        toggle(host, fault, 1);
        int weight = fault.kind() == Fault.Kind.SHELL_OPEN || fault.kind() == Fault.Kind.SHELL_SHUT ? 0 : 1;
        active += weight;
        cell.lasts(weight);
        cell.time.after(fault.forNs(), () -> {
            if (!over) {
                toggle(host, fault, -1);
                active -= weight;
                cell.lasts(-weight);
            }
        });
    }

    private void toggle(SimHost host, Fault fault, int by) {
        switch (fault.kind()) {
            case PLANE_CUT -> cell.cut(host, fault.other(), by);
            case NETWORK_CUT -> cell.cutAll(host, by);
            case ISOLATION -> {
                cell.cutAll(host, by);
                cell.hangAll(host, by);
            }
            case DEAF_TO_PEER -> peerCut(fault.other(), host.index, by);
            case PEER_PAIR_CUT -> {
                peerCut(fault.other(), host.index, by);
                peerCut(host.index, fault.other(), by);
            }
            case STORAGES_HANG -> cell.hangAll(host, by);
            case STORAGE_HANGS -> cell.faults.hang(host.index, fault.other(), by);
            case STORAGE_HANGS_FOR_ALL -> cell.hosts().forEach(any -> cell.faults.hang(any.index, fault.other(), by));
            case STORAGE_FAILS -> cell.faults.fail(host.index, fault.other(), by);
            case STORAGE_SLOW -> cell.faults.slow(host.index, fault.other(), by > 0 ? 1_500 * SimCell.MILLI : 0);
            default -> toggleOther(host, fault, by);
        }
    }

    private void toggleOther(SimHost host, Fault fault, int by) {
        boolean on = by > 0;
        switch (fault.kind()) {
            case LIBVIRT_HANGS -> host.vms.libvirtHangs = on;
            case VM_IN_D_STATE -> {
                host.vms.stuckOnKill = on;
                if (!on) {
                    host.vms.release();
                }
            }
            case DISARM -> operators.react(host, !on);
            case CELL_DISARMED -> cell.hosts().forEach(one -> operators.react(one, !on));
            case SHELL_OPEN -> host.sshOpen = on;
            case SHELL_SHUT -> host.sshOpen = !on;
            case JOURNAL_BROKEN -> cell.journal.breakIt(host, by);
            case JOURNAL_SLOW -> cell.journal.slowDown(host, by);
            case LOSSY -> cell.faults.loss = on ? 0.25 : 0;
            case DUPLICATES -> cell.faults.duplicates = on ? 0.2 : 0;
            case SLOW_NETWORK -> cell.faults.delayNs = on ? 1_500 * SimCell.MILLI : 0;
            case TORN_READS -> cell.faults.torn = on ? 0.02 : 0;
            default -> throw new IllegalStateException("nobody makes " + fault + " happen");
        }
    }

    private void peerCut(int from, int to, int by) {
        for (int plane = 0; plane < cell.faults.planes(); plane++) {
            cell.faults.cut(plane, from, to, by);
        }
    }
}
