package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.config.SshTarget;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimGate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All that a seed decides: the cell, its faults and how its gates behave.
 *
 * @param faultsUntilNs when the faults end
 * @param tailNs how long the run goes on at least after that, for hosts that are still to come back
 * @param shortOutages whether it has outages close to the lease, which need fine timers and working SSH
 * @param recovers whether the recovery planner restarts VMs, and no caller asks
 * @param installed whether the cell has the settings of the install guide
 * @param coordinated whether callers ask coordinators for sure, not only in some of the seeds
 */
public record Schedule(
        long seed,
        List<CellConfig> configs,
        List<Fault> faults,
        long faultsUntilNs,
        long tailNs,
        int vms,
        boolean sloppyGates,
        boolean lyingLock,
        long permitTtlMs,
        Story story,
        boolean coordinated,
        boolean shortOutages,
        boolean recovers,
        boolean installed) {
    public static final long FINE_TICK_NS = 100 * SimCell.MILLI;

    /** Every host has joined and its VM runs. */
    static final long WARM_UP_NS = 4_000 * SimCell.MILLI;

    private static final List<HostId> HOSTS = IntStream.rangeClosed(1, 64)
            .mapToObj(number -> new HostId("h" + number))
            .toList();

    /**
     * What a caller may pin; 0 or empty leaves it to the seed.
     *
     * @param incidents how many follow each other in a schedule of {@link Story#ANY}, at least 1
     * @param varied whether every seed draws its settings, so that none has those of the install guide
     * @param commands whether every seed has recovery, and operators' commands
     */
    public record Wish(
            int hosts,
            int storages,
            Optional<Profile> profile,
            Story story,
            boolean coordinated,
            int incidents,
            boolean varied,
            boolean commands) {
        public static final Wish NONE = new Wish(0, Optional.empty(), Story.ANY);

        public Wish(int hosts, Optional<Profile> profile, Story story) {
            this(hosts, profile, story, false);
        }

        public Wish(int hosts, Optional<Profile> profile, Story story, boolean coordinated) {
            this(hosts, 0, profile, story, coordinated, 1, false);
        }

        public Wish(
                int hosts,
                int storages,
                Optional<Profile> profile,
                Story story,
                boolean coordinated,
                int incidents,
                boolean varied) {
            this(hosts, storages, profile, story, coordinated, incidents, varied, false);
        }

        private boolean allowsInstalled() {
            return equals(new Wish(hosts, 0, Optional.empty(), Story.ANY, false, 1, false, commands));
        }

        /** The options that pin the same, for a replay. */
        public String pins() {
            String pins = profile.map(one -> " --profile " + word(one)).orElse("");
            pins += hosts == 0 ? "" : " --hosts " + hosts;
            pins += storages == 0 ? "" : " --storages " + storages;
            pins += incidents == 1 ? "" : " --incidents " + incidents;
            pins += story == Story.ANY ? "" : " --story " + word(story);
            pins += varied ? " --varied" : "";
            pins += commands ? " --commands" : "";
            return pins + (coordinated ? " --coordinators" : "");
        }

        private static String word(Enum<?> value) {
            return value.name().toLowerCase(Locale.ROOT);
        }
    }

    public static Schedule of(long seed, Wish wish) {
        Schedule plain = seed % 3 == 0 && wish.allowsInstalled()
                ? new InstalledDraw(seed, wish.hosts()).draw()
                : varied(seed, wish);
        return wish.commands() ? CommandDraw.addedTo(plain) : FinishDraw.withMigrations(plain);
    }

    /** How many storages its change of storages adds. */
    public int spareStorages() {
        return faults.stream()
                .filter(fault -> fault.kind() == Fault.Kind.STORAGE_CHANGE)
                .mapToInt(Fault::other)
                .sum();
    }

    private static Schedule varied(long seed, Wish wish) {
        SplittableRandom random = new SplittableRandom(seed);
        boolean any = wish.story() == Story.ANY;
        ExtraPlan extra = new ExtraPlan(seed);
        int hosts = hosts(random, wish, extra);
        int storages = storages(random, wish);
        int planes = random.nextInt(3) == 0 ? 2 : 1;
        Deadlines deadlines = wish.profile().map(Profile::deadlines).orElseGet(() -> deadlines(random, any));
        SelfFenceAction action = any || random.nextBoolean() ? action(random, any) : SelfFenceAction.STOP_VMS;
        int storm = random.nextInt(3) == 0 ? 0 : hosts;
        FailoverDraw failover = new FailoverDraw(seed, wish);
        boolean shortOutages = failover.sequence.equals(Optional.of(SequencePlan.Kind.SHORT_OUTAGES));
        boolean shells = random.nextBoolean() || shortOutages;
        List<CellConfig> plain = configs(hosts, storages, planes, deadlines, action, storm, shells);
        boolean ordinary = failover.sequence.isPresent();
        boolean simple = !any || random.nextInt(5) == 0 || ordinary;
        ReactionDraw reactions = new ReactionDraw(seed, wish.story(), simple);
        HookDraw hooks = new HookDraw(seed, wish.story(), simple);
        OperatorDraw operators = new OperatorDraw(seed, wish.story());
        MemberDraw members = new MemberDraw(seed, wish.story(), simple, hosts);
        OutageDraw outages = new OutageDraw(seed, wish.story());
        List<CellConfig> configs = failover.configs(members.configs(operators.configs(
                new PowerDraw(seed).configs(hooks.configs(outages.configs(reactions.configs(plain)))))));
        CellConfig cell = configs.get(0);
        FaultPlan plan = new FaultPlan(random, cell, wish.story());
        List<Fault> faults = new ArrayList<>(
                reactions.faults(failover.sequence(cell).orElseGet(() -> plan.draw(wish.incidents())), hosts));
        long last = faults.stream().mapToLong(Fault::atNs).max().orElse(WARM_UP_NS);
        long until = last + plan.takeoverNs() + random.nextLong(2_000) * SimCell.MILLI;
        if (!ordinary) {
            faults.addAll(any ? extra.draw(faults, cell) : List.of());
            faults = new ClassDraw(seed, wish.story(), simple).faults(hooks.faults(faults, hosts, until), hosts, until);
            faults = operators.faults(members.faults(faults, hosts, until), hosts, until);
        }
        faults = ordinary ? faults : StandInDraw.faults(seed, wish.story(), faults, hosts, plan.takeoverNs(), until);
        faults = failover.faults(outages.faults(faults, hosts, plan.takeoverNs(), until), cell);
        faults = failover.recovers ? OwnerDraw.faults(seed, faults, hosts, plan.takeoverNs()) : faults;
        until = any ? until : Math.max(until, endNs(faults.stream())); // a story is told to its end
        if (failover.recovers) {
            List<Fault> ailments = HealthDraw.faults(seed, configs, until);
            List<Fault> absence = new AbsenceDraw(seed, hosts).faults(3);
            faults = Stream.of(faults, ailments, absence).flatMap(List::stream).toList();
            until = Math.max(until, Math.max(HealthDraw.endNs(ailments), endNs(absence.stream())));
        }
        return new Schedule(
                seed,
                configs,
                List.copyOf(faults),
                until,
                simple ? Math.max(0, pausesEndNs(faults) - until) : 0,
                1 + random.nextInt(hosts),
                any && random.nextInt(3) == 0 && !ordinary && !failover.recovers,
                any && random.nextInt(8) == 0 && !ordinary,
                any ? extra.permitTtlMs() : SimGate.LONG_TTL_MS,
                wish.story(),
                wish.coordinated(),
                shortOutages,
                failover.recovers,
                false);
    }

    private static int hosts(SplittableRandom random, Wish wish, ExtraPlan extra) {
        int drawn = hosts(random);
        return wish.hosts() > 0 ? wish.hosts() : wish.story() == Story.ANY ? extra.hosts(drawn) : drawn;
    }

    public Schedule with(List<Fault> fewer) {
        return new Schedule(
                seed,
                configs,
                fewer,
                faultsUntilNs,
                tailNs,
                vms,
                sloppyGates,
                lyingLock,
                permitTtlMs,
                story,
                coordinated,
                shortOutages,
                recovers,
                installed);
    }

    /** A paused agent decides nothing, nor does a host without power; the cell has its time from when they are back. */
    private static long pausesEndNs(List<Fault> faults) {
        return endNs(faults.stream()
                .filter(fault -> fault.kind() == Fault.Kind.JVM_PAUSE
                        || fault.kind() == Fault.Kind.FREEZE
                        || fault.kind() == Fault.Kind.HOST_SHUT_DOWN
                        || fault.kind() == Fault.Kind.POWER_LOSS));
    }

    /** When the last one ends of those that do. */
    static long endNs(Stream<Fault> faults) {
        return faults.filter(fault -> fault.forNs() != Fault.FOR_GOOD)
                .mapToLong(fault -> fault.atNs() + fault.forNs())
                .max()
                .orElse(0);
    }

    /** Draws even where the number is pinned, so that the rest of the seed stays the same. */
    private static int storages(SplittableRandom random, Wish wish) {
        int usual = random.nextInt(3) == 0 ? 3 : 1;
        return wish.storages() > 0 ? wish.storages() : usual;
    }

    private static int hosts(SplittableRandom random) {
        int[] choices = {2, 2, 3, 3, 3, 3, 4, 5};
        return choices[random.nextInt(choices.length)];
    }

    private static SelfFenceAction action(SplittableRandom random, boolean weakToo) {
        int kind = random.nextInt(16);
        return kind == 0 && weakToo
                ? SelfFenceAction.LOG_ONLY
                : kind < 6 ? SelfFenceAction.REBOOT : SelfFenceAction.STOP_VMS;
    }

    /**
     * Mostly the proportions of a profile with fewer beats in a lease: the same edges for less work. A story keeps more
     * of them, for some only tell of what a lease outlives.
     */
    private static Deadlines deadlines(SplittableRandom random, boolean any) {
        int kind = random.nextInt(8);
        if (kind == 0) {
            return Profile.FAST.deadlines();
        }
        int step = random.nextInt(3);
        return any
                ? new Deadlines(ms(1_000), ms(2_000), ms(4_500), ms(800), ms(1_000 + 250 * step), ms(1_250))
                : new Deadlines(ms(800), ms(2_000), ms(4_500), ms(800), ms(1_000 + 500 * step), ms(1_500));
    }

    private static Duration ms(long ms) {
        return Duration.ofMillis(ms);
    }

    public static List<CellConfig> configs(
            int hosts,
            int storages,
            int planes,
            Deadlines deadlines,
            SelfFenceAction action,
            int stormLimit,
            boolean shells) {
        Optional<SshTarget> shell =
                shells ? Optional.of(new SshTarget(List.of("10.77.3.1"), 22, "root", "none")) : Optional.empty();
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= hosts; i++) {
            members.add(new Member(HOSTS.get(i - 1), Map.of(), shell, false));
        }
        List<StorageSpec> specs = new ArrayList<>();
        for (int i = 1; i <= storages; i++) {
            specs.add(new StorageSpec(new StorageId("s" + i), "/none", Optional.empty()));
        }
        List<PlaneId> names = List.of(new PlaneId("management"), new PlaneId("storage"));
        return members.stream()
                .map(member -> new CellConfig(
                        new CellId("sim"),
                        member.host(),
                        members,
                        names.subList(0, planes),
                        specs,
                        deadlines,
                        1_000,
                        Duration.ofSeconds(1),
                        action,
                        WatchdogKind.DEVICE,
                        stormLimit,
                        Duration.ofMinutes(10)))
                .toList();
    }
}
