package io.quorumfence.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.diskwatch.core.DiskAlert;
import io.quorumfence.agent.diskwatch.core.DiskCommand;
import io.quorumfence.agent.diskwatch.core.DiskCore;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.diskwatch.core.DiskSettings;
import io.quorumfence.agent.diskwatch.core.DiskView;
import io.quorumfence.agent.diskwatch.core.MemoryView;
import io.quorumfence.agent.diskwatch.core.Replicas;
import io.quorumfence.agent.diskwatch.core.RunningVm;
import io.quorumfence.agent.fencing.core.DiskFacts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.sim.schedule.Schedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk cores of four hosts with many VMs, sizes and slow checks, which the simulator's guests do not have. */
class DiskWatchesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long VM_MIB = 1_024;

    private final List<Node> hosts =
            Schedule.configs(4, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, 4, false).stream()
                    .map(Node::new)
                    .toList();
    private final Node first = hosts.get(0);
    private final Node second = hosts.get(1);
    private final Node third = hosts.get(2);
    private final Map<Long, List<Runnable>> due = new HashMap<>();
    private final Map<VmId, Map<Long, Long>> hugeMiB = new HashMap<>();
    private long seconds;
    private long lastVm;

    @Test
    void stopsAsManyOfNinetyVmsAsFitOnTwoPeers() {
        first.loses(90, 2);
        second.availableMiB = 20 * VM_MIB;
        third.availableMiB = 20 * VM_MIB;
        run(50);
        assertThat(first.stopped).hasSize(40);

        run(70);
        assertThat(first.stopped).as("while they wait for their start").hasSize(40);

        second.vms.addAll(first.stopped.subList(0, 20));
        third.vms.addAll(first.stopped.subList(20, 40));
        run(70);
        assertThat(first.stopped).as("before they have touched their memory").hasSize(40);
    }

    @Test
    void ninetyVmsAreStoppedWhileDrbdStillHoldsTheirWrites() {
        first.loses(90, 1);
        first.result = ReadResult.FROZEN;
        second.availableMiB = 100 * VM_MIB;
        run(50);
        assertThat(first.stopped).hasSize(90);
    }

    @Test
    void aVmStaysWhileDrbdHoldsTheReadsOfItsReadOnlyDisk() {
        first.isReadOnly = true;
        first.loses(1, 1);
        first.result = ReadResult.FROZEN;
        second.availableMiB = 100 * VM_MIB;
        run(50);
        assertThat(first.stopped).isEmpty();

        first.result = ReadResult.NO_QUORUM;
        run(50);
        assertThat(first.stopped).hasSize(1);
    }

    @Test
    void twoHostsShareOnePeersMemory() {
        first.loses(4, 1);
        second.loses(4, 1);
        third.availableMiB = 5 * VM_MIB;
        run(100);
        assertThat(first.stopped.size() + second.stopped.size()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 3"})
    void freeHugePagesServeOnlyTheVmsThatUseThem(boolean useThem, int stops) {
        first.loses(5, 1);
        first.vms.forEach(vm -> hugeMiB.put(vm.vm(), useThem ? Map.of(2_048L, VM_MIB) : Map.of()));
        second.pools = new HugePages(2_048, List.of(new HugePages.Pool(2_048, 3 * VM_MIB, 3 * VM_MIB, 0)));
        second.availableMiB = 4 * VM_MIB;
        run(100);
        assertThat(first.stopped).hasSize(stops);
    }

    @Test
    void offersOnlyWhatRecoveryWouldCommit() {
        first.loses(4, 1);
        second.add(1, "own");
        second.availableMiB = 20 * VM_MIB;
        second.limitMiB = 3 * VM_MIB;
        run(100);
        assertThat(first.stopped).hasSize(2);

        second.vms.clear();
        run(50);
        assertThat(first.stopped).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void movesAVmWhoseImagesTakeMinutesToFail(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        first.checkSeconds = () -> random.nextLong(180, 211);
        first.loses(1, 3);
        second.availableMiB = VM_MIB;
        run(2 * 210 + 15);
        assertThat(first.stopped).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"cs-, 's1,s2', 1", "cs-, s1, 0", "plain-, 's1,s2', 0"})
    void movesToAHostThatCloudStackCanAttachTheVolumeTo(String prefix, String reached, int stops) {
        first.add(1, prefix);
        first.replicas = "h1,s1,s2";
        second.add(1, "own");
        second.replicas = reached;
        second.hasDevice = source -> source.name().contains("own");
        second.availableMiB = VM_MIB;
        run(10);
        first.result = ReadResult.NO_QUORUM;
        run(60);
        assertThat(first.stopped).hasSize(stops);
    }

    @Test
    void advisesARestartAfterAGuestSawDrbdFailBriefly() {
        first.loses(1, 1);
        run(10);
        first.result = ReadResult.READ;
        run(60);
        assertThat(first.core.alerts())
                .singleElement()
                .extracting(DiskAlert::text)
                .asString()
                .contains("Restart the VM if");
        run(600);
        assertThat(first.core.alerts()).isEmpty();
        assertThat(first.stopped).isEmpty();
    }

    @Test
    void aStorageThatComesBackReadOnlyCostsOneVm() {
        errorsOutlastAnOutage();

        run(1_300);

        assertThat(first.stopped).hasSize(1);
    }

    @Test
    void eachRestartedVmThatComesBackLetsTwoMoreGo() {
        errorsOutlastAnOutage();

        for (int stops : List.of(1, 3, 7, 9)) {
            assertThat(first.stopped).hasSize(stops);
            second.vms.clear();
            second.vms.addAll(first.stopped);
            run(20);
        }
    }

    private void errorsOutlastAnOutage() {
        first.loses(9, 1);
        run(10);
        first.result = ReadResult.READ;
        first.failsWrites = true;
        run(60);
    }

    private void run(int duration) {
        for (int i = 0; i < duration; i++) {
            seconds++;
            due.getOrDefault(seconds, List.of()).forEach(Runnable::run);
            hosts.forEach(Node::tick);
        }
    }

    /** A host whose agent's core agrees to everything. */
    private final class Node implements DiskFacts {
        final HostId id;
        final DiskCore core;
        final List<RunningVm> vms = new ArrayList<>();
        final List<RunningVm> stopped = new ArrayList<>();
        ReadResult result = ReadResult.READ;
        LongSupplier checkSeconds = () -> 1;
        Predicate<DiskSource> hasDevice = source -> true;
        String replicas = "";
        boolean failsWrites;
        boolean isReadOnly;
        long availableMiB;
        HugePages pools = new HugePages(2_048, List.of());
        long limitMiB = Long.MAX_VALUE;

        Node(CellConfig config) {
            id = config.host();
            core = new DiskCore(new DiskSettings(config, Optional.of(Duration.ofSeconds(30)), false));
        }

        void loses(int count, int disksEach) {
            IntStream.range(0, count).forEach(any -> add(disksEach, "r"));
            result = ReadResult.NO_QUORUM;
        }

        void add(int diskCount, String prefix) {
            String name = prefix + ++lastVm;
            List<RunningVm.Disk> disks = new ArrayList<>();
            for (int i = 0; i < diskCount; i++) {
                String volume = name + "/" + i;
                DiskSource source = new DiskSource(
                        DiskSource.Kind.DRBD,
                        "/dev/drbd/by-res/" + volume,
                        List.of("drbd " + volume),
                        !isReadOnly,
                        null);
                disks.add(new RunningVm.Disk("vd" + i, List.of(source), false));
            }
            vms.add(new RunningVm(new VmId(new UUID(1, lastVm)), 1, name, VM_MIB, RunningVm.Pause.NONE, disks));
        }

        void take(DiskInput input) {
            core.take(input, seconds * SECOND);
        }

        void tick() {
            take(new DiskInput.Listed(List.copyOf(vms), seconds * SECOND));
            if (failsWrites || result != ReadResult.READ) {
                vms.forEach(vm -> take(new DiskInput.GuestError(vm.vm(), "vd0", false)));
            }
            take(new DiskInput.Accepted(new RecoveryCalls.Destinations(
                    vms.stream()
                            .map(vm -> new RecoveryCalls.Destination(vm.vm(), List.of()))
                            .toList(),
                    List.of())));
            Predicate<VmId> runs = vm -> hosts.stream()
                    .flatMap(host -> host.vms.stream())
                    .anyMatch(one -> one.vm().equals(vm));
            core.tick(new DiskView(this, runs, limitMiB), seconds * SECOND).forEach(this::carryOut);
        }

        void carryOut(DiskCommand command) {
            if (command instanceof DiskCommand.Read read) {
                read.requests()
                        .forEach(request -> due.computeIfAbsent(
                                        seconds + checkSeconds.getAsLong(), any -> new ArrayList<>())
                                .add(() -> take(checked(request))));
            } else if (command instanceof DiskCommand.AskPeer ask) {
                Node peer = hosts.stream()
                        .filter(host -> host.id.equals(ask.peer()))
                        .findFirst()
                        .orElseThrow();
                take(new DiskInput.PeerAnswered(
                        peer.id,
                        ask.question(),
                        peer.core.answer(
                                ask.question(),
                                peer,
                                new MemoryView(peer.availableMiB, peer.pools, hugeMiB, name -> 0),
                                seconds * SECOND)));
            } else if (command instanceof DiskCommand.TellAgent tell
                    && tell.observation() instanceof LocalObservation.DiskLost lost) {
                vms.stream().filter(vm -> vm.vm().equals(lost.vm())).forEach(stopped::add);
                vms.removeAll(stopped);
            }
        }

        DiskInput checked(DiskCommand.Request request) {
            List<String> ids = Stream.concat(
                            request.source().ids().stream(), Replicas.ids(replicas, id.value()).stream())
                    .toList();
            return hasDevice.test(request.source())
                    ? new DiskInput.ReadEnded(request.id(), result, ids)
                    : new DiskInput.ReadEnded(request.id(), ReadResult.UNKNOWN, List.of());
        }

        @Override
        public Optional<String> whyNoStop(VmId vm) {
            return Optional.empty();
        }

        @Override
        public boolean isStopped(VmId vm) {
            return stopped.stream().anyMatch(one -> one.vm().equals(vm));
        }

        @Override
        public boolean mayStillWrite(VmId vm) {
            return false;
        }

        @Override
        public boolean mayResume(VmId vm) {
            return true;
        }

        @Override
        public boolean takesVms() {
            return true;
        }

        @Override
        public Optional<PeerObservation.VmsReported> report(boolean isEmptying) {
            return Optional.empty();
        }
    }
}
