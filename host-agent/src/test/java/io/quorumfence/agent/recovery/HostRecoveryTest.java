package io.quorumfence.agent.recovery;

import static io.quorumfence.agent.recovery.FakeHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.ForcedEnds;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.Hypervisor.End;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmEntry.State;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.wire.api.Messages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tracking, starting and storing on one host. */
class HostRecoveryTest {
    private static final HostId SELF = new HostId("h1");
    private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final RecoveryCalls.Start ORDER = new RecoveryCalls.Start(VM, 1, 7);

    private final FakeHost host = new FakeHost();
    private final Replica replica = new Replica();
    private VmTracker tracker;
    private VmStarter starter;

    @TempDir
    private Path directory;

    @BeforeEach
    void runOneVm() throws IOException {
        tracker = new VmTracker(
                SELF, new UUID(0, 1), host, new ForcedEnds(directory, List.of("cat", directory + "/system")), replica);
        starter = new VmStarter(SELF, replica, host, tracker, host, Runnable::run);
        host.active.put(VM, new Hypervisor.Active(1, true));
        tracker.scan(0);
    }

    private VmEntry entry() {
        return replica.find(VM).orElseThrow().entry();
    }

    private void end(@Nullable End how) throws IOException {
        host.active.clear();
        host.end = Optional.ofNullable(how);
        tracker.scan(0);
        tracker.scan(MINUTE_NS);
    }

    private void markFenced() throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("fenced")).resolve(VM.toString()), "0\n");
    }

    @ParameterizedTest
    @CsvSource({
        "STOPPED, false, running, STOPPED",
        "STOPPED, true, running, LOST",
        "STOPPED, false, stopping, LOST",
        "MOVED, true, stopping, STOPPED",
        "CRASHED, false, running, CRASHED",
        "CRASHED, true, running, LOST",
        ", false, running, VANISHED"
    })
    void tellsWhyAVmEnded(@Nullable End how, boolean fenced, String system, State expected) throws IOException {
        Files.writeString(directory.resolve("system"), system + "\n");
        if (fenced) {
            markFenced();
        }
        end(how);
        assertThat(entry().state()).isEqualTo(expected);
    }

    @Test
    void anOwnerCanStopAVmThatWasFencedEarlier() throws IOException {
        markFenced();
        end(End.STOPPED);
        assertThat(starter.start(ORDER).accepted()).isTrue();
        end(End.STOPPED);
        assertThat(entry().state()).isEqualTo(State.STOPPED);
    }

    @Test
    void startsTheCurrentDefinitionOnce() throws IOException {
        host.definition = new Definition("<domain><disk/></domain>", "", false);
        tracker.scan(0);
        tracker.scan(MINUTE_NS);
        end(End.CRASHED);
        host.afterRedemption = () -> starter.start(ORDER);
        starter.start(ORDER);
        starter.start(ORDER);
        assertThat(host.started).containsExactly(host.definition);
    }

    @Test
    void tiesAPersistentVmToAHostThatShutsDownWithoutAHook() throws IOException {
        replica.put(entry().cleared(), new Definition("<domain/>", "<domain/>", false));
        Files.writeString(directory.resolve("system"), "stopping");
        end(End.STOPPED);
        assertThat(entry().profile().startsAtBoot()).isTrue();
    }

    @Test
    void forgetsCrashesAfterALongRun() throws IOException {
        end(End.CRASHED);
        starter.start(ORDER);
        tracker.scan(MINUTE_NS);
        assertThat(entry().crashes()).isOne();
        tracker.scan(11 * MINUTE_NS);
        assertThat(entry().crashes()).isZero();
    }

    @Test
    void startsNothingWithoutARedeemedPermit() throws IOException {
        end(End.CRASHED);
        host.refuses = true;
        starter.start(ORDER);
        assertThat(host.started).isEmpty();
    }

    @Test
    void startsNothingThatItsOwnerStoppedMeanwhile() {
        host.afterRedemption = () -> replica.edit(entry(), current -> current.ended(State.STOPPED));
        starter.start(ORDER);
        assertThat(host.started).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "Failed to get \"write\" lock, IMAGE_LOCK",
        "Failed to get shared \"write\" lock, IMAGE_LOCK",
        "quorumfence: VM v1 does not start here, REFUSED",
        "no such CPU, START"
    })
    void reportsAFailedStartAndEndsItsPermit(String error, VmFailure.Kind kind) throws IOException {
        end(End.CRASHED);
        host.startError = error;
        starter.start(ORDER);
        starter.endUnused(Set.of(), 0);
        assertThat(entry().failures()).containsExactly(new VmFailure(SELF, kind, 1, error));
        assertThat(host.redeemed).isEmpty();
    }

    @Test
    void keepsThePermitOfAStartUnderWay() throws IOException {
        end(End.CRASHED);
        host.afterRedemption = () -> starter.endUnused(Set.of(), MINUTE_NS);
        starter.start(ORDER);
        assertThat(host.redeemed).hasSize(1);
    }

    @Test
    void endsAnEarlierProcesssPermitOnlyAfterLibvirtHasCaughtUp() {
        host.redeemed.put(ORDER.permit(), VM);
        assertThat(starter.start(ORDER).accepted()).isFalse();
        starter.endUnused(Set.of(), 0);
        assertThat(host.redeemed).hasSize(1);
        starter.endUnused(Set.of(), MINUTE_NS);
        assertThat(host.redeemed).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"h2, qemu+ssh://[::1]/system", "stranger, has no address of stranger"})
    void migratesOnlyToTheAddressOfAMember(String destination, String reason) {
        new VmMigrator(
                        SELF,
                        Map.of(new HostId("h2"), List.of(new PeerSettings.Door(new PlaneId("a"), "::1"))),
                        replica,
                        host,
                        Runnable::run)
                .migrate(
                        new RecoveryCalls.Migrate(VM, new HostId(destination), RecoveryCalls.Transport.SSH, "", false));
        assertThat(entry().lastFailure().orElseThrow().reason()).contains(reason);
    }

    @Test
    void storesDefinitionsPrivatelyAndSkipsDamagedFiles() throws IOException {
        ReplicaFiles files = new ReplicaFiles(directory, replica);
        files.save(0);
        Path file = directory.resolve("vm-" + VM + ".json");
        Files.writeString(directory.resolve("cut.json"), Files.readString(file).substring(0, 90));
        Replica next = new Replica();
        new ReplicaFiles(directory, next).load();
        assertThat(next.find(VM)).isEqualTo(replica.find(VM));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(next.find(VM) + " " + Messages.toMap(next.since(RecoveryCalls.Cursor.START)))
                .doesNotContain("planted");
        end(End.STOPPED);
        files.save(0);
        assertThat(file).content().doesNotContain("planted");
    }
}
