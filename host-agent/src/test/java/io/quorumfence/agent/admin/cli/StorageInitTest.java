package io.quorumfence.agent.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.storage.AbandonedStorages;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Facility;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class StorageInitTest {
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeEach
    void configure() throws IOException {
        System.setProperty(
                "qf.native", Path.of("target/native").toAbsolutePath().toString());
        Files.writeString(directory.resolve("mac.key"), "5a".repeat(32) + "\n");
        Files.writeString(directory.resolve("agent.yaml"), """
                cell: lab1
                host: h1
                profile: fast
                run: @/run
                journal: @/journal
                watchdog: {kind: none}
                planes: [management]
                members:
                  - {host: h1, addresses: {management: 127.0.0.1}}
                  - {host: h2, addresses: {management: 127.0.0.2}}
                storages:
                  - {id: s1, path: @/s1.cell}
                  - {id: s2, path: @/s2.cell}
                security:
                  macKeyFile: @/mac.key
                  tls: {ca: @/ca.pem, certificate: @/host.pem, key: @/host.key}
                libvirt: {driver: process, accept: loopback-demo}
                """.replace("@", directory.toString()));
    }

    @Test
    void formatsAllStoragesAndSaysSo() {
        assertThat(run("--ballot-block", "8", "--capacity", "2")).isZero();
        assertThat(out.toString().lines()).hasSize(2).allMatch(line -> line.contains(": initialised for cell lab1, "));
        assertThat(directory.resolve("s2.cell")).exists();
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void makesFormat2UnlessAskedOrTheOtherStoragesHaveFormat1() {
        assertThat(run("--capacity", "2")).isZero();
        assertThat(directory.resolve("s1.cell")).hasSize(Layout.checkpointed(2).size());
        assertThat(run("--force-erase", "--format", "1")).isZero();
        out.getBuffer().setLength(0);
        assertThat(run("--force-erase", "--storage", "s1")).isZero();
        assertThat(out.toString())
                .contains("(room for 16), " + Layout.standard().size() + " bytes");
    }

    @Test
    void refusesAgainInOneLine() {
        run();
        assertThat(run()).isEqualTo(StartException.CONFIG);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .startsWith("storage-init: storage s1: ")
                .contains("is in use", "nothing was changed", "--force-erase");
        assertThat(run("--force-erase")).isZero();
    }

    @Test
    @Extended
    void aRestoreMayEraseOnlyItsOwnCellAndBlankStorages() throws Exception {
        assertThat(holdOldCell()).isFalse();
        assertThat(run("--capacity", "2")).isZero();
        Files.write(directory.resolve("s1.cell"), new byte[2 << 20]);
        assertThat(holdOldCell()).isTrue();

        Path file = directory.resolve("agent.yaml");
        Files.writeString(file, Files.readString(file).replace("cell: lab1", "cell: lab2"));
        assertThatThrownBy(this::holdOldCell).hasMessageContaining("s2.cell holds other data");
        Files.writeString(directory.resolve("mac.key"), "6b".repeat(32));
        assertThatThrownBy(this::holdOldCell).hasMessageContaining("s2.cell is damaged or was written with another");
        // The last one has zeros where our header belongs, as btrfs does.
        for (String data : List.of("x", "x".repeat(1 << 20), "\0".repeat(1 << 16) + "x".repeat(1 << 20))) {
            Files.writeString(directory.resolve("s1.cell"), data);
            assertThatThrownBy(this::holdOldCell).hasMessageContaining("s1.cell holds other data");
        }
    }

    @Test
    @Extended
    void aRestoreSeesAHostThatItDoesNotKnowAndWhoseBeatsItCannotRead() throws IOException {
        assertThat(run("--capacity", "4")).isZero();
        Layout layout = Layout.checkpointed(4);
        ScheduledExecutorService host = Executors.newSingleThreadScheduledExecutor();
        try (RandomAccessFile storage =
                new RandomAccessFile(directory.resolve("s2.cell").toFile(), "rwd")) {
            Runnable beat = () -> assertThatCode(() -> {
                        storage.seek(layout.beats(4).offset() + 3L * layout.beatPair());
                        storage.writeLong(System.nanoTime());
                    })
                    .doesNotThrowAnyException();
            Future<?> beats = host.scheduleAtFixedRate(beat, 0, 200, TimeUnit.MILLISECONDS);
            assertThatThrownBy(this::holdOldCell).hasMessageContaining("the cell still runs");
            assertThat(beats).isNotDone();
        } finally {
            host.shutdownNow();
        }
    }

    private boolean holdOldCell() throws StorageInitException, InterruptedException {
        AgentConfig config = AgentConfigFile.read(directory.resolve("agent.yaml"));
        return new AbandonedStorages(config.cell(), Secrets.macKeys(config.security()), Natives.directory())
                .holdOldCell();
    }

    @Test
    void refusesWhatCannotBe() {
        assertRefused("storage 's9' is not in agent.yaml, which has [s1, s2]", "--storage", "s9");
        assertRefused("--format is 1 or 2, not 3", "--format", "3");
        assertRefused("--beat-block and --record-room need --format 2", "--format", "1", "--beat-block", "8");
        assertRefused("record room 8192 is out of range: 16384 to 1048576 bytes", "--record-room", "8");
        assertRefused("room for 1 hosts is too little: cell lab1 has 2", "--capacity", "1");
        assertRefused("ballot block 4096 is out of range: 8192 to 1048576 bytes", "--ballot-block", "4");
        assertRefused(
                "storage s2 is configured, not chosen, and cannot be read: ", "--storage", "s1", "--capacity", "2");
    }

    @Test
    void aKeyFileThatIsNoneIsNamedAndNotQuoted() throws IOException {
        Files.writeString(directory.resolve("mac.key"), "topsecret");
        assertRefused("security.macKeyFile: " + directory.resolve("mac.key") + ": a MAC key is one line of 64 hex");
        assertThat(err.toString()).doesNotContain("topsecret");
        Files.delete(directory.resolve("mac.key"));
        assertRefused("security.macKeyFile: " + directory.resolve("mac.key") + " does not exist; ");
    }

    @Test
    void aStorageThatIsReadOnlyFullOrNotMountedIsOneLineAndNothingIsChanged() throws Exception {
        Facility.NAMESPACES.require();
        Path mount = Files.createDirectory(directory.resolve("mount"));
        String config = Files.readString(directory.resolve("agent.yaml"));
        Files.writeString(
                directory.resolve("agent.yaml"),
                config.replace(
                        "{id: s1, path: " + directory + "/s1.cell}",
                        "{id: s1, path: " + mount + "/s1.cell, mount: " + mount + "}"));
        String s1 = "storage s1: " + mount + "/s1.cell: ";
        assertRefused(s1 + "nothing is mounted on " + mount + "; mount the storage first");
        mounted("ro", mount, s1 + "cannot be created: Read-only file system; mount it for writing");
        mounted("size=64k", mount, s1 + "needs ");
        assertThat(err.toString())
                .contains(" bytes more, and its file system has 65536 left; make room on it; nothing was changed");
        assertThat(directory.resolve("s2.cell")).isEmptyFile();
    }

    private void mounted(String option, Path mount, String start) throws Exception {
        assertThat(exec("mount", "-t", "tmpfs", "-o", option, "qf-test", mount.toString()))
                .isZero();
        try {
            assertRefused(start);
        } finally {
            assertThat(exec("umount", "--lazy", mount.toString())).isZero();
        }
    }

    private static int exec(String... words) throws Exception {
        return new ProcessBuilder(words).inheritIO().start().waitFor();
    }

    private void assertRefused(String start, String... options) {
        err.getBuffer().setLength(0);
        assertThat(run(options)).isEqualTo(StartException.CONFIG);
        assertThat(err.toString().lines()).singleElement().asString().startsWith("storage-init: " + start);
    }

    private int run(String... options) {
        String[] words = new String[options.length + 2];
        words[0] = "--config";
        words[1] = directory.resolve("agent.yaml").toString();
        System.arraycopy(options, 0, words, 2, options.length);
        return new CommandLine(new StorageInit())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words);
    }
}
