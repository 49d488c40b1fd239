package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.vm.host.firmware.FirmwareHome;
import io.quorumfence.agent.vm.host.firmware.FirmwareInstall;
import io.quorumfence.agent.vm.host.firmware.FirmwareState;
import io.quorumfence.agent.vm.host.port.Definition.SealedFile;
import io.quorumfence.agent.vm.host.port.FileSeal;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** UEFI variables and TPM state on their way to another host. */
class FirmwareStateTest {
    private static final byte[] OLD_KEY = {1};
    private static final byte[] NEW_KEY = {2};
    private static final Identities LOCAL = identities("/elsewhere");

    private final FileSeal seal = new FileSeal(List.of(OLD_KEY));
    private final FirmwareState state = new FirmwareState(seal);

    @TempDir
    private Path directory;

    private Path file;

    private static Identities identities(String shared) {
        return new Identities(
                Mounts.parse("1 0 8:1 / / rw - ext4 a rw\n2 1 0:9 / " + shared + " rw - nfs4 nas:/tpm rw"));
    }

    @BeforeEach
    void makeTpm() throws IOException {
        file = Files.writeString(
                Files.createDirectory(directory.resolve("tpm2")).resolve("tpm2-00.permall"), "planted key");
    }

    private FirmwareState.Reading read(Identities identities) {
        return state.read(List.of(Part.of(Part.PATH + directory, Part.Use.SAME)), identities, true);
    }

    @Test
    void readsWhatAVmHasLeftAndSkipsWhatLibvirtHasDeleted() throws IOException {
        List<SealedFile> running = read(LOCAL).files();
        assertThat(new FirmwareState(seal).readAgain(running)).isEqualTo(running);
        Files.writeString(file, "last key");
        assertThat(seal.open(new FirmwareState(seal).readAgain(running).get(0))).hasContent("last key");
        Files.delete(file);
        assertThat(new FirmwareState(seal).readAgain(running)).isEmpty();
    }

    @Test
    void changesItsCopyOnlyWithTheState() throws IOException {
        List<SealedFile> first = read(LOCAL).files();
        assertThat(read(LOCAL).files()).hasSize(1).isEqualTo(first);
        Files.writeString(file, "another key");
        assertThat(seal.open(read(LOCAL).files().get(0))).hasContent("another key");
    }

    @Test
    void opensOnlyWithAKeyOfTheCellAndAtItsOwnPath() throws IOException {
        SealedFile sealed = read(LOCAL).files().get(0);
        assertThat(new String(Base64.getDecoder().decode(sealed.content()), StandardCharsets.ISO_8859_1))
                .doesNotContain("planted");
        assertThat(new FileSeal(List.of(NEW_KEY, OLD_KEY)).open(sealed)).hasContent("planted key");
        assertThatThrownBy(() -> new FileSeal(List.of(NEW_KEY)).open(sealed)).hasMessageContaining("no MAC key");
        assertThatThrownBy(() -> seal.open(new SealedFile("/etc/other", sealed.content())))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> seal.open(new SealedFile(sealed.path(), "AAAA")))
                .isInstanceOf(IOException.class);
    }

    @Test
    void replacesALargeFileThatDiffersOnlyAtItsEnd() throws IOException {
        byte[] content = new byte[1 << 20];
        Files.write(file, content);
        List<SealedFile> copy = read(LOCAL).files();
        new FirmwareInstall().put(copy, seal, LOCAL);
        assertThat(Path.of(file + FirmwareInstall.REPLACED)).doesNotExist();

        Files.write(file, new byte[1], StandardOpenOption.APPEND);
        new FirmwareInstall().put(copy, seal, LOCAL);

        assertThat(file).hasBinaryContent(content);
    }

    @Test
    void leavesASharedDirectoryAlone() throws IOException {
        List<SealedFile> copy = read(LOCAL).files();
        Identities shared = identities(directory.toString());
        assertThat(read(shared).files()).isEmpty();
        assertThat(read(shared).parts()).hasSize(1);
        Files.writeString(file, "newer");
        assertThatThrownBy(() -> new FirmwareInstall().put(copy, seal, shared)).hasMessageContaining("shared storage");
        assertThat(file).hasContent("newer");
    }

    @Test
    void leavesTheVariablesOfAnotherVmAlone() throws IOException {
        List<SealedFile> copy = read(LOCAL).files();
        Files.writeString(file, "another VM's");
        FirmwareHome home = new FirmwareHome(seal, Map.of(new VmId(new UUID(0, 2)), file.toString()));
        assertThatThrownBy(() -> home.put(new FirmwareInstall(), new VmId(new UUID(0, 1)), copy, LocalFirmware.NONE))
                .hasMessageContaining("holds the UEFI variables of VM");
        assertThat(file).hasContent("another VM's");
    }

    @Test
    void tiesTheVmToAStateThatItCannotRead() throws IOException {
        Files.delete(file);
        assertThat(read(LOCAL).parts()).singleElement().matches(Part::tiesToHost);
    }

    @Test
    void keepsWhatItReplacesAndPutsItBackAfterAFailedStart() throws IOException {
        List<SealedFile> copy = read(LOCAL).files();
        Files.writeString(file, "this host's own");
        new FirmwareHome(seal, Map.of())
                .put(
                        new FirmwareInstall(),
                        new VmId(new UUID(0, 1)),
                        copy,
                        new LocalFirmware(true, Set.of(), Map.of()));
        assertThat(file).hasContent("this host's own");

        FirmwareInstall install = new FirmwareInstall();
        install.put(copy, seal, LOCAL);
        assertThat(file).hasContent("planted key");
        assertThat(Path.of(file + FirmwareInstall.REPLACED)).hasContent("this host's own");
        install.undo();
        assertThat(file).hasContent("this host's own");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierLocalFileGivesWayToTheCatalogs(boolean byDate, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("vars.fd"), "old");
        SealedFile old = seal.seal(file.toString(), new ByteArrayInputStream(Files.readAllBytes(file)));
        SealedFile latest = seal.seal(file.toString(), new ByteArrayInputStream(new byte[] {'n', 'e', 'w'}));

        new FirmwareHome(seal, Map.of())
                .put(
                        new FirmwareInstall(),
                        new VmId(new UUID(0, 1)),
                        List.of(latest),
                        byDate
                                ? new LocalFirmware(true, Set.of(), Map.of(file.toString(), Long.MAX_VALUE))
                                : new LocalFirmware(true, Set.of(old.digest()), Map.of()));

        assertThat(file).hasContent("new");
        assertThat(Path.of(file + FirmwareInstall.REPLACED)).hasContent("old");
    }
}
