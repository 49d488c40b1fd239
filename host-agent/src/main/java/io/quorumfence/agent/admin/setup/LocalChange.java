package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.fencing.local.KeeperWords;
import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.vm.StoredCatalog;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The host's side of {@code qf cell apply}: what it asks for over ssh. Every method blocks. */
public final class LocalChange {
    private static final String AGENT = "quorumfence-agent";
    private static final String KEEPER = "quorumfence-keeper";
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration KEEPER_STOP = Duration.ofSeconds(3);
    private static final long KEEPER_POLL_MS = 100;

    private final LocalAgent agent = new LocalAgent();
    private final AgentConfig config = AgentConfigFile.read(Path.of(GeneratedFiles.AGENT));
    private final RunDirectory run = new RunDirectory(config.run());

    /** An {@link AgentReport} as JSON. */
    public String report() throws IOException {
        try (AgentPages pages = AgentPages.ignoringExpiry(config)) {
            Optional<StatusMessage> status = pages.statusMessage();
            return Json.encode(new AgentReport(
                    runsThisProgram(pid()),
                    agent.isLoaded(),
                    run.isArmed(),
                    run.holdsOtherTerms(config.cell()) || (isKeeperBehind() && !hasNoWayOut(status)),
                    status.map(AgentView::of).orElse(null),
                    TooOldAgents.among(pages.versions())));
        }
    }

    /** Restarts or starts the agent once that is safe, and returns what is in force when it has joined again. */
    public String restart() throws IOException, InterruptedException {
        long before = pid();
        if (before != 0) {
            awaitSafety();
        }
        if (agent.pending().contains("libvirt")) {
            require(List.of("sh", "-ec", RemoteAgent.RESTART_LIBVIRT));
        }
        if (before == 0) {
            require(List.of("systemctl", "enable", "--now", KEEPER, AGENT));
        } else {
            require(List.of("systemctl", "reload", AGENT));
            Obstacle.awaitGone(
                    PATIENCE,
                    () -> pid() != before
                            ? Optional.empty()
                            : Optional.of("the agent has refused its new configuration; see journalctl -u " + AGENT));
        }
        String inForce = agent.await();
        if (isKeeperBehind() && !run.isArmed()) {
            restartKeeper();
        }
        return inForce;
    }

    private void awaitSafety() throws IOException, InterruptedException {
        HostId host = config.cell().host();
        try (AgentPages pages = AgentPages.ignoringExpiry(config)) {
            Obstacle.awaitGone(PATIENCE, () -> {
                Optional<AgentView> view = pages.statusMessage().map(AgentView::of);
                Optional<String> obstacle = view.isEmpty()
                        ? Optional.of("it does not answer")
                        : view.get().restartObstacle(host.value(), run.hasBriefedStandIn());
                return obstacle.map(why -> "the agent of " + host + " was not restarted, because " + why);
            });
        }
    }

    /** Adds a host to the cell record, or removes one and waits until it has left. */
    public void changeMember(String host, boolean add, boolean off) throws IOException, InterruptedException {
        AgentRequests.Member wish = new AgentRequests.Member(
                add ? "add" : "remove", "qf cell apply", "the cell file has changed", off ? true : null);
        try (AgentPages pages = new AgentPages(config)) {
            pages.post(AgentRequests.MEMBER.about(new HostId(host)).path(), new JsonObject(Messages.toMap(wish)));
            Obstacle.awaitGone(
                    PATIENCE,
                    () -> add || hasLeft(host, pages)
                            ? Optional.empty()
                            : Optional.of(host + " has not left the cell; see qf host show " + host));
        }
    }

    private static boolean hasLeft(String host, AgentPages pages) {
        return pages.statusMessage()
                .flatMap(status -> AgentView.of(status).member(host))
                .filter(member -> member.standing() == AgentView.Standing.REMOVED)
                .isPresent();
    }

    /** Waits until the MAC key that this host writes with also opens everything in its VM catalog. */
    public void awaitCatalog() throws IOException, InterruptedException {
        MacKeys newest = MacKeys.of(Secrets.macKeys(config.security()).writing());
        Obstacle.awaitGone(PATIENCE, () -> {
            List<String> vms = StoredCatalog.unreadable(config, newest);
            return vms.isEmpty()
                    ? Optional.empty()
                    : Optional.of("the firmware state of " + String.join(", ", vms) + " still needs the old MAC key."
                            + " Start these VMs, or give them up with qf vm forget, which loses that state");
        });
    }

    /** The keeper obeys only while the host is not armed. Its successor gets the new device and timeout. */
    private void restartKeeper() throws IOException, InterruptedException {
        run.requestKeeperStop();
        long startNs = System.nanoTime();
        while (isKeeperBehind() && System.nanoTime() - startNs < KEEPER_STOP.toNanos()) {
            Thread.sleep(KEEPER_POLL_MS);
        }
        require(List.of("systemctl", "start", KEEPER));
    }

    private boolean isKeeperBehind() throws IOException {
        long pid = run.keeper().map(KeeperWords::keeperPid).orElse(0L);
        try {
            List<String> words = List.of(
                    Files.readString(Path.of("/proc/" + pid + "/cmdline")).split("\0", -1));
            List<String> wanted = GeneratedFiles.keeperCommand(config);
            return words.size() > 1 && !words.containsAll(wanted.subList(1, wanted.size()));
        } catch (NoSuchFileException ended) {
            return false;
        }
    }

    private static boolean hasNoWayOut(Optional<StatusMessage> status) {
        return status.map(page -> page.keeper().watchdog())
                .filter(StatusMessage.Watchdog::nowayout)
                .isPresent();
    }

    /** A package upgrade replaces the jar, and an agent from before it keeps the old one open. */
    private static boolean runsThisProgram(long pid) throws IOException {
        Path jar = Path.of(LocalChange.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
        try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return open.anyMatch(file -> isSame(file, jar));
        } catch (NoSuchFileException ended) {
            return false;
        }
    }

    /** By the link's text, which then ends in "(deleted)": a look at the file itself may hang on a lost storage. */
    private static boolean isSame(Path descriptor, Path jar) {
        try {
            return Files.readSymbolicLink(descriptor).equals(jar);
        } catch (IOException closed) {
            return false;
        }
    }

    private static long pid() {
        return Long.parseLong(require(List.of("systemctl", "show", "--property=MainPID", "--value", AGENT))
                .strip());
    }

    private static String require(List<String> command) {
        ProgramRun run = ProgramRun.of(command, "", PATIENCE.multipliedBy(2));
        if (run.code() != 0) {
            throw StartException.unavailable(run.complaint());
        }
        return run.out();
    }
}
