package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.SshTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Connects from this host to every other member, on the ports and with the keys that the agent uses. */
record PeerChecks(AgentConfig config, AgentPages pages) {
    private static final int CONNECT_MS = 5_000;
    private static final Duration LOGIN_LIMIT = Duration.ofSeconds(20);

    static List<Member> peers(CellConfig cell) {
        return cell.members().stream()
                .filter(member -> !member.removed() && !member.host().equals(cell.host()))
                .toList();
    }

    List<Finding> all() {
        List<Finding> findings = new ArrayList<>(
                Finding.orOk(onPeers(this::ports), "ports", "reaches every agent over TLS, and its cluster port"));
        findings.addAll(Finding.orOk(onPeers(this::ssh), "ssh", "reaches the fence helper of every host"));
        return findings;
    }

    private List<Finding> onPeers(Function<Member, List<Finding>> check) {
        return Parallel.map(peers(config.cell()), check).stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<Finding> ports(Member peer) {
        List<Finding> findings = new ArrayList<>();
        for (String address : peer.addresses().values()) {
            pages.trouble(peer.host(), address)
                    .ifPresent(why -> findings.add(Finding.fail(
                            "ports",
                            peer.host() + " at " + address + ": " + why,
                            "start its agent, open TCP " + config.ports().http()
                                    + ", and give both hosts certificates of one authority")));
        }
        String first = Objects.requireNonNull(
                peer.addresses().get(config.cell().planes().get(0)));
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(first, config.ports().cluster()), CONNECT_MS);
        } catch (IOException e) {
            findings.add(Finding.warn(
                    "ports",
                    "cluster port of " + peer.host() + " at " + first + ": " + e.getMessage(),
                    "open TCP " + config.ports().cluster()
                            + " between the hosts; an agent opens it some seconds after its start"));
        }
        return findings;
    }

    private List<Finding> ssh(Member peer) {
        if (peer.ssh().isEmpty() || config.ssh().keyFile().isEmpty()) {
            return List.of(Finding.warn(
                    "ssh",
                    "SSH fencing of " + peer.host() + " is not configured",
                    "set members[].ssh and ssh.keyFile: docs/reference/ssh-fencing.md"));
        }
        SshTarget target = peer.ssh().get();
        List<Finding> findings = new ArrayList<>();
        for (String address : target.addresses()) {
            ProgramRun login = logIn(target, address);
            if (login.code() != StartException.USAGE || !(login.out() + login.err()).contains("qf-fence-helper")) {
                findings.add(Finding.fail(
                        "ssh",
                        peer.host() + " at " + address + ": " + login.complaint(),
                        login.err().contains("Host key verification failed")
                                ? "if the host was reinstalled: docs/reference/reinstall.md"
                                : "open TCP " + target.port() + " and let " + target.user()
                                        + " log in: docs/reference/ssh-fencing.md"));
            }
        }
        return findings;
    }

    /** The fence helper rejects a line that is no request, and does nothing. A plain shell takes it for a comment. */
    private ProgramRun logIn(SshTarget target, String address) {
        try {
            Path pinned = Files.createTempFile("qf-doctor", ".hosts");
            try {
                Files.writeString(pinned, "peer " + target.hostKey() + "\n");
                return ProgramRun.of(
                        List.of(
                                "ssh",
                                "-T",
                                "-F/dev/null",
                                "-oBatchMode=yes",
                                "-oIdentitiesOnly=yes",
                                "-oConnectTimeout=10",
                                "-oLogLevel=ERROR",
                                "-oStrictHostKeyChecking=yes",
                                "-oHostKeyAlias=peer",
                                "-oCheckHostIP=no",
                                "-oUserKnownHostsFile=" + pinned,
                                "-i" + config.ssh().keyFile().orElseThrow(),
                                "-p" + target.port(),
                                "-l" + target.user(),
                                "--",
                                address,
                                "/usr/libexec/quorumfence/qf-fence-helper"),
                        "# qf doctor\n",
                        LOGIN_LIMIT);
            } finally {
                Files.delete(pinned);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
