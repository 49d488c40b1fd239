package io.quorumfence.model.recovery;

import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a coordinator posts to an agent for recovery. None of these messages carries a VM's definition. */
public final class RecoveryCalls {
    public static final AgentEndpoint<Poll, Report> POLL =
            AgentEndpoint.of("/v1/recovery/poll", Poll.class, Report.class);
    /** Only for and from version 0.6, which has no {@link #STARTS}. */
    public static final AgentEndpoint<Start, Receipt> START =
            AgentEndpoint.of("/v1/recovery/start", Start.class, Receipt.class);

    public static final AgentEndpoint<StartList, Receipt> STARTS =
            AgentEndpoint.of("/v1/recovery/starts", StartList.class, Receipt.class);
    /** Accepted unless another coordinator leads. */
    public static final AgentEndpoint<Bid, Receipt> LEAD =
            AgentEndpoint.of("/v1/recovery/lead", Bid.class, Receipt.class);

    public static final AgentEndpoint<Migrate, Receipt> MIGRATE =
            AgentEndpoint.of("/v1/recovery/migrate", Migrate.class, Receipt.class);
    public static final AgentEndpoint<Edit, Receipt> EDIT =
            AgentEndpoint.of("/v1/recovery/edit", Edit.class, Receipt.class);

    /** For a run that {@link Vitals#ailing} lists. The agent checks the guest again. May be repeated. */
    public static final AgentEndpoint<Run, Receipt> RESET =
            AgentEndpoint.of("/v1/recovery/reset", Run.class, Receipt.class);

    public static final AgentEndpoint<MemoryLimit, Receipt> MEMORY =
            AgentEndpoint.of("/v1/recovery/memory", MemoryLimit.class, Receipt.class);

    /** No more VMs will leave before the shutdown that the agent has reported. May be repeated. */
    public static final AgentEndpoint<Shutdown, Receipt> PROCEED =
            AgentEndpoint.of("/v1/recovery/proceed", Shutdown.class, Receipt.class);

    /** Also where recovery is off. */
    public static final AgentEndpoint<Destinations, Receipt> DESTINATIONS =
            AgentEndpoint.of("/v1/recovery/destinations", Destinations.class, Receipt.class);

    /** Also where recovery is off. */
    public static final AgentEndpoint<Alerts, Receipt> RAISE =
            AgentEndpoint.of("/v1/recovery/alerts", Alerts.class, Receipt.class);

    /** Begins the request id of a permit that its destination's agent redeems, uses and ends by itself. */
    public static final String REQUEST_PREFIX = "qf-recovery:";

    /** Ends such an id if the destination may grant and redeem the permit in one change of the record. */
    public static final String DIRECT_SUFFIX = ":d";

    private RecoveryCalls() {}

    /** Whether the coordinator that made this request id also orders the start of a permit that is redeemed. */
    public static boolean isDirect(String requestId) {
        return requestId.startsWith(REQUEST_PREFIX) && requestId.endsWith(DIRECT_SUFFIX);
    }

    /** Cuts two lists into messages with at most so many of each. */
    private static <A, B, M> List<M> parts(
            List<A> one, List<B> other, int size, BiFunction<List<A>, List<B>, M> message) {
        return IntStream.iterate(0, from -> from < Math.max(one.size(), other.size()), from -> from + size)
                .mapToObj(from -> message.apply(
                        one.stream().skip(from).limit(size).toList(),
                        other.stream().skip(from).limit(size).toList()))
                .toList();
    }

    /**
     * How far a reader has followed the catalog of one agent process.
     *
     * @param sequence a {@link Catalog.Page#next}, which readers of every release just send back
     */
    public record Cursor(String process, long sequence) {
        public static final Cursor START = new Cursor("", 0);
    }

    /** The changes after a cursor, and the cursor for the next call. */
    public record Feed(Cursor next, Catalog.Changes changes) {
        /**
         * Whether it comes from an agent before 0.6. Such an agent can publish a definition that its VM has left, and
         * knows no intents. So no catalog takes what it says, while fencing treats its host as any other member.
         */
        public boolean isTooOld() {
            Catalog.Sync sync = changes.sync();
            return sync == null || sync.lives() == null;
        }
    }

    /**
     * Asks for a report, and names the alerts that this agent shall raise for the cell. The agent answers once its
     * catalog has changed, or after a second.
     *
     * @param measured the {@link HostUsage#serial} that the caller has, so that the report can leave its rows out
     * @param atRest true if the caller follows nothing, so that the agent may wait twice as long
     */
    public record Poll(
            Cursor cursor,
            List<Notice> alerts,
            @Nullable Long measured,
            @Nullable Boolean atRest) {
        public Poll(Cursor cursor, List<Notice> alerts) {
            this(cursor, alerts, null, null);
        }
    }

    /** Alerts that the agent raises for the cell until 5 s after the last call that names them. */
    public record Alerts(List<Notice> alerts) {}

    /** Recovery places VMs on the host only while their configured memory adds up to no more than this. */
    public record MemoryLimit(long commitMiB) {}

    /**
     * What the planner or the cloud would do with the VMs of a host whose disks fail or hang. It counts for seconds.
     *
     * @param restarts the VMs with such a disk that would be restarted after a stop
     * @param migrations the other VMs that would migrate away before a reset of the host
     */
    public record Destinations(List<Destination> restarts, List<VmId> migrations) {
        public static final Duration PERIOD = Duration.ofSeconds(2);

        /** Keeps a request within the size that agents accept. */
        private static final int VMS_PER_CALL = 100;

        /** As many messages as it takes; none if no VM has a destination. */
        public static List<Destinations> of(List<Destination> restarts, List<VmId> migrations) {
            return parts(restarts, migrations, VMS_PER_CALL, Destinations::new);
        }
    }

    /** Hosts that could take the VM; empty if a cloud chooses among all. */
    public record Destination(VmId vm, List<HostId> hosts) {}

    /** One alert. */
    public record Notice(String code, String text) {}

    /**
     * The answer to a poll. The nullable parts may be missing if the agent is {@link Feed#isTooOld too old}.
     *
     * @param capabilities see {@link Capability}
     * @param intents those that have changed since the cursor; null before the last page
     */
    public record Report(
            Feed feed,
            Capacity capacity,
            @Nullable List<String> capabilities,
            StopCalls.@Nullable Progress stops,
            IntentBook.@Nullable Shared intents,
            @Nullable List<OverdueJob> overdue) {
        public Report with(Survey survey) {
            Capacity same = new Capacity(
                    capacity.trouble,
                    capacity.totalMiB,
                    capacity.availableMiB,
                    capacity.missing,
                    capacity.migrations,
                    survey);
            return new Report(feed, same, capabilities, stops, intents, overdue);
        }
    }

    /**
     * A recurring job of the agent that has no recent success.
     *
     * @param text completes "the host ..."
     * @param peer the other host that the job needs, if any
     * @param related the code of an alert that has the same cause if it stands for the host
     */
    public record OverdueJob(String text, @Nullable HostId peer, String related) {}

    /**
     * What a host can take.
     *
     * @param trouble why it takes no VM now; empty if it does
     * @param missing needs of the cell's VMs that it does not meet
     * @param migrations its outgoing migrations
     */
    public record Capacity(
            String trouble,
            long totalMiB,
            long availableMiB,
            List<String> missing,
            List<Migrate> migrations,
            Survey survey) {
        /** The trouble of a host whose libvirt is slow or hangs. Every release words it so. */
        public static final String NO_ANSWER = "gets no answer from libvirt";
    }

    /**
     * How a host's files and devices compare with those of the cell's VMs.
     *
     * @param findings the parts that have a flaw here
     * @param shutOff names of the VMs that are defined here and do not run; listed only while the host is drained
     * @param vitals null if the agent does not watch them
     * @param direct always true; a coordinator of 0.6 only then asks for a permit that is granted and redeemed in one
     *     change ({@link #isDirect})
     * @param shutdown null unless the host shuts down
     * @param usage null before the first measurement
     */
    public record Survey(
            List<Finding> findings,
            List<String> shutOff,
            @Nullable Vitals vitals,
            @Nullable Boolean direct,
            @Nullable List<Obstacle> obstacles,
            @Nullable Shutdown shutdown,
            @Nullable MigrationReport migration,
            @Nullable HugePages hugePages,
            @Nullable HostUsage usage) {
        /** Of a host that has nothing to report. */
        public static final Survey EMPTY = new Survey(List.of(), List.of(), null, true, null, null, null, null, null);

        /** Names the measurement of the host's VMs; null if there is none, or the agent does not name it. */
        public @Nullable Long measured() {
            return usage == null ? null : usage.serial();
        }

        /** If this is of that measurement, takes its rows about each VM from the other survey. */
        public Survey withRowsOf(@Nullable Long serial, Survey other) {
            if (serial == null || usage == null || !serial.equals(usage.serial())) {
                return this;
            }
            Survey rest = with(new HostUsage(
                    usage.cpus(), usage.cpuPercent(), other.usage == null ? List.of() : other.usage.vms(), serial));
            List<MigrationReport.Size> sizes = other.migration == null ? List.of() : other.migration.sizes();
            return migration == null
                    ? rest
                    : rest.with(
                            new MigrationReport(migration.transfers(), migration.links(), sizes, migration.refusals()));
        }

        public Survey with(MigrationReport report) {
            return new Survey(findings, shutOff, vitals, direct, obstacles, shutdown, report, hugePages, usage);
        }

        public Survey with(HostUsage measured) {
            return new Survey(findings, shutOff, vitals, direct, obstacles, shutdown, migration, hugePages, measured);
        }
    }

    /**
     * A host's shutdown.
     *
     * @param powersOff false for a reboot
     * @param waits the host holds it up, so that its VMs can migrate away
     */
    public record Shutdown(boolean powersOff, boolean waits) {}

    /**
     * What keeps a VM from starting on the host, or from leaving it.
     *
     * @param why completes "the host ..."
     */
    public record Obstacle(VmId vm, String why) {}

    /**
     * The flaw of the part with this {@link Part#key}.
     *
     * @param flaw what a coordinator goes by that does not know the real flaw
     * @param exact the name of the real flaw
     * @param why as in {@link Part.Sight}
     */
    public record Finding(
            String part,
            Part.Flaw flaw,
            @Nullable String exact,
            @Nullable String why) {
        public Finding(String part, Part.Flaw flaw) {
            this(part, flaw, "");
        }

        public Finding(String part, Part.Flaw flaw, String why) {
            this(part, flaw.compareTo(Part.Flaw.DIFFERENT) > 0 ? Part.Flaw.MISSING : flaw, flaw.name(), why);
        }

        public Part.Flaw exactFlaw() {
            return Stream.of(Part.Flaw.values())
                    .filter(known -> known.name().equals(exact))
                    .findFirst()
                    .orElse(flaw);
        }
    }

    /**
     * Redeem the permit and start the VM, if its latest run is still this one. May be repeated.
     *
     * @param edit the agent's entry must be at least this new
     * @param source null unless an operator starts a stopped VM
     */
    public record Start(VmId vm, long run, long permit, long edit, InventoryCalls.@Nullable Source source) {}

    /**
     * What one host shall start. It works through the list by itself. May be repeated.
     *
     * @param starts they join those of earlier lists that still wait, where the most important goes first
     * @param recalled permits that the host gives back, unless their starts have begun
     * @param atOnce how many starts may be under way; 0 for any number
     */
    public record StartList(List<Start> starts, List<Long> recalled, int atOnce) {
        /** Keeps a request within the size that agents accept. */
        private static final int PER_CALL = 128;

        /** As many messages as it takes. */
        public static List<StartList> of(List<Start> starts, List<Long> recalled, int atOnce) {
            return parts(starts, recalled, PER_CALL, (some, back) -> new StartList(some, back, atOnce));
        }
    }

    /** A coordinator's process asks to lead the restarts, or to go on leading them. */
    public record Bid(String process) {
        /** For so long after its last bid, no other coordinator gets the lead. */
        public static final Duration TERM = Duration.ofSeconds(3);
    }

    /**
     * Live-migrate the VM to another member. May be repeated.
     *
     * @param plane the network to use; empty for the first one
     * @param unsafe skip libvirt's check that the disks are shared and uncached
     * @param limits null for those of a drain
     */
    public record Migrate(
            VmId vm,
            HostId destination,
            Transport transport,
            String plane,
            boolean unsafe,
            @Nullable Limits limits) {

        public Limits limitsOrDefault() {
            return limits == null ? Limits.DRAIN : limits;
        }

        /**
         * How far the agent goes to complete a migration. No limit lets it throttle a guest above 80 % for a minute.
         *
         * @param maxPauseMs the longest pause of the guest that the agent allows for the switch-over
         * @param stallMs the agent aborts the migration after this time without progress. It raises the allowed pause
         *     stepwise, and reaches the longest one after half of this time. With a limit of {@link #DRAIN} or more, it
         *     also waits while qemu raises the throttle
         */
        public record Limits(long maxPauseMs, long stallMs) {
            /** For a VM that has to leave its host. */
            public static final Limits DRAIN = new Limits(2_000, 60_000);

            public Limits {
                if (maxPauseMs < 1 || stallMs < 1) {
                    throw new IllegalArgumentException("the limits maxPauseMs and stallMs must be positive");
                }
            }
        }
    }

    /** How one libvirt daemon reaches another. */
    public enum Transport {
        SSH,
        TLS,
        TCP
    }

    /**
     * An operator's changes.
     *
     * @param retries VMs whose crashes and failures are forgotten
     * @param force a VM that may start from its entry although that may be out of date
     * @param forget a VM that is down and shall stay so
     * @param origins null unless there are some
     */
    public record Edit(
            List<Catalog.Policy> policies,
            List<Catalog.Drain> drains,
            List<VmId> retries,
            @Nullable Run force,
            @Nullable Run forget,
            @Nullable List<VmOrigin> origins) {
        public Edit(
                List<Catalog.Policy> policies,
                List<Catalog.Drain> drains,
                List<VmId> retries,
                @Nullable Run force,
                @Nullable Run forget) {
            this(policies, drains, retries, force, forget, null);
        }

        public Edit(List<Catalog.Policy> policies, List<Catalog.Drain> drains, List<VmId> retries) {
            this(policies, drains, retries, null, null);
        }
    }

    /** One run of a VM. */
    public record Run(VmId vm, long run) {}

    /** Whether the agent took an order. The result appears in the catalog. */
    public record Receipt(boolean accepted, String detail) {
        public static final Receipt ACCEPTED = new Receipt(true, "");
    }
}
