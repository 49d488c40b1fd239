package io.quorumfence.sim.script;

import io.quorumfence.model.Permit;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** Interrupts a change of storages, repeats the command, and checks that the cell is whole (rule 22). */
final class StorageChangeFaults {
    private static final long MILLI = SimCell.MILLI;
    private static final int STEPS = 5;
    private static final VmId OWNED = new VmId(new UUID(7, 8));
    /** How many storages the cell has, then those that it is to have. */
    private static final int[][] SHAPES = {{1, 1, 2, 3}, {3, 1, 2, 4}, {1, 2}, {3, 1, 4, 5}};

    private enum Fault {
        COMMAND_ENDS,
        AGENT_DIES,
        HOST_DIES,
        BLACKOUT
    }

    private StorageChangeFaults() {}

    /** The roll chooses the sets. */
    private static StorageChangePlay play(int hosts) {
        int[] shape = SHAPES[Stage.ROLL.get() % SHAPES.length];
        return new StorageChangePlay(
                StorageChangePlay.stage(hosts, shape[0]), Arrays.copyOfRange(shape, 1, shape.length));
    }

    static String eachStep() {
        for (int steps = 1; steps <= STEPS; steps++) {
            for (Fault fault : Fault.values()) {
                String verdict = interrupted(steps, fault);
                if (!verdict.isEmpty()) {
                    return verdict + " (" + fault + " after step " + steps + ")";
                }
            }
        }
        return "";
    }

    /** h4 is proven gone and its VM has a permit for h2. A VM runs on h3. The command works on h1. */
    private static String interrupted(int steps, Fault fault) {
        StorageChangePlay play = play(5);
        Stage stage = play.stage;
        stage.h(3).adopt(OWNED);
        stage.vmOn(4).powerOff(4);
        long permit = StorageChangeAttacks.grant(stage, 4, 2);
        List<Runnable> command = List.of(
                () -> askWithoutWaiting(play, 1),
                () -> play.close(1),
                () -> play.fillOne(1),
                () -> play.fill(1),
                () -> play.move(1));
        command.subList(0, steps).forEach(Runnable::run);
        switch (fault) {
            case COMMAND_ENDS -> stage.run(12_000);
            case AGENT_DIES -> stage.restartAgent(1, 1_000);
            case HOST_DIES -> reboot(stage, 1);
            case BLACKOUT -> reboot(stage, 1, 2, 3, 5);
        }
        play.finish();
        stage.must(stage.isProven(4), "I4", "the proof on h4 is lost");
        if (fault != Fault.BLACKOUT) {
            stage.must(stage.h(3).vms.isRunning(OWNED), "I5", "the VM on h3 stops");
            stage.must(stage.record().permit(permit).filter(Permit::isOpen).isPresent(), "I2", "the permit is lost");
        }
        return stage.verdict();
    }

    /** Returns somewhere within the ballot. */
    private static void askWithoutWaiting(StorageChangePlay play, int host) {
        SimCell cell = play.stage.cell;
        cell.calls.call(
                cell.faults.gates(),
                play.stage.h(host),
                id -> new RequestObservation.StoragesAsked(id, play.change.next(), new StorageId("here")),
                reply -> {});
        cell.run(cell.upTo(20));
    }

    private static void reboot(Stage stage, int... hosts) {
        IntStream.of(hosts).forEach(stage::powerOff);
        stage.run(2_000);
        IntStream.of(hosts).forEach(host -> stage.h(host).powerOn());
        stage.run(4_000);
    }

    /** The oracle judges every proof and version meanwhile. Afterwards a failover must work. */
    static String random() {
        StorageChangePlay play = play(3 + Stage.ROLL.get() / SHAPES.length % 3);
        Stage stage = play.stage;
        SimCell cell = stage.cell;
        cell.hosts().forEach(host -> host.adopt(new VmId(new UUID(8, host.index))));
        stage.run(4_000);
        for (int faults = 2 + cell.pick(6); faults > 0; faults--) {
            cell.time.after((cell.chance(0.5) ? cell.upTo(300) : cell.upTo(8_000)) * MILLI, () -> inject(cell));
        }
        for (long endNs = cell.time.nowNs() + 40_000 * MILLI; cell.time.nowNs() < endNs; stage.run(cell.upTo(6_000))) {
            play.apply();
        }
        stage.run(30_000);
        play.finish();
        stage.run(5_000);
        stage.vmOn(1).powerOff(1);
        stage.must(stage.await(40_000, () -> stage.isGone(1) || stage.isProven(1)), "I7", "h1 is not proven");
        return stage.verdict();
    }

    private static void inject(SimCell cell) {
        SimHost host = cell.host(cell.pick(cell.size()));
        int storage = cell.pick(cell.storages().size());
        long lastsNs = cell.upTo(25_000) * MILLI;
        switch (cell.pick(6)) {
            case 0 -> {
                host.agent.kill(0);
                host.after(lastsNs / 10, host.agent::start);
            }
            case 1 -> {
                host.powerOff("scripted");
                cell.time.after(lastsNs, host::powerOn);
            }
            case 2 -> host.agent.pause(lastsNs / 4, 0);
            case 3 -> {
                cell.cutAll(host, 1);
                cell.time.after(lastsNs, () -> cell.cutAll(host, -1));
            }
            case 4 -> {
                cell.hangAll(host, 1);
                cell.time.after(lastsNs, () -> cell.hangAll(host, -1));
            }
            default -> {
                cell.faults.hang(host.index, storage, 1);
                cell.time.after(lastsNs, () -> cell.faults.hang(host.index, storage, -1));
            }
        }
    }
}
