package io.quorumfence.sim.world;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.diskwatch.core.DiskAlert;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.diskwatch.core.RunningVm;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.sim.world.SimDiskPaths.Path;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One host's path to the VMs' storage, and what its guests make of it. Each guest has one disk and writes often. */
public final class SimGuestDisks {
    /** What is unusual about the host or all its guests. */
    public enum Quirk {
        /** qemu pauses on every error, not only for lack of space. */
        PAUSES_ON_ERROR,
        PAUSED_BY_OWNER,
        COPYING,
        /** Opening the disk by its name fails, and qemu's own handle works. */
        NAME_FAILS,
        /** Opening the disk by its name hangs, and qemu's own handle works. */
        NAME_HANGS,
        /** The disks' names lead to files of this host's own. */
        OTHER_FILES,
        NO_MEMORY,
        /** The guest keeps failing on one block, and the first block can be read. */
        BAD_SECTOR,
        /** Each guest has a second disk, which hangs. */
        SECOND_DISK_HANGS,
        /** Each guest has a second disk, which works whatever the first does. */
        SECOND_DISK_WORKS
    }

    private static final String HOME = "/vms/shared/";
    private static final String SECOND = ".second";

    private final SimHost host;
    private final Map<VmId, DiskSource> sources = new HashMap<>();
    private final List<Runnable> held = new ArrayList<>();
    /** The runs that are paused on an error. */
    private final Map<VmId, Long> paused = new HashMap<>();

    /** The runs whose handles are broken. */
    private final Map<VmId, Long> broken = new HashMap<>();

    private Path path = Path.WELL;
    private boolean holdsProcess;
    private final Map<VmId, Long> completedNs = new HashMap<>();
    public final Set<Quirk> quirks = EnumSet.noneOf(Quirk.class);
    /** Guests that write nothing. */
    public final Set<VmId> idle = new HashSet<>();

    /** Guests whose disks lie on another storage, which this host always reaches. */
    public final Set<VmId> elsewhere = new HashSet<>();

    public int resumes;

    @Nullable
    SimDiskWatch watch;

    SimGuestDisks(SimHost host) {
        this.host = host;
    }

    public void set(Path now) {
        host.note("its path to the VMs' storage: " + now);
        path = now;
        host.cell.disks.oracle.look(); // a state may be over before the next regular look
        if (!holds(now)) {
            List.copyOf(held).forEach(request -> host.cell.time.after(0, request));
            held.clear();
            if (holdsProcess) {
                holdsProcess = false;
                host.vms.release();
            }
        }
    }

    private static boolean holds(Path path) {
        return path == Path.HANGS || path == Path.FROZEN;
    }

    /** A disk that a script has put on a quorum storage shares that storage's faults. */
    Path pathOf(VmId vm) {
        String placed = placedDisk(vm);
        return placed != null ? pathOf(placed) : elsewhere.contains(vm) ? Path.WELL : path;
    }

    private Path pathOf(String disk) {
        Optional<Integer> storage = storageOf(disk);
        if (storage.isEmpty()) {
            return elsewhere.stream().anyMatch(vm -> disk.equals(HOME + vm)) ? Path.WELL : path;
        }
        SimFaults faults = host.cell.faults;
        if (faults.isHanging(host.index, storage.get())) {
            return Path.HANGS;
        }
        return faults.isFailing(host.index, storage.get()) ? Path.FAILS : Path.WELL;
    }

    private Optional<Integer> storageOf(String disk) {
        return host.cell.storages().stream()
                .filter(storage -> disk.startsWith(SimDisks.home(storage.id) + "/"))
                .map(storage -> storage.index)
                .findFirst();
    }

    private DiskSource sourceOf(VmId vm) {
        String placed = placedDisk(vm);
        return placed == null ? sources.computeIfAbsent(vm, any -> source(HOME + vm)) : source(placed);
    }

    /** Null unless a script has put the VM's disk on a quorum storage. */
    private @Nullable String placedDisk(VmId vm) {
        for (SimHost any : host.cell.hosts()) {
            Optional<String> disk = any.disks.pathOf(vm);
            if (disk.isPresent()) {
                return disk.get();
            }
        }
        return null;
    }

    private static DiskSource source(String name) {
        return new DiskSource(DiskSource.Kind.PATH, name, List.of(name), true, null);
    }

    List<String> ids(DiskSource source) {
        return quirks.contains(Quirk.OTHER_FILES) ? List.of() : source.ids();
    }

    /** Answers when the path does, if ever. */
    void read(String disk, Consumer<ReadResult> answer) {
        if (quirks.contains(Quirk.NAME_HANGS) || (disk.endsWith(SECOND) && quirks.contains(Quirk.SECOND_DISK_HANGS))) {
            return;
        }
        Path now = disk.endsWith(SECOND) && quirks.contains(Quirk.SECOND_DISK_WORKS) ? Path.WELL : pathOf(disk);
        if (now == Path.HANGS) {
            Runnable again = () -> read(disk, answer);
            storageOf(disk)
                    .ifPresentOrElse(
                            storage -> host.cell.faults.waits(host.index, storage, again), () -> held.add(again));
        } else if (now == Path.FAILS || quirks.contains(Quirk.NAME_FAILS)) {
            answer.accept(ReadResult.FAILED);
        } else {
            answer.accept(now == Path.FROZEN ? ReadResult.FROZEN : ReadResult.READ);
        }
    }

    void failRequests() {
        if (path == Path.FROZEN) {
            set(Path.FAILS);
        }
    }

    /** Whether the kernel would keep a killed process until its writes end; it is let go when the path answers. */
    boolean holdsKilled() {
        holdsProcess |= holds(path);
        return holds(path);
    }

    void runGuests() {
        paused.entrySet().removeIf(entry -> host.vms.domainId(entry.getKey()) != entry.getValue());
        for (VmId vm : host.vms.all()) {
            Path now = hasBrokenHandle(vm) || quirks.contains(Quirk.BAD_SECTOR) ? Path.FAILS : pathOf(vm);
            if (host.responds() && pauseOf(vm) == RunningVm.Pause.NONE && (now == Path.FAILS || now == Path.FULL)) {
                if (now == Path.FULL || quirks.contains(Quirk.PAUSES_ON_ERROR)) {
                    paused.put(vm, host.vms.domainId(vm));
                }
                Optional.ofNullable(watch)
                        .ifPresent(known -> known.take(new DiskInput.GuestError(vm, "vda", now == Path.FULL)));
            }
        }
    }

    /** What the guests' counters show. */
    DiskInput.Writes writes() {
        List<DiskInput.Counter> counters = new ArrayList<>();
        for (VmId vm : host.vms.all()) {
            boolean writes = !idle.contains(vm);
            if (writes && pathOf(vm) == Path.WELL) {
                completedNs.put(vm, host.nowNs());
            }
            counters.add(
                    new DiskInput.Counter(vm, "vda", writes && holds(pathOf(vm)), completedNs.getOrDefault(vm, 0L)));
        }
        return new DiskInput.Writes(counters);
    }

    void accepted(RecoveryCalls.Destinations word) {
        Optional.ofNullable(watch).ifPresent(known -> known.take(new DiskInput.Accepted(word)));
    }

    public RunningVm.Pause pauseOf(VmId vm) {
        if (quirks.contains(Quirk.PAUSED_BY_OWNER) || host.vms.isArriving(vm) || host.vms.isHandedOver(vm)) {
            return RunningVm.Pause.OTHER;
        }
        return paused.containsKey(vm) ? RunningVm.Pause.IO_ERROR : RunningVm.Pause.NONE;
    }

    void resume(VmId vm) {
        resumes++;
        paused.remove(vm);
    }

    List<RunningVm> listed() {
        return host.vms.all().stream()
                .map(vm -> new RunningVm(vm, host.vms.domainId(vm), vm.toString(), 1, pauseOf(vm), disks(vm)))
                .toList();
    }

    private List<RunningVm.Disk> disks(VmId vm) {
        RunningVm.Disk first = new RunningVm.Disk("vda", List.of(sourceOf(vm)), quirks.contains(Quirk.COPYING));
        return quirks.contains(Quirk.SECOND_DISK_HANGS) || quirks.contains(Quirk.SECOND_DISK_WORKS)
                ? List.of(first, new RunningVm.Disk("vdb", List.of(source(HOME + vm + SECOND)), false))
                : List.of(first);
    }

    /** Adds the disk watch's alerts to those of the agent's core. */
    List<StatusMessage.Alert> withAlerts(List<StatusMessage.Alert> ofCore) {
        return Stream.concat(ofCore.stream(), alerts().stream().map(alert -> alert.shown(host.id)))
                .toList();
    }

    /** Every request of the present qemu processes fails from now on, as after lost NFS locks. */
    public void breakHandles() {
        host.vms.all().forEach(vm -> broken.put(vm, host.vms.domainId(vm)));
    }

    boolean hasBrokenHandle(VmId vm) {
        return Objects.equals(broken.get(vm), host.vms.domainId(vm));
    }

    /** Those that the running agent has raised. */
    public List<DiskAlert> alerts() {
        return watch == null ? List.of() : watch.alerts();
    }
}
