package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.config.DurationText;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.StatusMessage;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Judges what only the running agent knows: its lease, its watchdog, the datagrams it receives and its alerts. */
final class StatusChecks {
    private static final String WATCHDOG_REMEDY =
            "load the board's watchdog driver, and unset RuntimeWatchdogSec in systemd: docs/reference/self-fencing.md";

    private StatusChecks() {}

    static List<Finding> withoutAgent(AgentConfig config) {
        List<Finding> findings = new ArrayList<>();
        findings.add(Finding.fail(
                "agent",
                "no answer on TCP " + config.ports().http() + ", so watchdog, UDP and VM disks are not checked",
                "systemctl enable --now quorumfence-agent; journalctl -u quorumfence-agent"));
        config.watchdogPath()
                .filter(Files::notExists)
                .ifPresent(path -> findings.add(Finding.fail("watchdog", path + " does not exist", WATCHDOG_REMEDY)));
        return findings;
    }

    static List<Finding> of(AgentConfig config, StatusMessage status) {
        List<Finding> findings = new ArrayList<>();
        findings.add(
                status.lease().live()
                        ? Finding.ok("agent", "has joined and holds a lease")
                        : Finding.fail(
                                "agent",
                                "holds no lease, in phase " + Phrases.words(status.phase()),
                                "see its alerts, and journalctl -u quorumfence-agent"));
        findings.add(watchdog(config, status.keeper()));
        findings.addAll(
                Finding.orOk(datagrams(config, status), "udp", "receives heartbeats from every host on every network"));
        for (StatusMessage.Alert alert : status.alerts()) {
            String code = alert.code();
            String text = Objects.requireNonNullElse(alert.text(), code);
            boolean expected =
                    AlertCode.NO_TIME_PROOF.is(code) && config.cell().reaction().shadow();
            if (!expected && !AlertCode.CERTIFICATE.is(code) && !AlertCode.JOURNAL_TORN.is(code)) {
                findings.add(Finding.warn("alert", text, remedy(code)));
            }
        }
        return findings;
    }

    private static String remedy(String code) {
        return AlertCode.of(code)
                .map(alert -> alert.remedy() + " See " + alert.anchor())
                .orElse("see docs/reference/runbooks.md of the agent's release");
    }

    private static Finding watchdog(AgentConfig config, StatusMessage.Keeper keeper) {
        if (config.watchdogPath().isEmpty()) {
            return Finding.warn(
                    "watchdog",
                    "watchdog.kind is none; if this host fails, its VMs need SSH or power fencing, or "
                            + "confirm-dead",
                    "configure a watchdog, or power fencing");
        }
        StatusMessage.Watchdog device = keeper.watchdog();
        if (device == null || !keeper.watchdogOpen()) {
            return Finding.fail(
                    "watchdog",
                    "the keeper does not feed " + config.watchdogPath().get() + ". "
                            + (device == null ? "" : device.trouble()),
                    WATCHDOG_REMEDY);
        }
        Duration timeout = Duration.ofMillis(device.timeoutMs());
        String text = "the keeper holds " + config.watchdogPath().get() + ", timeout " + DurationText.of(timeout);
        return timeout.compareTo(config.cell().deadlines().watchdog()) <= 0
                ? Finding.ok("watchdog", text)
                : Finding.warn(
                        "watchdog",
                        text + "; that exceeds deadlines.watchdog and delays a failover",
                        "set --timeout-ms in quorumfence-keeper.service to a value that the driver accepts");
    }

    private static List<Finding> datagrams(AgentConfig config, StatusMessage status) {
        Set<String> peers = PeerChecks.peers(config.cell()).stream()
                .map(peer -> peer.host().value())
                .collect(Collectors.toSet());
        List<Finding> findings = new ArrayList<>();
        for (StatusMessage.Peer host : status.peers().toList()) {
            if (peers.contains(host.host().value())) {
                host.planes().forEach((plane, ageMs) -> {
                    if (ageMs == null || ageMs > Objects.requireNonNullElse(host.suspectAfterMs(), 0L)) {
                        findings.add(Finding.fail(
                                "udp",
                                "no heartbeat from " + host.host() + " on network " + plane,
                                "start its agent, open UDP " + config.ports().datagram()
                                        + " in both directions, and check the link"));
                    }
                });
            }
        }
        return findings;
    }
}
