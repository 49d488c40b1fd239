package io.quorumfence.agent.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.daemon.StartConfig;
import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.testkit.Extended;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A real, armed agent whose files are mistyped while it runs. */
@Extended
class LastGoodConfigTest extends ArmedAgentFixture {
    @Test
    void anArmedHostRunsOnAndAlertsUntilItsFileIsCorrected() throws Exception {
        String good = Files.readString(file());
        long incarnation = awaitStatus(status -> true).getLong("counter");
        RunDirectory run = new RunDirectory(memory.resolve("run"));

        Files.writeString(file(), good.replace("run:", "\trun:"));
        killAgent();
        long expiryNs = run.keeper().orElseThrow().expiryNs();
        startAgent();

        awaitLine("alert config-rejected");
        JsonObject status = awaitStatus(
                now -> now.getJsonObject("lease").getValue("storageRenewalAgeMs") != null && isRenewed(run, expiryNs));
        assertThat(status.getLong("counter")).isEqualTo(incarnation);
        assertThat(status.getJsonArray("alerts").encode()).contains("config-rejected", "a tab", "(line 4)");
        assertThat(vm.isAlive()).isTrue();
        assertThat(AgentMain.commandLine().execute("--check", "--config", file().toString()))
                .isEqualTo(78);
        assertOtherMistakesFallBack(good);

        Files.writeString(file(), good + "rho: 900\n");
        assertThat(choose().alert()).isEmpty();
        assertThat(choose().explained().config().cell().rhoPpm()).isEqualTo(900);

        Files.writeString(file(), "nonsense");
        killAgent();
        disarm();
        assertThatThrownBy(this::choose).isInstanceOf(StartException.class).hasMessageContaining("must be a mapping");
    }

    private void assertOtherMistakesFallBack(String good) throws IOException {
        Path properties = Files.writeString(directory.resolve("agent.properties"), "kvm.heartbeat.fence.action=rebot");
        String peer = "  - {host: h2, addresses: {management: 127.0.0.2}, ssh: {addresses: [127.0.0.2], hostKey: %s}}\n"
                .formatted("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExample");
        Map<String, String> mistakes = Map.of(
                good + "agentProperties: " + properties,
                "'rebot' must be one of",
                good.replace("cell: lab1", "cell: lab2"),
                "cell, host or storages",
                good.replace("/run\n", "/rnu\n"),
                "run: cannot change",
                good.replace("mac.key", "mac.kye"),
                "mac.kye does not exist",
                good.replaceAll("libvirt: .*", "")
                        .replace("s1.cell}", "s1.cell, mount: " + directory + "}")
                        .replace(".1}}", ".l}}"),
                "is not an IP address",
                good.replace("storages:", peer + "storages:") + "ssh: {keyFile: /ssh.key}",
                "ssh.hostKey of h2");
        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            Files.writeString(file(), mistake.getKey());
            assertThat(choose().explained().text()).isEqualTo(good);
            assertThat(choose().alert().orElseThrow().text()).contains(mistake.getValue());
        }
        Files.delete(file());
        assertThat(choose().explained().text()).isEqualTo(good);
    }

    private StartConfig choose() throws IOException {
        return StartConfig.choose(file(), () -> AgentConfigFile.explained(file(), AgentProperties.none()));
    }

    private static boolean isRenewed(RunDirectory run, long expiryNs) {
        try {
            return run.isArmed() && run.keeper().orElseThrow().expiryNs() > expiryNs;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Clears the expiry in the keeper's page, as an agent does when the last VM is gone. */
    private void disarm() throws IOException {
        try (RandomAccessFile page =
                new RandomAccessFile(memory.resolve("run/keeper").toFile(), "rw")) {
            page.seek(48);
            page.writeLong(Long.reverseBytes(LocalCommand.NO_EXPIRY));
        }
    }
}
