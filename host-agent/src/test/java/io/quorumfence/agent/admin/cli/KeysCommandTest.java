package io.quorumfence.agent.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.app.AgentMain;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.peer.CertificateWatch;
import io.quorumfence.model.HostId;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import net.schmizz.sshj.SSHClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class KeysCommandTest {
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int keys(String... names) {
        CommandLine line = AgentMain.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        String[] words = new String[names.length + 2];
        words[0] = "keys";
        words[1] = directory.resolve("keys").toString();
        System.arraycopy(names, 0, words, 2, names.length);
        return line.execute(words);
    }

    private Path of(String name, String file) {
        return directory.resolve("keys").resolve(name).resolve(file);
    }

    @Test
    void theAgentTakesWhatIsMadeForItsHost() throws Exception {
        assertThat(keys("kvm1", "coordinator")).as(err.toString()).isZero();

        assertThat(Secrets.check(security(), new HostId("kvm1"))).isEmpty();
        certificate(of("coordinator", "tls/coordinator.pem"))
                .verify(certificate(of("kvm1", "tls/ca.pem")).getPublicKey());
        try (SSHClient reader = new SSHClient()) {
            String half = Files.readString(of("kvm1", "fence/.ssh/authorized_keys"));
            assertThat(reader.loadKeys(of("kvm1", "ssh.key").toString()).getType())
                    .hasToString("ssh-ed25519");
            assertThat(half).startsWith("restrict,command=").contains(" ssh-ed25519 AAAA");
        }
    }

    @Test
    void aCertificateThatEndsSoonIsToldInTime() throws IOException {
        keys("--days", "29", "kvm1");

        assertThat(CertificateWatch.trouble(security(), new HostId("kvm1")))
                .contains("security.tls.ca: ", "security.tls.certificate: ", "expires at 20");
        Files.delete(of("kvm1", "tls/host.key"));
        assertThat(CertificateWatch.trouble(security(), new HostId("kvm1"))).contains("host.key does not exist");
    }

    /** The new one is trusted, and this host's certificate still hangs on the old one. */
    @Test
    void anAuthorityThatEndsSoonIsToldBesideItsSuccessor() throws IOException {
        keys("--days", "29", "kvm2");
        keys("kvm1");
        assertThat(CertificateWatch.trouble(security(), new HostId("kvm1"))).contains("security.tls.ca: ");
        Path old = Files.move(directory.resolve("keys"), directory.resolve("old"));
        keys("kvm1");
        String both = Files.readString(of("kvm1", "tls/ca.pem")) + Files.readString(old.resolve("kvm1/tls/ca.pem"));

        Files.writeString(of("kvm1", "tls/ca.pem"), both);
        assertThat(CertificateWatch.trouble(security(), new HostId("kvm1"))).isEmpty();
        Files.copy(old.resolve("kvm1/tls/host.pem"), of("kvm1", "tls/host.pem"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(CertificateWatch.trouble(security(), new HostId("kvm1")))
                .startsWith("security.tls.ca: ")
                .contains("expires at 20");
    }

    @Test
    void aReaderGetsNoOtherKeyAndNoNameThatMayAct() throws Exception {
        assertThat(keys("--read-only", "prometheus")).isEqualTo(69);
        assertThat(directory).isEmptyDirectory();
        keys("kvm1");
        assertThat(keys("--read-only", "kvm1")).isEqualTo(69);
        assertThat(keys("--read-only", "coordinator")).isZero();
        assertThat(of("coordinator", "").toFile().list()).containsOnly("ca.pem", "client.pem", "client.key");
        assertThat(certificate(of("coordinator", "client.pem"))
                        .getSubjectX500Principal()
                        .getName())
                .isEqualTo("CN=reader coordinator");
    }

    private AgentConfig.Security security() {
        return new AgentConfig.Security(
                of("kvm1", "mac.key"),
                List.of(),
                of("kvm1", "tls/ca.pem"),
                of("kvm1", "tls/host.pem"),
                of("kvm1", "tls/host.key"));
    }

    @Test
    void aHostThatIsNewGetsTheCellsOwnAndNobodyElseIsTouched() throws Exception {
        keys("kvm1");
        String before = Files.readString(of("kvm1", "tls/host.pem"));

        assertThat(keys("kvm1", "kvm2")).as(err.toString()).isZero();

        assertThat(of("kvm1", "tls/host.pem")).content().isEqualTo(before);
        assertThat(of("kvm2", "mac.key")).hasSameTextualContentAs(of("kvm1", "mac.key"));
        certificate(of("kvm2", "tls/host.pem"))
                .verify(certificate(of("kvm1", "tls/ca.pem")).getPublicKey());
        assertThat(out.toString()).contains("kvm1: left as it is");
    }

    @Test
    void secretsAreTheirOwnersAlone() throws IOException {
        keys("kvm1", "coordinator2");

        for (Path secret : List.of(
                of("kvm1", "mac.key"),
                of("kvm1", "ssh.key"),
                of("kvm1", "tls/host.key"),
                of("coordinator2", "tls/coordinator.key"),
                of("_cell", "ca.key"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
                    .isEqualTo("rw-------");
        }
        assertThat(of("coordinator2", "mac.key")).doesNotExist();
    }

    @Test
    void aDirectoryThatWasThereStaysAsOpenAsItWas() throws IOException {
        Path there = Files.createDirectory(directory.resolve("keys"));
        Files.setPosixFilePermissions(there, PosixFilePermissions.fromString("rwxr-xr-x"));

        keys("kvm1");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(there)))
                .as("it may be /tmp")
                .isEqualTo("rwxr-xr-x");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(there.resolve("_cell"))))
                .isEqualTo("rwx------");
    }

    @Test
    void aNameThatIsNoHostIsRefusedBeforeAnythingIsMade() {
        assertThat(keys("kvm1", "../x")).isEqualTo(64);
        assertThat(err.toString())
                .startsWith("qf-agent keys: host id '../x' must be")
                .hasLineCount(1);
        assertThat(directory).isEmptyDirectory();
    }

    private static X509Certificate certificate(Path file) throws Exception {
        try (InputStream in = Files.newInputStream(file)) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    /** OpenSSL's strict mode is what Python has used by default since 3.13. */
    @Test
    void aStrictClientAcceptsTheCertificates() throws Exception {
        keys("kvm1", "coordinator");
        for (String purpose : List.of("sslserver", "sslclient")) {
            Process verify = new ProcessBuilder(
                            "openssl",
                            "verify",
                            "-x509_strict",
                            "-purpose",
                            purpose,
                            "-CAfile",
                            of("kvm1", "tls/ca.pem").toString(),
                            of("kvm1", "tls/host.pem").toString(),
                            of("coordinator", "tls/coordinator.pem").toString())
                    .redirectErrorStream(true)
                    .start();
            String said = new String(verify.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(verify.waitFor()).as(said).isZero();
        }
    }
}
