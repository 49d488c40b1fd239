package io.quorumfence.agent.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.app.AgentMain;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.config.RemoteStorage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageCheckTest {
    private final StringWriter said = new StringWriter();

    @TempDir
    private Path dir;

    @BeforeEach
    void findPrograms() {
        System.setProperty(
                "qf.native", Path.of("target/native").toAbsolutePath().toString());
    }

    @AfterEach
    void forgetPrograms() {
        System.clearProperty("qf.native");
    }

    private int check(String argument) {
        PrintWriter out = new PrintWriter(said, true);
        return AgentMain.commandLine().setOut(out).setErr(out).execute("storage", "check", argument);
    }

    private Path config(String keys) throws IOException {
        return Files.writeString(dir.resolve("storages.yaml"), "cell: c\nstorages: [{id: s1, " + keys + "}]\n");
    }

    @Test
    void aDirectoryIsTriedAndLeftAsItWas() {
        assertThat(check(dir.toString())).as(said::toString).isZero();
        assertThat(said.toString()).startsWith(dir + ": fit: a request takes ").contains("patient");
        assertThat(dir).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"458, fast normal patient", "459, normal patient", "751, patient", "2000, ''"})
    void aSlowerStorageNeedsALongerLease(int ms, String profiles) {
        assertThat(String.join(" ", StorageCheck.profilesFor(Duration.ofMillis(ms))))
                .isEqualTo(profiles);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "path: DIR/q, mount: DIR | 1 | unfit: nothing is mounted",
                "path: DIR/none/q | 1 | unfit: there is no directory",
                "path: /dev/null | 1 | unfit: neither a regular file nor a block device",
                "kind: s3 | 78 | storages[0].kind",
                "kind: rados | 78 | pool",
                "kind: rados, pool: p, path: /q | 78 | unknown key 'path'",
                "kind: rados, pool: a b | 78 | without blanks",
                "kind: etcd, endpoints: [] | 78 | is empty",
                "kind: etcd, endpoints: ['ftp://localhost'] | 78 | must be like https://",
                "kind: etcd, endpoints: ['http://me:planted@localhost'] | 78 | without a user",
                "kind: etcd, endpoints: ['http://localhost'], tls: {ca: /ca} | 78 | write https",
                "kind: etcd, endpoints: [localhost], tls: {key: /k} | 78 | are needed together",
                "kind: etcd, endpoints: [localhost], tls: {ca: DIR/none} | 1 | tls section cannot be used"
            })
    void namesWhatIsWrongInOneLine(String keys, int code, String line) throws IOException {
        assertThat(check("--config=" + config(keys.replace("DIR", dir.toString()))))
                .isEqualTo(code);
        assertThat(said.toString()).contains(line).doesNotContain("planted").hasLineCount(1);
    }

    @Test
    void readsTheUsualSpellingsOfServices() throws IOException {
        Duration timeout = Duration.ofSeconds(30);
        assertThat(remote("kind: etcd, prefix: /a/, endpoints: [e1, '[::1]:99', 'HTTPS://e3/']"))
                .contains(new RemoteStorage.Etcd(
                        List.of("http://e1:2379", "http://[::1]:99", "https://e3:2379"),
                        "/a",
                        RemoteStorage.Tls.NONE,
                        true,
                        timeout));
        assertThat(remote("kind: RADOS, pool: p, user: client.ha"))
                .contains(new RemoteStorage.Rados(
                        "/etc/ceph/ceph.conf", "ha", Optional.empty(), "p", "quorumfence-s1", timeout));
    }

    private Optional<RemoteStorage> remote(String keys) throws IOException {
        return AgentConfigFile.storages(config(keys)).get(0).remote();
    }
}
