package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Rejoin;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Operators who act at bad moments: beside another fault, or beside a deadline that runs. They switch the self-fence of
 * a host or of the whole cell off and on, put agents into shadow mode, call hosts dead that live, release hosts,
 * upgrade agents, and edit configurations for as long as they like. Drawn from a sequence of its own, so that a seed
 * keeps the schedule it had before.
 */
final class OperatorDraw {
    private static final long SALT = 0x0be2_a702_ac75_0001L;
    private static final Fault.Kind[] ACTS = {
        Fault.Kind.DISARM,
        Fault.Kind.DISARM,
        Fault.Kind.CELL_DISARMED,
        Fault.Kind.CONFIG_CHANGE,
        Fault.Kind.CONFIG_CHANGE,
        Fault.Kind.CONFIG_CHANGE,
        Fault.Kind.WRONG_WORD,
        Fault.Kind.CONFIRM_DEAD,
        Fault.Kind.RELEASE,
        Fault.Kind.UPGRADE,
        Fault.Kind.UPGRADE,
        Fault.Kind.PERMIT_ENDED
    };
    private static final long[] OFFSETS_US = {-500_000, -5_000, -1, 0, 1_000, 100_000, 1_000_000};

    private final SplittableRandom random;
    private final boolean drawn;

    OperatorDraw(long seed, Story story) {
        random = new SplittableRandom(seed ^ SALT);
        drawn = story == Story.OPERATORS || (story == Story.ANY && random.nextInt(8) == 0);
    }

    /** In half of the cells a host that was fenced waits for its release. */
    List<CellConfig> configs(List<CellConfig> plain) {
        boolean waits = drawn && random.nextBoolean();
        return waits ? plain.stream().map(one -> one.rejoining(Rejoin.OPERATOR)).toList() : plain;
    }

    List<Fault> faults(List<Fault> plain, int hosts, long untilNs) {
        if (!drawn) {
            return plain;
        }
        List<Fault> faults = new ArrayList<>(plain);
        int acts = 1 + random.nextInt(4);
        for (int i = 0; i < acts; i++) {
            faults.add(act(plain, hosts, untilNs));
        }
        return faults;
    }

    private Fault act(List<Fault> plain, int hosts, long untilNs) {
        Fault.Kind kind = ACTS[random.nextInt(ACTS.length)];
        boolean beside = !plain.isEmpty() && random.nextInt(4) > 0;
        Fault near = beside ? plain.get(random.nextInt(plain.size())) : null;
        long from = near == null ? Schedule.WARM_UP_NS : near.atNs();
        long at = from + random.nextLong(near == null ? Math.max(1, untilNs - from) : 6_000 * SimCell.MILLI);
        int host = near == null || random.nextBoolean() ? random.nextInt(hosts) : near.host();
        long span = (1 + random.nextLong(random.nextInt(3) == 0 ? 20_000 : 1_500)) * SimCell.MILLI;
        int other = kind == Fault.Kind.CONFIG_CHANGE ? random.nextInt(ConfigChange.values().length) : random.nextInt(2);
        Optional<Aim> aim = random.nextBoolean() ? Optional.empty() : Optional.of(aim(random.nextInt(hosts)));
        return new Fault(kind, at, span, host, other, aim);
    }

    private Aim aim(int host) {
        Aim.Deadline[] deadlines = Aim.Deadline.values();
        long offset = OFFSETS_US[random.nextInt(OFFSETS_US.length)] * 1_000;
        return new Aim(deadlines[random.nextInt(deadlines.length)], host, offset);
    }
}
