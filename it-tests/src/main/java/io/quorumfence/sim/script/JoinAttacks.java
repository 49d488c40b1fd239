package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/** Schedules in which a host's join is committed by a peer (rule 3). */
final class JoinAttacks {
    private static final long LATENCY_MS = 260;

    private JoinAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("join-together", "12 hosts boot together on slow storage", () -> blackout(12, 25_000)),
                new Attack("join-request-late", "a request of an earlier boot arrives late", JoinAttacks::late),
                new Attack("join-request-early", "a host boots within the flight time", JoinAttacks::early));
    }

    static List<Attack> slow() {
        return List.of(
                new Attack("join-30-after-blackout", "30 hosts boot together", () -> blackout(30, 25_000)),
                new Attack("join-30-after-outage", "30 hosts have lost their leases", () -> outage(30, 25_000)));
    }

    private static Stage stage(int hosts) {
        Stage stage = DefaultCell.enforcing(hosts, Profile.NORMAL, SelfFenceAction.STOP_VMS);
        stage.cell.tickNs = 100 * SimCell.MILLI;
        stage.cell.hosts().forEach(host -> stage.cell.faults.latency(host.index, LATENCY_MS * SimCell.MILLI));
        return stage;
    }

    private static String blackout(int hosts, long withinMs) {
        Stage stage = stage(hosts);
        stage.cell.hosts().forEach(host -> stage.powerOff(host.index + 1));
        stage.run(5_000);
        stage.cell.hosts().forEach(SimHost::powerOn);
        return mustJoin(stage, withinMs);
    }

    private static String outage(int hosts, long withinMs) {
        Stage stage = stage(hosts);
        stage.cell.hosts().forEach(host -> stage.isolate(host.index + 1, 1));
        stage.run(20_000);
        stage.cell.hosts().forEach(host -> stage.isolate(host.index + 1, -1));
        return mustJoin(stage, withinMs);
    }

    private static String mustJoin(Stage stage, long withinMs) {
        long fromNs = stage.cell.time.nowNs();
        long version = stage.record().version();
        stage.await(10 * withinMs, () -> stage.cell.hosts().stream().allMatch(SimHost::holdsLease));
        long tookMs = (stage.cell.time.nowNs() - fromNs) / SimCell.MILLI;
        String took = "the joins took " + tookMs + " ms and " + (stage.record().version() - version) + " versions";
        stage.cell.trace.note(stage.cell.time.nowNs(), took);
        stage.must(tookMs <= withinMs, "I7", took);
        return stage.verdict();
    }

    private static Incarnation recorded(Stage stage, int host) {
        return stage.record().host(stage.h(host).id).orElseThrow().incarnation();
    }

    /** Between its two recorded boots, h1 had one in which a second agent took a higher counter and never joined. */
    private static String late() {
        InstalledCell cell = new InstalledCell(3);
        Stage stage = cell.stage;
        long replaces = recorded(stage, 1).counter();
        stage.powerOff(1);
        cell.h(1).powerOn();
        cell.run(40_000);
        Incarnation present = recorded(stage, 1);
        Incarnation abandoned = new Incarnation(present.counter() + 1, new UUID(7, 7));
        PeerMessage request = new PeerMessage.JoinRequest(
                cell.h(1).id, cell.h(2).id, abandoned, replaces, stage.record().membership());
        long version = stage.record().version();
        cell.h(2).vms.stop(DefaultCell.vmOf(2));
        for (int second = 0; second < 15; second++) {
            cell.h(2)
                    .agent
                    .offer(new PeerObservation.MessageArrived(
                            cell.h(2).config.planes().get(0), request));
            cell.run(1_000);
        }
        stage.must(present.counter() > replaces && stage.record().version() > version, "SCRIPT", "the record is idle");
        stage.must(recorded(stage, 1).equals(present), "I2", "a late request has ended the running incarnation of h1");
        return stage.verdict();
    }

    /** A peer could commit the join at once, although writes of the last boot may still land. */
    private static String early() {
        Duration flight = Duration.ofSeconds(8);
        Stage stage = Stage.enforcing(DefaultCell.configs(3, Profile.NORMAL, SelfFenceAction.STOP_VMS, false).stream()
                .map(config -> withFlight(config, flight))
                .toList());
        stage.run(flight.toMillis());
        stage.cell.bootFloorNs = 100 * SimCell.MILLI;
        stage.powerOff(1);
        stage.h(1).powerOn();
        AtomicBoolean asked = new AtomicBoolean();
        stage.h(1).agent.pauseBefore(command -> command instanceof PeerCommand.SendMessage && asked.getAndSet(true), 0);
        stage.run(flight.toMillis() - 500);
        stage.must(stage.h(1).agent.isUp(), "SCRIPT", "h1 has not booted");
        stage.must(!asked.get(), "I2", "h1 asked its peers for its join within the flight time");
        stage.must(stage.await(20_000, () -> stage.leaseLives(1)), "I7", "h1 does not join");
        return stage.verdict();
    }

    private static CellConfig withFlight(CellConfig was, Duration flight) {
        Deadlines d = was.deadlines();
        Deadlines deadlines =
                new Deadlines(d.beat(), d.suspect(), d.self(), d.act(), d.watchdog(), flight.plus(d.margin()));
        return new CellConfig(
                was.cell(),
                was.host(),
                was.members(),
                was.planes(),
                was.storages(),
                deadlines,
                was.rhoPpm(),
                flight,
                was.action(),
                was.watchdog(),
                was.stormLimit(),
                was.stormWindow());
    }
}
