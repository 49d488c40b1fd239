package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.reboot.core.RebootStage;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/** The hosts' part of a rolling reboot: calls the functions of reboot-host.sh on them. Blocks; any thread. */
final class RebootHosts {

    private final String functions;
    private final String self;
    private final HostLogins logins;

    /** @param self the host that this runs on; empty for none */
    RebootHosts(String self) throws IOException {
        this.self = self;
        logins = new HostLogins(self);
        functions = RootShell.resource("reboot-host.sh");
    }

    String self() {
        return self;
    }

    String login(String host) {
        return logins.login(host);
    }

    Optional<RebootRound> round(String host) throws IOException {
        String text = call(host, "stored", "round");
        try {
            return text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(ApiReader.read(new JsonObject(text), RebootRound.class));
        } catch (DecodeException | IllegalArgumentException e) {
            throw new CliFault(Exit.REFUSED, "/var/lib/quorumfence/reboot/round on " + host + " is damaged; delete it");
        }
    }

    void store(String host, RebootRound round) throws IOException {
        call(host, "store", "round", ApiJson.object(round).encode());
    }

    RebootStage stage(String host, RebootRound round) {
        try {
            return RebootStage.valueOf(call(host, "stage", round.begun()));
        } catch (IOException | IllegalArgumentException e) {
            return RebootStage.UNKNOWN;
        }
    }

    /** Starts the command. The host refuses unless it has this boot id, and no VM but those with these UUIDs. */
    void run(String host, RebootRound round, String bootId, String vms) throws IOException {
        call(host, "run_command", round.begun(), bootId, vms, round.command(), functions);
    }

    /** With the same check. */
    void reboot(String host, RebootRound round, String bootId, String vms) throws IOException {
        call(host, "restart_host", round.begun(), bootId, vms);
    }

    void finish(String host, RebootRound round) throws IOException {
        call(host, "mark", round.begun(), RebootStage.DONE.name());
    }

    /** Has this host run the script once, after its next boot. */
    void runAtBoot(String script) throws IOException {
        call(self, "finish_at_boot", script);
    }

    /** The command's last lines. */
    String output(String host) {
        try {
            return call(host, "stored", "output");
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private String call(String host, String... words) throws IOException {
        return logins.call(host, functions, Stream.of(words));
    }
}
