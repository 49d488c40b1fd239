package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.SecuredCoordinator;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf} against a coordinator with TLS and authentication. */
class CredentialsTest {
    private static final String VM = "11111111-2222-3333-4444-555555555555";

    @TempDir
    static Path directory;

    private static Rig rig;
    private static SecuredCoordinator api;
    private final QfRun qf = new QfRun();

    @BeforeAll
    static void start() {
        rig = new Rig(directory);
        api = new SecuredCoordinator(rig, directory, AccessConfig.DEFAULT_REQUESTS_PER_SECOND);
    }

    @AfterAll
    static void stop() {
        api.close();
        rig.close();
    }

    private static Map<String, String> with(String token) {
        return Map.of(
                "QF_COORDINATOR",
                api.url(),
                "QF_CA",
                rig.authority.files("cloud").ca().toString(),
                "QF_TOKEN",
                token);
    }

    private int token(String words) {
        return qf.run(Map.of(), ("token " + words + " --file " + api.tokenFile).split(" ", -1));
    }

    @Test
    void aTokenWorksFromCreationToRevocationWithoutARestart() throws IOException {
        assertThat(token("create monitoring --role read")).isZero();
        String secret = qf.out.strip();
        assertThat(Files.readString(api.tokenFile).contains(secret)).isFalse();
        Waits.until("it is accepted", () -> qf.run(with(secret), "hosts") == 0);
        assertThat(token("create monitoring --role operate")).isEqualTo(Exit.USAGE);
        assertThat(token("list")).isZero();
        assertThat(qf.out).containsPattern("monitoring +read");
        assertThat(token("revoke monitoring")).isZero();
        Waits.until("it is refused", () -> qf.run(with(secret), "hosts") == Exit.NOT_PERMITTED);
        assertThat(qf.err).contains("unknown or revoked");
    }

    @Test
    void aDamagedLineWarnsAndLocksNoOtherCallerOut() throws IOException {
        Files.setPosixFilePermissions(api.tokenFile, PosixFilePermissions.fromString("rw-r-----"));
        Files.writeString(api.tokenFile, "# a comment\ndamaged qf_pasted\n", StandardOpenOption.APPEND);
        Waits.until(
                "status warns",
                () -> qf.run(with(api.secret(Role.READ)), "status") == 0 && qf.out.contains("expected NAME ROLE"));
        assertThat(qf.out).doesNotContain("qf_pasted");
        assertThat(token("revoke damaged")).isZero();
        assertThat(api.tokenFile).content().endsWith("# a comment\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(api.tokenFile)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void aCloudRedeemsWithItsTokenAlone() {
        String ask = JsonObject.of("vm", VM, "lastHost", "h1", "destination", "h2", "wait", "30s")
                .encode();
        String permit = new JsonObject(
                        api.as(Role.GATE, "POST /v1/start-requests", ask).body())
                .getJsonObject("permit")
                .getString("id");
        assertThat(api.as(
                                Role.GATE,
                                "POST /v1/permits/" + permit + "/redeem",
                                JsonObject.of("vm", VM).encode())
                        .statusCode())
                .isEqualTo(200);
        assertThat(rig.cell.record().permits()).extracting(Permit::stage).containsExactly(PermitStage.REDEEMED);
        Map<String, String> cloud = with(api.secret(Role.GATE));
        assertThat(qf.run(cloud, "redeem", permit, "--vm", VM)).isZero();
        assertThat(qf.out).contains("on host h2 now");
        assertThat(qf.run(cloud, "redeem", permit, "--vm", VM, "--host", "h3")).isEqualTo(Exit.USAGE);
        assertThat(qf.run(cloud, "redeem", permit, "--vm", VM.replace('1', '9')))
                .isIn(Exit.REFUSED, Exit.UNAVAILABLE);
        assertThat(qf.err).contains("NOT redeemed", "unknown-permit");
    }

    @Test
    void aClientCertificateReplacesTheToken() {
        TlsFiles files = rig.authority.files("cloud");
        Map<String, String> environment = new HashMap<>(with(""));
        assertThat(qf.run(environment, "hosts")).isEqualTo(Exit.NOT_PERMITTED);
        environment.putAll(Map.of(
                "QF_CERTIFICATE",
                files.certificate().toString(),
                "QF_KEY",
                files.key().toString()));
        assertThat(qf.run(environment, "hosts")).as(qf.err).isZero();
    }

    @Test
    void aHostOfTheCellReadsWithItsOwnTokenAndChangesNothing(@TempDir Path host) throws IOException {
        Path etc = host.resolve("etc");
        Files.createDirectories(etc.resolve("tls"));
        Files.copy(rig.authority.files("cloud").ca(), etc.resolve("tls/ca.pem"));
        Path saved = Files.createDirectories(host.resolve(".config/quorumfence"));
        Files.writeString(saved.resolve("token"), api.secret(Role.READ));
        Map<String, String> environment = Map.of("HOME", host.toString(), "QF_ETC", etc.toString());
        assertThat(qf.run(environment, "hosts", "--coordinator", api.url())).isEqualTo(Exit.UNAVAILABLE);
        assertThat(qf.err).as("the cell's authority counts only for its list").contains("TLS with");

        Files.writeString(etc.resolve("coordinators"), api.url() + "\n");
        assertThat(qf.run(environment, "hosts")).as(qf.err).isZero();
        assertThat(qf.run(environment, "host", "release", "h1", "--why", "test"))
                .isEqualTo(Exit.NOT_PERMITTED);
        assertThat(qf.err).contains("as root on a coordinator's host");
    }

    @Test
    void savedFilesNeedNoOptions(@TempDir Path home) throws IOException {
        Path saved = Files.createDirectories(home.resolve(".config/quorumfence"));
        Files.writeString(saved.resolve("coordinator"), api.url() + "\n");
        Files.writeString(saved.resolve("token"), "\uFEFF" + api.secret(Role.READ) + "\r\n");
        Map<String, String> environment = Map.of("HOME", home.toString());
        assertThat(qf.run(environment, "hosts")).isEqualTo(Exit.UNAVAILABLE);
        assertThat(qf.err).contains("--coordinator-ca");
        Files.copy(rig.authority.files("cloud").ca(), saved.resolve("ca.pem"));
        assertThat(qf.run(environment, "hosts")).isZero();
        assertThat(new Credentials(environment).token(URI.create(rig.url())).isPresent())
                .isFalse();
    }
}
