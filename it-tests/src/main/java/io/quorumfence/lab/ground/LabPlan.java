package io.quorumfence.lab.ground;

import io.quorumfence.config.DeadlineRules;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.Profile;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a lab is made of. Hosts are h1 to hN. {@code settings} are laid over every host's agent.yaml, {@code
 * hostSettings} over one host's, key by key.
 *
 * @param watchdogAction what the stand-in for the watchdog does to the box when it fires: {@code cycle} or {@code off}
 * @param bootDelay how long a box stays off in a watchdog reset
 * @param agents whether the product runs at all; without it there are only boxes, storages and VMs
 * @param newcomers how many of the hosts, the last ones, are not in the cell yet
 * @param recovery the section of that name in coordinator.yaml; empty for none
 * @param uuids of the VMs that bring their own, by name
 * @param commit of the release that hosts and coordinators begin on, and that formats the storages; null for this build
 */
public record LabPlan(
        String id,
        int hostCount,
        List<Storage> storages,
        Profile profile,
        Map<String, Object> settings,
        Map<String, Map<String, Object>> hostSettings,
        int coordinators,
        List<String> vms,
        String watchdogAction,
        Duration bootDelay,
        boolean agents,
        int newcomers,
        Map<String, Object> recovery,
        Set<Option> options,
        Map<String, String> uuids,
        @Nullable String commit) {
    public static final Map<String, Object> RESTART = Map.of("mode", "restart");

    /** The commits that the lab can run: the release 0.6.0, and 0.5.0 as an agent that is too old. */
    public static final List<String> RELEASES = List.of("77855833", "3d5ff5e7");

    /** Departures from the ordinary lab. */
    public enum Option {
        /** VM disks are RBD images, which qemu opens with librbd. */
        RBD_DISKS,
        /** VM disks are on an NFS server, with qemu's image lock. libvirt and VMs run in a machine inside each host. */
        NFS_DISKS,
        /** The storages have format 1, as in a cell that has never migrated them. */
        FORMAT_1,
        /** With {@link #RBD_DISKS}: images have the exclusive lock, and qemu logs in with a secret of libvirt. */
        RBD_LOCKS,
        /** Ceph's monitors and OSDs run on the first three hosts. */
        CEPH_ON_HOSTS,
        /** Guests rewrite their memory, which must survive a migration. Has no effect on RBD or NFS disks. */
        BUSY_GUESTS,
        /** With {@link #RBD_DISKS}: VMs have ZStack's Ceph user and its second monitor. */
        ZSTACK,
        /** The coordinators require tokens and share their history, as after {@code qf cell init}. */
        TOKENS
    }

    /** Every VM has the UUID that the lab gives it. */
    public LabPlan(
            String id,
            int hostCount,
            List<Storage> storages,
            Profile profile,
            Map<String, Object> settings,
            Map<String, Map<String, Object>> hostSettings,
            int coordinators,
            List<String> vms,
            String watchdogAction,
            Duration bootDelay,
            boolean agents,
            int newcomers,
            Map<String, Object> recovery,
            Set<Option> options) {
        this(
                id,
                hostCount,
                storages,
                profile,
                settings,
                hostSettings,
                coordinators,
                vms,
                watchdogAction,
                bootDelay,
                agents,
                newcomers,
                recovery,
                options,
                Map.of(),
                null);
    }

    /** Without automatic recovery. */
    public LabPlan(
            String id,
            int hostCount,
            List<Storage> storages,
            Profile profile,
            Map<String, Object> settings,
            Map<String, Map<String, Object>> hostSettings,
            int coordinators,
            List<String> vms,
            String watchdogAction,
            Duration bootDelay,
            boolean agents,
            int newcomers) {
        this(
                id,
                hostCount,
                storages,
                profile,
                settings,
                hostSettings,
                coordinators,
                vms,
                watchdogAction,
                bootDelay,
                agents,
                newcomers,
                Map.of(),
                Set.of());
    }

    /** Every host is in the cell from the start. */
    public LabPlan(
            String id,
            int hostCount,
            List<Storage> storages,
            Profile profile,
            Map<String, Object> settings,
            Map<String, Map<String, Object>> hostSettings,
            int coordinators,
            List<String> vms,
            String watchdogAction,
            Duration bootDelay,
            boolean agents) {
        this(
                id,
                hostCount,
                storages,
                profile,
                settings,
                hostSettings,
                coordinators,
                vms,
                watchdogAction,
                bootDelay,
                agents,
                0);
    }

    /** A quorum storage: a directory on a shared mount, or a raw block device. */
    public record Storage(String id, Kind kind) {
        /** How the hosts reach it. */
        public enum Kind {
            DIRECTORY,
            BLOCK,
            RADOS,
            ETCD
        }
    }

    public LabPlan {
        storages = List.copyOf(storages);
        settings = Map.copyOf(settings);
        hostSettings = Map.copyOf(hostSettings);
        vms = List.copyOf(vms);
        uuids = Map.copyOf(uuids);
        if (hostCount < 1 || hostCount > 9) {
            throw new LabException("hosts: " + hostCount + " is not between 1 and 9");
        }
        if (newcomers < 0 || newcomers >= hostCount) {
            throw new LabException(
                    "newcomers: " + newcomers + " of " + hostCount + " hosts; one at least must be there");
        }
        if (storages.isEmpty() || storages.size() > 5) {
            throw new LabException("storages: " + storages.size() + " is not between 1 and 5");
        }
    }

    /** A cell of the given size with nothing special. */
    public static LabPlan ordinary(String id, int hosts, int storageCount, Profile profile) {
        return new LabPlan(
                id,
                hosts,
                directories(storageCount),
                profile,
                Map.of(),
                Map.of(),
                1,
                List.of("v1"),
                "cycle",
                Duration.ofSeconds(1),
                true);
    }

    public static List<Storage> directories(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(k -> new Storage("s" + k, Storage.Kind.DIRECTORY))
                .toList();
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    /** Where a host finds its libvirt daemon. */
    String libvirtUri() {
        return has(Option.NFS_DISKS) ? "qemu+tcp://127.0.0.1/system" : "qemu:///system";
    }

    public LabPlan recovering(Map<String, Object> section) {
        return with(section, options);
    }

    public LabPlan with(Map<String, Object> section, Set<Option> chosen) {
        return with(section, chosen, uuids, release());
    }

    public LabPlan with(
            Map<String, Object> section, Set<Option> chosen, Map<String, String> ownUuids, Optional<String> release) {
        return new LabPlan(
                id,
                hostCount,
                storages,
                profile,
                settings,
                hostSettings,
                coordinators,
                vms,
                watchdogAction,
                bootDelay,
                agents,
                newcomers,
                Map.copyOf(section),
                Set.copyOf(chosen),
                ownUuids,
                release.orElse(null));
    }

    public LabPlan beginningOn(String release) {
        return with(recovery, options, uuids, Optional.of(release));
    }

    public Optional<String> release() {
        return Optional.ofNullable(commit);
    }

    /** The cell's entry in coordinator.yaml. The lab's libvirt daemons use plain TCP, and its disks FUSE. */
    public Map<String, Object> cellEntry(String cell, List<Map<String, Object>> addresses) {
        Map<String, Object> entry = Map.of("cell", cell, "agents", addresses);
        return recovery.isEmpty()
                ? entry
                : AgentFiles.merge(
                        entry,
                        Map.of(
                                "recovery",
                                AgentFiles.merge(
                                        Map.of("migrationTransport", "tcp", "migrationUnsafe", true), recovery)));
    }

    public List<String> hosts() {
        return IntStream.rangeClosed(1, hostCount).mapToObj(i -> "h" + i).toList();
    }

    /** Those that make up the cell at first. */
    public List<String> founders() {
        return hosts().subList(0, hostCount - newcomers);
    }

    /** The number in a host's name; its addresses and its place on a VM's disk follow from it. */
    public static int indexOf(String host) {
        return Integer.parseInt(host.substring(1));
    }

    /** Unless a VM brings its own UUID, the last group is its number in the plan. */
    public String uuidOf(String vm) {
        int number = vms.indexOf(vm) + 1;
        if (number == 0) {
            throw new LabException("no VM '" + vm + "' in this lab; it has " + vms);
        }
        return uuids.getOrDefault(vm, String.format(Locale.ROOT, "5f000000-0000-4000-8000-%012d", number));
    }

    /** The name of the VM that has this UUID. */
    public Optional<String> vmOf(String uuid) {
        return vms.stream().filter(vm -> uuidOf(vm).equals(uuid)).findFirst();
    }

    /** The watchdog timeout in force on a host: its own setting, else the cell's, else the profile's. */
    public long watchdogMs(String host) {
        return millis(host, "watchdog", profile.deadlines().watchdog());
    }

    /** The deadlines in force on a host, in milliseconds by their names in agent.yaml. */
    public long deadlineMs(String host, String name) {
        Deadlines of = profile.deadlines();
        return switch (name) {
            case "suspect" -> millis(host, name, of.suspect());
            case "self" -> millis(host, name, of.self());
            case "act" -> millis(host, name, isGraceful(host) ? DeadlineRules.GUESTS_SHUTDOWN : of.act());
            case "watchdog" -> millis(host, name, of.watchdog());
            case "margin" -> millis(host, name, of.margin());
            default -> throw new IllegalArgumentException(name);
        };
    }

    private boolean isGraceful(String host) {
        return Stream.of(hostSettings.getOrDefault(host, Map.of()), settings)
                .<Object>flatMap(one ->
                        Stream.ofNullable(one.get("selfFence") instanceof Map<?, ?> fence ? fence.get("action") : null))
                .findFirst()
                .filter("graceful-reboot"::equals)
                .isPresent();
    }

    private long millis(String host, String deadline, Duration otherwise) {
        Object own = inside(hostSettings.getOrDefault(host, Map.of()), deadline);
        Object cell = inside(settings, deadline);
        Object value = own != null ? own : cell;
        return value == null
                ? otherwise.toMillis()
                : Durations.parse(value.toString()).toMillis();
    }

    private static @Nullable Object inside(Map<String, Object> settings, String deadline) {
        return settings.get("deadlines") instanceof Map<?, ?> deadlines ? deadlines.get(deadline) : null;
    }
}
