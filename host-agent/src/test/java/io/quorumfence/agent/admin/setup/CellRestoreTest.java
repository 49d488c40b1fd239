package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.vm.ArchivedVms;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.StoredCopies;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.testkit.Extended;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateParsingException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CellRestoreTest {
    private static final String CELL = FakeCell.hosts(1, 2);
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final String CATALOG = "../../var/lib/quorumfence/vm-catalog/c1/";
    private static final String ANNA = "anna read sha256:" + "a".repeat(64) + " now\n";

    private static FakeCell model;

    @TempDir
    Path directory;

    private FakeCell cell;
    private Path archive;

    @BeforeAll
    static void twoHosts(@TempDir Path place) throws IOException {
        model = new FakeCell(place, CELL);
    }

    @BeforeEach
    void backUp() throws IOException {
        cell = new FakeCell(directory, model);
        archive = directory.resolve("c1.backup");
        Machine machine = new Machine(new HostId("h1"), "d", List.of(), true, false, null, false, List.of());
        Bundle.Stored vm =
                StoredCopies.erased(VM, VmProfile.plain("web", 64), machine, new Definition("<a/>", "<a/>", false));
        new CellArchive(
                        "noon on h1",
                        cell.read("h1", AppliedFile.NAME),
                        CellKeys.digest(cell.file("h1", "mac.key")),
                        cell.read("h1", "tls/ca.pem"),
                        List.of(),
                        cell.read("h1", "tokens") + ANNA,
                        List.of(new CellArchive.NamedFile("/etc/quorumfence/bmc", "root:root", "600", "it's $secret")),
                        new ArchivedVms(List.of(vm), List.of(), List.of(VM)),
                        List.of("Mind the BMC."))
                .write(archive);
    }

    private void restore(CellKeys keys, Optional<String> file, Set<String> off) throws IOException {
        cell.said.clear();
        new CellRestore(archive, file.map(text -> FakeCell.parse("cell.yaml", text)), any -> keys)
                .run(off, cell, new Steps(false, cell.said::add, question -> true));
    }

    private void restore() throws IOException {
        restore(cell.keys, Optional.empty(), Set.of());
    }

    private void eraseAll() throws IOException {
        cell.erase("h1");
        cell.erase("h2");
    }

    private void assertRefused(ThrowingCallable restore, String why) {
        assertThatThrownBy(restore).isInstanceOf(StartException.class).hasMessageContaining(why);
        assertThat(cell.file("h2", "")).isEmptyDirectory();
    }

    @Test
    @Extended
    void blankHostsGetTheCellThroughAnyInterruption() throws IOException {
        String revision = AppliedFile.parse(cell.read("h1", AppliedFile.NAME)).revision();
        eraseAll();
        int interruptions = 0;
        for (int budget = 1; ; budget += 5) {
            cell.budget = budget;
            try {
                restore();
                break;
            } catch (FakeCell.Interrupted e) {
                interruptions++;
            }
        }
        cell.budget = Integer.MAX_VALUE;

        assertThat(cell.said).contains("Mind the BMC.");
        assertThat(interruptions).isGreaterThan(2);
        assertThat(String.join("\n", cell.said))
                .contains("Restored 1 VM and started none", "1 VM of 1 ran at the backup")
                .endsWith("qf vm start web");
        for (String host : List.of("h1", "h2")) {
            assertThat(cell.runs(host, "agent") && cell.runs(host, "coordinator"))
                    .isTrue();
            assertThat(cell.read(host, "tokens")).contains(ANNA);
            assertThat(cell.read(host, "bmc")).isEqualTo("it's $secret");
            assertThat(cell.read(host, CATALOG + "vm-" + VM + ".json")).contains("<a/>");
            assertThat(AppliedFile.parse(cell.read(host, AppliedFile.NAME)).revision())
                    .isEqualTo(revision);
        }
        assertThatThrownBy(this::restore).hasMessageContaining("there is an agent.yaml on h1");
    }

    @Test
    void aRestoreThatWasInterruptedInItsLastStepIsFinished() throws IOException {
        eraseAll();
        restore();
        Path mark = Files.writeString(cell.file("h2", "restore-unfinished"), "noon on h1");

        restore();

        assertThat(mark).doesNotExist();
        assertThat(String.join("\n", cell.said))
                .contains("Restored 1 VM and started none", "1 VM of 1 ran at the backup")
                .endsWith("qf vm start web");
    }

    @Test
    void oneConfiguredHostRefusesIt() throws IOException {
        cell.erase("h2");
        assertRefused(this::restore, "there is an agent.yaml on h1");
    }

    @Test
    void aCatalogThatIsLeftOnAHostRefusesIt() throws IOException {
        eraseAll();
        Files.writeString(
                Files.createDirectories(cell.file("h1", CATALOG).normalize()).resolve("vm.json"), "");
        assertRefused(this::restore, "h1 has a VM catalog");
    }

    @Test
    void aDefinitionOnAHostStays() throws IOException {
        eraseAll();
        Files.writeString(cell.file("h2", "../../defined-vms"), VM + "\n");
        restore();
        assertThat(String.join("\n", cell.said)).contains("VM web: gets no UEFI variables or TPM state");
        assertThat(String.join("\n", cell.said)).contains("own definitions stay for VM web");
        assertThat(cell.file("h1", CATALOG + "vm-" + VM + ".json").normalize()).doesNotExist();
    }

    @Test
    void anotherCellsKeysOrFileRefuseIt() throws IOException {
        CellKeys other = new FakeCell(Files.createDirectory(directory.resolve("other")), CELL).keys;
        eraseAll();
        assertRefused(() -> restore(other, Optional.empty(), Set.of()), "with other keys than those in");
        assertRefused(() -> restore(CellKeys.NONE, Optional.empty(), Set.of()), "name their directory with --keys");
        assertRefused(() -> restore(cell.keys, Optional.of(CELL.replace("c1", "c2")), Set.of()), "is of cell c1");
    }

    @Test
    void anOldHostThatTheFileLacksMustBeConfirmedOff() throws IOException {
        eraseAll();
        Optional<String> file = Optional.of(FakeCell.hosts(2, 3));
        assertRefused(() -> restore(cell.keys, file, Set.of()), "--off h1");

        cell.record.remove("h1");
        cell.record.put("h3", AgentView.Standing.MEMBER);
        restore(cell.keys, file, Set.of("h1"));
        assertThat(cell.runs("h3", "agent")).isTrue();
    }

    @Test
    void aHostWithANewAddressGetsACertificateForIt() throws IOException, CertificateParsingException {
        eraseAll();
        restore(cell.keys, Optional.of(CELL.replace("127.0.0.1", "127.0.0.5")), Set.of("h1"));
        assertThat(KeyState.certificates(cell.read("h1", "tls/coordinator.pem"))
                        .get(0)
                        .getSubjectAlternativeNames())
                .contains(List.of(7, "127.0.0.5"));
    }

    @Test
    void heartbeatsOnTheStoragesRefuseItBeforeTokensOrVmsAreCopied() throws IOException {
        eraseAll();
        RemoteShell living = (host, script) -> {
            if (script.contains("abandoned-storages")) {
                throw new StartException("the cell still runs");
            }
            return cell.run(host, script);
        };
        assertThatThrownBy(() -> new CellRestore(archive, Optional.empty(), any -> cell.keys)
                        .run(Set.of(), living, new Steps(false, cell.said::add, question -> true)))
                .hasMessage("the cell still runs");
        assertThat(Stream.of("tokens", "agent.yaml", "restore-unfinished", CATALOG))
                .noneMatch(name -> Files.exists(cell.file("h1", name).normalize()));
    }

    @Test
    void aCutOrChangedArchiveIsNeverReadAsAnother() throws IOException {
        assertThat(Files.getPosixFilePermissions(archive)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        byte[] whole = Files.readAllBytes(archive);
        for (int at = 0; at < whole.length; at++) {
            assertUnreadable(Arrays.copyOf(whole, at), "damaged");
            // The first ten bytes are gzip's header, and the last one before its trailer may have unused bits.
            if (at >= 10 && at != whole.length - 9) {
                byte[] changed = whole.clone();
                changed[at] ^= 0x55;
                assertUnreadable(changed, "");
            }
        }
    }

    @Test
    void theFileShowsNothingButTheCellsName() throws IOException {
        byte[] content;
        try (InputStream in = new GZIPInputStream(Files.newInputStream(archive))) {
            content = in.readAllBytes();
        }
        String text = new String(content, StandardCharsets.ISO_8859_1);
        String head = "Quorumfence cell archive, format 2\nc1\n";
        assertThat(text).startsWith(head).doesNotContain("$secret", "anna", "noon on h1");
        // Nor is it merely compressed once more.
        assertThatThrownBy(() -> new GZIPInputStream(new ByteArrayInputStream(content, head.length(), content.length)))
                .isInstanceOf(ZipException.class);
    }

    @Test
    void aHostsOwnKeysDoNotOpenIt() throws IOException {
        Path stolen = Files.createDirectories(directory.resolve("stolen").resolve(CellKeyFiles.CELL));
        Files.copy(cell.file("h1", "tls/host.key"), stolen.resolve("ca.key"));
        Files.copy(cell.file("h1", "tls/ca.pem"), stolen.resolve("ca.pem"));
        Files.copy(cell.file("h1", "mac.key"), stolen.resolve("mac.key"));
        assertThatThrownBy(() -> CellArchive.read(archive, any -> new CellKeys(directory.resolve("stolen"))))
                .hasMessageContaining("with other keys");
    }

    @Test
    void theKeyDirectoryStillOpensItAfterItsAuthorityWasReplacedTwice() throws IOException {
        cell.keys.replaceAuthority(Map.of());
        cell.keys.replaceAuthority(Map.of());
        assertThat(CellArchive.read(archive, any -> cell.keys).made()).isEqualTo("noon on h1");
    }

    @Test
    void anArchiveOfFormat1OpensWhole() throws IOException {
        CellArchive old = CellArchive.read(Path.of("src/test/resources/cell-archive-1.gz"), any -> CellKeys.NONE);
        assertThat(StoredCellFile.of(old.applied()).file().hosts()).hasSize(3);
        assertThat(old.reminders()).singleElement().asString().contains("qf vm class");
        assertThat(old.tokens()).contains("anna read");
        assertThat(old.files())
                .extracting(CellArchive.NamedFile::text)
                .containsExactly("http://127.0.0.1:9/secret\n", "bearer\n");
        assertThat(old.vms().names().values()).containsOnly("vm1", "vm2", "vm3", "win11", "spare", "passing");
        assertThat(new CellRestore(
                                Path.of("src/test/resources/cell-archive-1.gz"), Optional.empty(), any -> CellKeys.NONE)
                        .whatRan())
                .satisfiesExactly(
                        line -> assertThat(line).contains("5 VMs of 6 ran", "check the list"),
                        line -> assertThat(line).isEqualTo("  qf vm start passing vm1 vm2 vm3 win11"));
        List<byte[]> keys =
                old.firmwareKeys().stream().map(Base64.getDecoder()::decode).toList();
        assertThat(String.join("", old.vms().files(Set.of(), keys).values()))
                .contains("win11_VARS.fd", "tpm2-00.permall", "\"hosts\":[\"kvm2\",\"kvm3\"]");
    }

    @Test
    void otherFilesAreNamedAsSuch() throws IOException {
        assertUnreadable(CELL.getBytes(StandardCharsets.UTF_8), "is not an archive");
        assertUnreadable(packed(CELL.repeat(9)), "is not an archive");
        assertUnreadable(packed("Quorumfence cell archive, format 12\n{}"), "from a later release");
        assertThatThrownBy(() -> CellArchive.read(directory.resolve("none"), any -> CellKeys.NONE))
                .hasMessageContaining("cannot read");
    }

    /** Members of a gzip file may follow each other, so one MiB is packed only once. */
    private static byte[] followedByMiB(String head, int mib) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(packed(head));
        byte[] blanks = packed(" ".repeat(1 << 20));
        for (int i = 0; i < mib; i++) {
            bytes.write(blanks);
        }
        return bytes.toByteArray();
    }

    @Test
    @Extended
    void aSmallFileThatUnpacksBeyondTheLimitIsRefused() throws IOException {
        assertUnreadable(followedByMiB("Quorumfence cell archive, format 1\n", 1_100), "limit of 1 GiB");
        assertUnreadable(followedByMiB("Quorumfence cell archive, format 2\ncell\n", 1_100), "damaged");
    }

    @Test
    void anArchiveWritesNeitherKeysNorFilesElsewhere() {
        assertThat(List.of("/etc/passwd", "/etc/quorumfence/../passwd", "/etc/quorumfence/tls/host.key"))
                .allSatisfy(path -> assertThatThrownBy(() -> new CellArchive.NamedFile(path, "root:root", "600", ""))
                        .hasMessageContaining("cannot hold"));
    }

    private void assertUnreadable(byte[] content, String why) throws IOException {
        Files.write(archive, content);
        assertThatThrownBy(() -> CellArchive.read(archive, any -> cell.keys))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(why);
    }

    private static byte[] packed(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }
}
