package io.quorumfence.agent.diskwatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorumfence.agent.disk.DiskAnswer;
import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.disk.DrbdStatusTest;
import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.DiskSource.Kind;
import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.diskwatch.core.DiskCommand.Request;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.vm.host.LibvirtHypervisor;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.image.StartCheck;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class DiskChecksTest {
    private static final DiskSource DRBD = new DiskSource(Kind.DRBD, "/dev/drbd1000", List.of(), true, null);
    private static final Executor THREADS = work -> Threads.start("vm-disks", work);

    private final BlockingQueue<DiskInput> answers = new LinkedBlockingQueue<>();

    @TempDir
    private Path dir;

    private static Request file(long id, Object path, boolean identify) {
        return new Request(id, new DiskSource(Kind.PATH, path.toString(), List.of(), true, null), identify);
    }

    private ReadResult next() {
        return ((DiskInput.ReadEnded) Await.next(answers)).result();
    }

    private Path script(String name, String text) throws IOException {
        Path file = Files.writeString(dir.resolve(name), "#!/bin/sh\n" + text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void answersEachRequestWithItsOwnResult() throws IOException {
        Path disk = Files.write(dir.resolve("disk"), new byte[8192]);

        new DiskChecks(
                        new Disks(Map.of(
                                "qf-lane", Path.of("target/native/qf-lane").toAbsolutePath())),
                        secret -> Optional.empty(),
                        THREADS,
                        answers::add)
                .read(List.of(
                        file(1, disk, true),
                        file(2, "/proc/self/mem", false),
                        file(3, "relative", true),
                        file(4, dir + "/a\0b", true)));

        assertThat(List.of(Await.next(answers), Await.next(answers), Await.next(answers), Await.next(answers)))
                .containsExactlyInAnyOrder(
                        new DiskInput.ReadEnded(1, ReadResult.READ, List.of()),
                        new DiskInput.ReadEnded(2, ReadResult.FAILED, List.of()),
                        new DiskInput.ReadEnded(3, ReadResult.UNKNOWN, List.of()),
                        new DiskInput.ReadEnded(4, ReadResult.UNKNOWN, List.of()));
    }

    @Test
    void placementAndTheStartSeeWhatTheWatchHasFound() throws IOException {
        Path disk = Files.write(dir.resolve("disk"), new byte[8192]);
        Part part = Part.of(Part.PATH + disk, Part.Use.DISK);
        Disks disks = new Disks(Map.of("qf-lane", script("lane", "echo 0 lost Input/output error")));
        HostResources resources = new HostResources(Runnable::run, () -> {}, disks);
        resources.probe(Set.of(part.need()), Set.of(), Map.of(), false, true);
        assertThat(resources.view(part).flaw()).isEmpty();

        new DiskChecks(disks, secret -> Optional.empty(), Runnable::run, answers::add)
                .read(List.of(file(1, disk, false)));

        Part.View lost =
                Part.View.present(List.of()).flawed(Part.Flaw.UNUSABLE, "a read fails with Input/output error");
        assertThat(resources.view(part)).isEqualTo(lost);
        Hypervisor unused = new LibvirtHypervisor(
                new HostVms("test:///default"), () -> true, () -> {}, Path.of("unused"), List.of());
        assertThat(new StartCheck(resources)
                        .run(unused, List.of(part), List.of(), Set.of(), Optional.empty())
                        .sights())
                .containsValue(lost);

        script("lane", "echo 0 read");
        resources.checkImages(Set.of(part.need()));
        assertThat(resources.view(part).flaw()).isEmpty();
    }

    @Test
    void aDiskThatHangsDelaysNoOtherAndIsNotReadTwice() throws IOException {
        List<Runnable> waiting = new ArrayList<>();
        Disks disks = new Disks(Map.of("qf-lane", script("lane", "echo 0 read")));
        disks.check(Identities.read(), List.of("/hung"), waiting::add);

        var answers = disks.check(Identities.read(), List.of("/hung", "/sound"), Runnable::run);

        assertThat(answers.get("/hung")).isNotDone();
        assertThat(answers.get("/sound")).isCompletedWithValue(new DiskAnswer(ReadResult.READ, ""));
    }

    @Test
    void theOutputOfAFailedDrbdsetupDoesNotCount() throws IOException {
        String sound = DrbdStatusTest.output("suspended:no", "disk:UpToDate quorum:yes", "UpToDate");
        Disks disks =
                new Disks(Map.of("drbdsetup", script("drbdsetup", "echo '" + sound + "resource cs-1 {\n}'; exit 20")));

        assertThat(disks.await(List.of(DRBD.name()), Runnable::run).values())
                .singleElement()
                .matches(state -> !state.isUsable());
    }

    @Test
    void aMissingProgramIsNoLoss() {
        new DiskChecks(
                        new Disks(Map.of("qf-lane", dir.resolve("none"), "drbdsetup", dir.resolve("none"))),
                        secret -> Optional.empty(),
                        THREADS,
                        answers::add)
                .read(List.of(file(1, dir, false), new Request(2, DRBD, false)));

        assertThat(List.of(next(), next())).containsOnly(ReadResult.UNKNOWN);
    }

    @Test
    void theCephKeyGoesThroughStandardInput() throws IOException {
        Path worker = script("lane", "echo \"$*\" >\"$0.args\"; tr '\\0' '|' >\"$0.in\"; echo lost why");
        DiskSource.Ceph ceph = new DiskSource.Ceph(
                List.of(new DiskSource.Monitor("2001:db8::1", "6789"), new DiskSource.Monitor("mon2", "")),
                "",
                "cloud",
                "uuid",
                "");

        new DiskChecks(
                        new Disks(Map.of("qf-lane", worker)),
                        secret -> Optional.of(secret.getBytes(UTF_8)),
                        THREADS,
                        answers::add)
                .read(List.of(new Request(1, new DiskSource(Kind.RBD, "vms/v1", List.of(), true, ceph), false)));

        assertThat(next()).isEqualTo(ReadResult.FAILED);
        assertThat(dir.resolve("lane.args")).hasContent("--look-rbd");
        assertThat(dir.resolve("lane.in")).hasContent("vms/v1|||cloud|[2001:db8::1]:6789,mon2|dXVpZA==|20|");
    }

    /** The first has no plain file, as a private secret since libvirt 12.1. */
    @ParameterizedTest
    @CsvSource({"7c0a2f4e-1b6d-4e59-9d3a-5f8e2c7b1a90, true", "by-usage, true", "'', false"})
    void aRefusedLoginNamesAKeyThatLibvirtHides(String secret, boolean isHidden) throws IOException {
        Path worker = script("lane", "cat >/dev/null; echo unknown Permission denied");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(Disks.class.getPackageName());
        log.start();
        logger.addAppender(log);
        DiskSource.Ceph ceph = new DiskSource.Ceph(List.of(), "", "cloud", secret, "");

        new DiskChecks(new Disks(Map.of("qf-lane", worker)), hidden -> Optional.empty(), THREADS, answers::add)
                .read(List.of(new Request(1, new DiskSource(Kind.RBD, "vms/v1", List.of(), true, ceph), false)));

        assertThat(next()).isEqualTo(ReadResult.UNKNOWN);
        logger.detachAppender(log);
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("Permission denied"))
                .singleElement()
                .matches(line -> line.contains("does not hand out the Ceph key") == isHidden);
    }

    @Test
    void readsADeviceWithoutQuorumAsFrozen() throws IOException {
        Path drbdsetup =
                script("drbdsetup", "echo \"$*\" >>\"$0.calls\"; cat \"$0.out\"; printf 'resource cs-1 {\\n}\\n'");
        Disks disks = new Disks(Map.of("drbdsetup", drbdsetup));
        DiskChecks checks = new DiskChecks(disks, secret -> Optional.empty(), Runnable::run, answers::add);
        Path output = dir.resolve("drbdsetup.out");

        Files.writeString(
                output,
                DrbdStatusTest.output("suspended:quorum force-io-failures:no", "disk:UpToDate quorum:no", "DUnknown"));
        checks.read(List.of(new Request(1, DRBD, false)));

        assertThat(next()).isEqualTo(ReadResult.FROZEN);
        assertThat(dir.resolve("drbdsetup.calls")).hasContent("show all\nevents2 --now all\n");
    }
}
