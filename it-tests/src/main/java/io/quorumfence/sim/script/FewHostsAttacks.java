package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InstalledCell.attack;

import io.quorumfence.config.Profile;
import io.quorumfence.sim.script.InstalledCell.With;
import io.quorumfence.sim.world.SimCell;
import java.util.List;

/** Half of the hosts or more are shut down or proven gone (rule 26). */
final class FewHostsAttacks {

    private static final long OUTAGE_MS = 180_000;
    private static final long FAILOVER_MS = 30_000;
    private static final long LONG_LEASE_MS = Profile.NORMAL.deadlines().alone().toMillis();

    private FewHostsAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("alone-in-maintenance", "outages while the only peer is shut down", 2, cell -> {
                    cell.shutDown(2);
                    ridesOutOutages(cell, 1);
                }),
                attack("alone-after-deaths", "outages after two of three hosts have died", 3, cell -> {
                    lose(cell, 3);
                    lose(cell, 2);
                    ridesOutOutages(cell, 1);
                }),
                attack("half-dies", "outages after two of four hosts have died", 4, FewHostsAttacks::halfDies),
                attack(
                        "half-then-power",
                        "the count falls to one by a power proof",
                        4,
                        FewHostsAttacks::power,
                        With.BMC),
                attack("alone-restart", "the agent restarts during a storage stall", 2, FewHostsAttacks::restart),
                attack("alone-cut-off", "the peer returns while the lone host is cut off", 2, cell -> {
                    cell.shutDown(2);
                    isProvenByReturningPeer(cell, 2);
                }),
                attack(
                        "alone-unpublished",
                        "it is cut off as it learns that it is alone",
                        2,
                        FewHostsAttacks::unpublished),
                attack("alone-no-more", "it is cut off after its peer has returned", 2, FewHostsAttacks::peerReturns),
                attack("alone-on-hold", "a peer that returns takes over the hold", 2, FewHostsAttacks::returnsOnHold),
                attack("alone-shuts-down", "the last host records its own end", 2, cell -> {
                    cell.shutDown(2);
                    cell.shutDown(1);
                    DefaultCell.mustBeProven(cell.stage, 1, 0);
                }));
    }

    private static void lose(InstalledCell cell, int... hosts) {
        for (int host : hosts) {
            cell.stage.powerOff(host);
        }
        for (int host : hosts) {
            cell.mustMove(host, FAILOVER_MS);
        }
        cell.run(5_000);
    }

    private static void stallStorages(InstalledCell cell, int by) {
        cell.stage.cell.hosts().forEach(host -> cell.stage.cell.hangAll(host, by));
    }

    private static void ridesOutOutages(InstalledCell cell, int... survivors) {
        stallStorages(cell, 1);
        cell.mustKeepVms(OUTAGE_MS, survivors);
        stallStorages(cell, -1);
        cell.mustKeepVms(5_000, survivors);

        cell.h(1).upgrade(OUTAGE_MS * SimCell.MILLI);
        cell.mustKeepVms(OUTAGE_MS + 40_000, survivors);

        cell.hold(600_000);
        cell.isolateAll(1);
        cell.mustKeepVms(LONG_LEASE_MS + 20_000, survivors);
        cell.isolateAll(-1);
        cell.mustKeepVms(5_000, survivors);
        cell.hold(0);
    }

    /** The two survivors renew each other, so the next failover is as fast as the first. */
    private static void halfDies(InstalledCell cell) {
        lose(cell, 3, 4);
        ridesOutOutages(cell, 1, 2);
        cell.stage.isolate(2, 1);
        cell.mustMove(2, FAILOVER_MS);
    }

    /** The hosts in maintenance count again, or h1 would count alone and time could not prove it. */
    private static void power(InstalledCell cell) {
        cell.shutDown(3);
        cell.shutDown(4);
        lose(cell, 2);
        isProvenByReturningPeer(cell, 3);
    }

    private static void restart(InstalledCell cell) {
        cell.shutDown(2);
        stallStorages(cell, 1);
        cell.run(30_000);
        cell.stage.restartAgent(1, 5_000);
        cell.mustKeepVms(OUTAGE_MS - 35_000, 1);
    }

    private static void isProvenByReturningPeer(InstalledCell cell, int peer) {
        cell.stage.isolate(1, 1);
        cell.h(peer).powerOn();
        cell.mustKeepVms(OUTAGE_MS, 1);
        DefaultCell.mustBeProven(cell.stage, 1, LONG_LEASE_MS - OUTAGE_MS + FAILOVER_MS);
    }

    private static void unpublished(InstalledCell cell) {
        Stage stage = cell.stage;
        for (int storage = 0; storage < 3; storage++) {
            stage.slow(1, storage);
        }
        stage.powerOff(2);
        DefaultCell.mustBeProven(stage, 2, FAILOVER_MS);
        stage.isolate(1, 1);
        cell.h(2).powerOn();
        DefaultCell.mustBeProven(stage, 1, LONG_LEASE_MS + FAILOVER_MS);
    }

    /** h2 hears the long lease before h1 has read of its return, and must not take that for a hold. */
    private static void peerReturns(InstalledCell cell) {
        cell.shutDown(2);
        bootPeerUnnoticed(cell);
        cell.stage.isolate(1, 1);
        cell.mustMove(1, FAILOVER_MS);
    }

    private static void returnsOnHold(InstalledCell cell) {
        cell.shutDown(2);
        cell.hold(600_000);
        bootPeerUnnoticed(cell);
        cell.stage.must(DefaultCell.alerts(cell.stage, 2, "failover-suspended"), "ALERT", "h2 is not on hold");
    }

    private static void bootPeerUnnoticed(InstalledCell cell) {
        cell.stage.hangStorages(1, 1);
        cell.h(2).powerOn();
        cell.mustKeepVms(30_000, 1);
        cell.stage.hangStorages(1, -1);
        cell.mustKeepVms(5_000, 1);
    }
}
