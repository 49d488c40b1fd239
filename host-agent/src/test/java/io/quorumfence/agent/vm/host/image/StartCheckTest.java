package io.quorumfence.agent.vm.host.image;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.vm.host.ProcessHypervisor;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The look at a VM's files before its start, on real files. */
class StartCheckTest {
    private static final FenceToken FIRST = new FenceToken(1);
    private static final FenceToken SECOND = new FenceToken(2);

    private final HostResources resources = new HostResources(Runnable::run, () -> {});

    @TempDir
    private Path directory;

    private Path disk;

    @BeforeEach
    void makeDisk() throws IOException {
        disk = Files.writeString(directory.resolve("-a $(b) 'c'.raw"), "data");
        Files.writeString(directory.resolve("!empty"), "");
    }

    private static byte[] header(String backing) {
        byte[] name = backing.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1024)
                .putInt(0x514649fb)
                .putInt(3)
                .putLong(200)
                .putInt(name.length)
                .put(200, name)
                .array();
    }

    private Path overlay(String name, String backing) throws IOException {
        return Files.write(directory.resolve(name), header(backing));
    }

    private StartCheck.Result check(Part part, List<Machine.Leftover> leftovers, Set<String> known) throws IOException {
        return new StartCheck(resources)
                .run(new ProcessHypervisor("none"), List.of(part), leftovers, known, Optional.empty());
    }

    private Optional<String> found(List<Machine.Leftover> leftovers, Set<String> known) throws IOException {
        return check(Part.of(Part.PATH + disk, Part.Use.DISK), leftovers, known).overlay();
    }

    @ParameterizedTest
    @ValueSource(strings = {"DIR/NAME", "NAME", "./NAME", "json:{\"file\":{\"filename\":\"DIR/NAME\"}}"})
    void findsAnOverlayHoweverItNamesTheDisk(String form) throws IOException {
        overlay("of-another", "other.raw");
        assertThat(found(List.of(), Set.of())).isEmpty();
        Path overlay =
                overlay("s1", form.replace("DIR", directory.toString()).replace("NAME", "" + disk.getFileName()));
        assertThat(found(List.of(), Set.of())).contains(overlay.toString());
    }

    @Test
    void findsAnOverlayOfAnyNameAndTakesNoDirectoryOrLinkForOne() throws IOException {
        Files.createSymbolicLink(directory.resolve("link"), Files.createDirectory(directory.resolve("backup")));
        assertThat(found(List.of(), Set.of())).isEmpty();

        Path overlay = overlay("-s \\1 'ä' *", disk.toString());
        assertThat(found(List.of(), Set.of())).contains(overlay.toString());
    }

    @Test
    void passesOverOverlaysThatAreOldOrAccountedFor() throws IOException {
        Path overlay = overlay("s1", disk.toString());
        assertThat(found(List.of(), Set.of(Part.PATH + overlay))).isEmpty();
        Files.setLastModifiedTime(overlay, FileTime.fromMillis(1_000));
        assertThat(found(List.of(), Set.of())).isEmpty();
    }

    @Test
    void passesOverACommittedOverlayUntilItIsUsedAgain() throws IOException {
        Path overlay = overlay("s1", disk.toString());
        List<Machine.Leftover> leftovers = StartCheck.modified(Set.of(overlay.toString()));
        assertThat(found(leftovers, Set.of())).isEmpty();
        Files.setLastModifiedTime(
                overlay, FileTime.fromMillis(Files.getLastModifiedTime(overlay).toMillis() + 1));
        assertThat(found(leftovers, Set.of())).isPresent();
    }

    @Test
    void theVmsOfOneFailoverShareASearchThatBeganAfterItsProof() throws IOException {
        StartCheck check = new StartCheck(resources);
        assertThat(found(check, Optional.empty())).isEmpty();
        Path last = overlay("!empty", disk.toString());
        assertThat(found(check, Optional.of(FIRST))).contains(last.toString());

        Files.delete(last);
        assertThat(found(check, Optional.of(FIRST))).isEmpty();

        Path ofAnotherHost = overlay("s2", disk.toString());
        assertThat(found(check, Optional.of(FIRST)))
                .as("it lists no directory again")
                .isEmpty();
        assertThat(found(check, Optional.of(SECOND))).contains(ofAnotherHost.toString());
    }

    @Test
    void anEarlyLookHidesNoOverlayThatWasMadeBeforeTheProof() throws IOException {
        StartCheck check = new StartCheck(resources);
        check.lookAhead(List.of(Part.of(Part.PATH + disk, Part.Use.DISK)));
        Path overlay = overlay("s1", disk.toString());
        assertThat(found(check, Optional.of(FIRST))).contains(overlay.toString());
    }

    @Test
    void anEarlyLookHidesNoMissingDisk() throws IOException {
        StartCheck check = new StartCheck(resources);
        Part part = Part.of(Part.PATH + disk, Part.Use.DISK);
        check.lookAhead(List.of(part));
        Files.delete(disk);
        assertThat(flawOf(check, part, Optional.of(FIRST))).contains(Part.Flaw.MISSING);
    }

    @Test
    void onlyTheFirstChecksAfterAProofTakeAnEarlyLook() throws Exception {
        StartCheck check = new StartCheck(resources);
        Part part = Part.of(Part.PATH + disk, Part.Use.DISK);
        check.lookAhead(List.of(part));
        // The name stays in the directory, and only a look at the file shows that it leads nowhere.
        Files.delete(disk);
        Files.createSymbolicLink(disk, directory.resolve("nowhere"));
        assertThat(flawOf(check, part, Optional.of(FIRST))).isEmpty();
        assertThat(flawOf(check, part, Optional.empty())).contains(Part.Flaw.MISSING);
        Thread.sleep(2_000);
        assertThat(flawOf(check, part, Optional.of(FIRST))).contains(Part.Flaw.MISSING);
    }

    @Test
    void checksAFlawedDiskAgainOnlyAfterAnEarlyLook() throws IOException {
        Path lane = Files.writeString(
                directory.resolve("lane"), "#!/bin/sh\necho >>\"$0.runs\"; echo 0 lost Input/output error\n");
        Files.setPosixFilePermissions(lane, PosixFilePermissions.fromString("rwx------"));
        Disks disks = new Disks(Map.of("qf-lane", lane));
        disks.await(List.of(disk.toString()), Runnable::run);
        Path runs = Files.writeString(directory.resolve("lane.runs"), "");
        StartCheck check = new StartCheck(new HostResources(Runnable::run, () -> {}, disks));
        Part part = Part.of(Part.PATH + disk, Part.Use.DISK);

        assertThat(flawOf(check, part, Optional.of(FIRST))).contains(Part.Flaw.UNUSABLE);
        assertThat(Files.readAllLines(runs)).hasSize(1);

        check.lookAhead(List.of(part));
        assertThat(flawOf(check, part, Optional.of(SECOND))).contains(Part.Flaw.UNUSABLE);
        assertThat(Files.readAllLines(runs)).hasSize(3);
    }

    private static Optional<Part.Flaw> flawOf(StartCheck check, Part part, Optional<FenceToken> proof)
            throws IOException {
        StartCheck.Result found = check.run(new ProcessHypervisor("none"), List.of(part), List.of(), Set.of(), proof);
        return requireNonNull(found.sights().get(part.need())).flaw();
    }

    private Optional<String> found(StartCheck check, Optional<FenceToken> proof) throws IOException {
        List<Part> parts = List.of(Part.of(Part.PATH + disk, Part.Use.DISK));
        return check.run(new ProcessHypervisor("none"), parts, List.of(), Set.of(), proof)
                .overlay();
    }

    @Test
    void findsAnOverlayAmongMoreImagesThanAPipeHolds() throws IOException {
        for (int i = 0; i < 1_000; i++) {
            overlay("foreign-" + "x".repeat(60) + i, "other.raw");
        }
        Path overlay = overlay("s1", disk.toString());
        assertThat(found(List.of(), Set.of())).contains(overlay.toString());
    }

    @Test
    void takesAFileThatItCannotReadForUnknown() throws IOException {
        assertThat(Qcow2.backingFiles(List.of(directory, directory.resolve("deleted"), disk)))
                .containsExactly(Map.entry(directory, directory));
    }

    @Test
    void readsABackingChainAndEndsALoop() throws IOException {
        overlay("mid", disk.toString());
        assertThat(StartCheck.backingChain(overlay("top", "mid").toString()))
                .containsExactly(directory + "/mid", disk.toString());
        overlay("mid", "top");
        assertThat(StartCheck.backingChain(directory + "/top")).hasSize(2);
    }

    @Test
    void readsAnyHeaderWithoutAnException() {
        Random random = new Random(1);
        int named = 0;
        for (int i = 0; i < 5_000; i++) {
            byte[] head = header("base.qcow2");
            head[random.nextBoolean() ? random.nextInt(20) : 200 + random.nextInt(10)] = (byte) random.nextInt();
            try {
                named += Qcow2.backingFile(disk, head).isPresent() ? 1 : 0;
            } catch (RuntimeException e) {
                throw new AssertionError("header " + i, e);
            }
        }
        assertThat(named).isBetween(1, 4_999);
    }

    @Test
    void comparesLocalBackingFilesByTheirContents() throws IOException {
        Part base = Part.of(Part.PATH + disk, Part.Use.BACKING);
        resources.probe(Set.of(base.need()), Set.of(), Map.of(), false, true);
        Part identified = new Part(
                base.need(),
                base.use(),
                requireNonNull(resources.identify(List.of(base)).get(base.need()))
                        .ids());
        assertThat(identified.tiesToHost()).isFalse();
        assertThat(flaw(identified)).isEmpty();
        Files.delete(disk);
        assertThat(flaw(identified)).contains(Part.Flaw.MISSING);
        Files.setLastModifiedTime(Files.writeString(disk, "atad"), FileTime.fromMillis(1_000));
        assertThat(flaw(identified)).contains(Part.Flaw.DIFFERENT);
    }

    @Test
    void aNewDiskDoesNotMakeTheHostLookAtTheOthersAgain() throws IOException {
        String old = Part.PATH + disk;
        Set<String> both = Set.of(old, Part.PATH + Files.createFile(disk.resolveSibling("added")));
        resources.probe(Set.of(old), Set.of(), Map.of(), false, true);
        Files.delete(disk);

        resources.probe(both, Set.of(), Map.of(), false, false);
        assertThat(both).allMatch(resources::has);

        resources.probe(both, Set.of(), Map.of(), false, true);
        assertThat(resources.has(old)).isFalse();
    }

    private Optional<Part.Flaw> flaw(Part part) throws IOException {
        return part.flawIn(
                requireNonNull(check(part, List.of(), Set.of()).sights().get(part.need())));
    }

    @Test
    void passesOverAScratchFileUntilItIsKnownToBeDeleted() throws IOException {
        String scratch = overlay("scratch", disk.toString()).toString();
        assertThat(found(List.of(new Machine.Leftover(scratch, Machine.Leftover.Kind.IN_BACKUP)), Set.of()))
                .isEmpty();
        assertThat(found(List.of(new Machine.Leftover(scratch, Machine.Leftover.Kind.DELETED)), Set.of()))
                .isPresent();
    }

    @Test
    void passesOverAnUnpublishedBackupFileOnlyWhileItIsEmpty() throws IOException {
        ByteBuffer image = ByteBuffer.allocate(16_384)
                .put(header(disk.toString()))
                .putInt(36, 2)
                .putLong(40, 8_192);
        Path scratch = Files.write(Path.of(disk + ".1700000000"), image.array());
        assertThat(found(List.of(), Set.of())).isEmpty();
        Files.write(scratch, image.putLong(8_200, 1 << 16).array());
        assertThat(found(List.of(), Set.of())).contains(scratch.toString());
    }

    @Test
    void passesOverARefusedCloneOnlyWhileItIsEmpty() throws IOException {
        ByteBuffer image = ByteBuffer.allocate(16_384)
                .put(header(disk.toString()))
                .putInt(36, 2)
                .putLong(40, 8_192);
        Path clone = Files.write(disk.resolveSibling("clone"), image.array());
        List<Machine.Leftover> refused =
                List.of(new Machine.Leftover(clone.toString(), Machine.Leftover.Kind.WHILE_EMPTY));
        assertThat(found(List.of(), Set.of())).contains(clone.toString());
        assertThat(found(refused, Set.of())).isEmpty();
        Files.write(clone, image.putLong(8_200, 1 << 16).array());
        assertThat(found(refused, Set.of())).contains(clone.toString());
    }
}
