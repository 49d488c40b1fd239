package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimGate;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Draws a cell with the settings of the install guide, and up to three events that overlap. */
final class InstalledDraw {
    private static final long SALT = 0x1257_A11E_D000_0001L;
    private static final long SECOND = 1_000 * SimCell.MILLI;
    private static final int[] HOSTS = {2, 2, 2, 3, 3, 3, 3, 3, 4, 4, 4, 5};

    private enum Event {
        DEATH,
        RANDOM_INCIDENT,
        STORAGE_STALL,
        AGENTS_AWAY,
        AGENTS_STALL,
        SWITCH_REBOOT,
        PLANNED_OUTAGE,
        VM_CRASH
    }

    private final long seed;
    private final SplittableRandom random;
    private final int hosts;
    private final List<CellConfig> configs;
    private final boolean changesStorages;
    private final List<Fault> faults = new ArrayList<>();

    /** @param pinnedHosts 0 leaves the number to the seed */
    InstalledDraw(long seed, int pinnedHosts) {
        this.seed = seed;
        random = new SplittableRandom(seed ^ SALT);
        hosts = pinnedHosts > 0 ? pinnedHosts : HOSTS[random.nextInt(HOSTS.length)];
        configs = GuideSettings.configs(hosts, oneIn(3), oneIn(3));
        changesStorages = oneIn(6);
    }

    Schedule draw() {
        long atNs = Schedule.WARM_UP_NS + seconds(1, 3);
        if (oneIn(3)) {
            atNs = maintenance(atNs);
        }
        if (changesStorages) {
            add(Fault.Kind.STORAGE_CHANGE, atNs + seconds(-2, 2), 0, 0, oneIn(3) ? 3 : 1);
        }
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            happen(oneIn(6) ? Event.DEATH : Event.values()[random.nextInt(Event.values().length)], atNs);
            atNs += seconds(0, oneIn(2) ? 3 : 15);
        }
        if (oneIn(12)) {
            add(Fault.Kind.LATENCY_FOR_ALL, Schedule.WARM_UP_NS, Fault.FOR_GOOD, 0, random.nextInt(1, 250));
        }
        List<Fault> absence = new AbsenceDraw(seed, hosts).faults(10);
        if (!absence.isEmpty()) {
            // Most of the other events would keep its first steps from happening.
            faults.removeIf(fault -> fault.kind() != Fault.Kind.STORAGE_CHANGE);
            faults.addAll(absence);
        }
        long untilNs = Math.max(atNs, Schedule.endNs(faults.stream())) + SECOND;
        return new Schedule(
                seed,
                configs,
                List.copyOf(
                        oneIn(4) ? OwnerDraw.faults(seed, faults, hosts, SimCell.takeoverNs(configs.get(0))) : faults),
                untilNs,
                0,
                oneIn(2) ? hosts : 1 + random.nextInt(hosts),
                false,
                false,
                SimGate.LONG_TTL_MS,
                Story.ANY,
                false,
                false,
                true,
                true);
    }

    /** Shuts hosts down, at most all but one. Returns when the next event begins. */
    private long maintenance(long fromNs) {
        long atNs = fromNs;
        for (int host : someHosts(1 + random.nextInt(hosts - 1))) {
            add(Fault.Kind.HOST_SHUT_DOWN, atNs, oneIn(4) ? seconds(5, 30) : Fault.FOR_GOOD, host, 1);
            atNs += seconds(0, 3);
        }
        return atNs + seconds(4, 10);
    }

    private void happen(Event event, long atNs) {
        switch (event) {
            case DEATH ->
                someHosts(oneIn(4) ? 2 : 1)
                        .forEach(host ->
                                add(Fault.Kind.POWER_LOSS, atNs, oneIn(3) ? seconds(1, 30) : Fault.FOR_GOOD, host, 0));
            case RANDOM_INCIDENT -> faults.addAll(new FaultPlan(random, configs.get(0), Story.ANY).incident(atNs));
            case STORAGE_STALL -> {
                long forNs = outageNs();
                someHosts(oneIn(3) ? 1 : hosts).forEach(host -> add(Fault.Kind.STORAGES_HANG, atNs, forNs, host, 0));
            }
            case AGENTS_AWAY -> agentsAway(atNs);
            case AGENTS_STALL ->
                someHosts(oneIn(2) ? 1 : 2)
                        .forEach(host -> add(
                                oneIn(2) ? Fault.Kind.AGENT_HANGS : Fault.Kind.JVM_PAUSE,
                                atNs + seconds(0, 5),
                                outageNs(),
                                host,
                                0));
            case SWITCH_REBOOT -> switchReboot(atNs);
            case PLANNED_OUTAGE -> plannedOutage(atNs);
            case VM_CRASH -> add(Fault.Kind.VM_CRASHES, atNs, 0, random.nextInt(hosts), 0);
        }
    }

    /** A change of storages cannot end without the agents, so none stays away beside one. */
    private void agentsAway(long atNs) {
        if (oneIn(2) && !changesStorages) {
            int host = random.nextInt(hosts);
            add(Fault.Kind.AGENT_STAYS_AWAY, atNs, Fault.FOR_GOOD, host, 0);
            if (oneIn(3)) {
                add(Fault.Kind.VM_CRASHES, atNs + seconds(0, 2), 0, host, 0);
            }
            return;
        }
        long forNs = outageNs();
        someHosts(1 + random.nextInt(hosts))
                .forEach(host -> add(Fault.Kind.AGENT_CRASH, atNs + seconds(0, 2), forNs, host, random.nextInt(3)));
    }

    private void switchReboot(long atNs) {
        faults.addAll(OutageDraw.outage(random, hosts, atNs, SECOND / 2, seconds(5, 20), seconds(1, 10)));
    }

    private void plannedOutage(long atNs) {
        add(Fault.Kind.HOLD, atNs, 0, 0, random.nextInt(30_000, 60_000));
        if (!oneIn(4)) {
            switchReboot(atNs + seconds(3, 6));
        }
        if (oneIn(2)) {
            add(Fault.Kind.HOLD, atNs + seconds(5, 30), 0, 0, 0);
        }
    }

    /** Longer than a lease, and sometimes close to the three minutes that a lone host has to survive. */
    private long outageNs() {
        return oneIn(40) ? seconds(150, 180) : seconds(11, 25);
    }

    private List<Integer> someHosts(int count) {
        return random.ints(0, hosts).distinct().limit(count).boxed().toList();
    }

    private void add(Fault.Kind kind, long atNs, long forNs, int host, int other) {
        faults.add(new Fault(kind, atNs, forNs, host, other));
    }

    private long seconds(int from, int to) {
        return random.nextLong(from * SECOND, to * SECOND);
    }

    private boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }
}
