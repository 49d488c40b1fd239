package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.admin.doctor.HostDoctor;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.daemon.LastGoodConfig;
import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.wire.api.StatusMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The host's side of {@link RemoteAgent}: what the set-up commands ask over ssh. */
public final class LocalAgent {
    private static final Path FILE = Path.of(GeneratedFiles.AGENT);
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final AgentConfigFile.Explained read = AgentConfigFile.explained(FILE, AgentProperties.none());
    private final AgentConfig config = read.config();

    /** What must happen before agent.yaml is in force: {@code libvirt} for its restart, and {@code reload}. */
    public List<String> pending() throws IOException {
        List<String> pending = new ArrayList<>();
        if (hookTrouble().isPresent()) {
            pending.add("libvirt");
        }
        if (new RunDirectory(config.run()).hadAgent() && !isLoaded()) {
            pending.add("reload");
        }
        return pending;
    }

    /** Returns what is in force once the agent has joined under the present agent.yaml. */
    public String await() throws IOException, InterruptedException {
        try (AgentPages pages = AgentPages.ignoringExpiry(config)) {
            Obstacle.awaitGone(PATIENCE, () -> {
                // The copy first: once it is new, the old process has ended and cannot be the one that answers.
                Optional<StatusMessage> status = isLoaded() ? pages.statusMessage() : Optional.empty();
                if (status.isEmpty()) {
                    requireNotFailed();
                }
                Optional<String> obstacle = status.isEmpty()
                        ? Optional.of("no running agent has read the current " + FILE)
                        : obstacle(status.get());
                return obstacle.map(why -> why + "; see qf doctor and journalctl -u quorumfence-agent");
            });
            StatusMessage.SelfFence selfFence = requireStatus(pages).selfFence();
            return "joined; self-fence " + (selfFence == null ? "unknown" : selfFence.inForce()) + ", hook "
                    + config.cell().hook().mode().name().toLowerCase(Locale.ROOT);
        }
    }

    /** Refuses unless this host's agent has no recent sign of the other host. */
    public void requireSilent(String host) {
        try (AgentPages pages = new AgentPages(config)) {
            if (AgentView.hears(requireStatus(pages), host)) {
                throw new StartException(
                        "another machine still sends heartbeats as " + host + "; power it off for good first");
            }
        }
    }

    private static void requireNotFailed() {
        ProgramRun unit = ProgramRun.of(List.of("sh", "-e"), Scripts.unlessFailed("agent"), PATIENCE);
        if (unit.code() == 1) {
            throw StartException.unavailable(unit.complaint());
        }
    }

    private static StatusMessage requireStatus(AgentPages pages) {
        return pages.statusMessage()
                .orElseThrow(() -> StartException.unavailable("the agent does not answer; start it first"));
    }

    private Optional<String> obstacle(StatusMessage status) throws IOException {
        AgentView view = AgentView.of(status);
        if (!view.joined() || view.alerts().contains(AlertCode.STORAGES_CHANGED.code())) {
            return Optional.of("the agent has not joined; alerts: "
                    + status.alerts().stream().map(StatusMessage.Alert::text).toList());
        }
        if (!status.vmsComplete()) {
            return Optional.of("libvirt does not list the VMs");
        }
        if (config.cell().reaction().shadow() && new RunDirectory(config.run()).isArmed()) {
            return Optional.of("the host is still armed, because not all majorities know of its shadow mode");
        }
        if (hookTrouble().isEmpty() && view.alerts().contains(AlertCode.HOOK_NOT_IN_FORCE.code())) {
            return Optional.of("the agent has not yet seen that libvirt calls the hook");
        }
        return HostDoctor.hook(config).mode() == config.cell().hook().mode()
                ? hookTrouble()
                : Optional.of("the agent has not written " + config.hookFile());
    }

    private Optional<String> hookTrouble() {
        return config.cell().hook().isAsked() ? HostDoctor.hook(config).trouble() : Optional.empty();
    }

    boolean isLoaded() throws IOException {
        return LastGoodConfig.find(FILE).equals(Optional.of(LastGoodConfig.of(read)));
    }
}
