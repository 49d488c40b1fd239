package io.quorumfence.agent.doctor;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.config.DurationText;
import io.quorumfence.model.message.AlertCode;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Judges what only the running agent knows: its lease, its watchdog, the datagrams it receives and its alerts. */
final class StatusChecks {
    private static final String WATCHDOG_REMEDY =
            "load the board's watchdog driver, and unset RuntimeWatchdogSec in systemd: docs/selffence.md";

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

    static List<Finding> of(AgentConfig config, JsonObject status) {
        List<Finding> findings = new ArrayList<>();
        findings.add(
                status.getJsonObject("lease").getBoolean("live")
                        ? Finding.ok("agent", "has joined and holds a lease")
                        : Finding.fail(
                                "agent",
                                "holds no lease, in phase " + status.getString("phase"),
                                "see its alerts, and journalctl -u quorumfence-agent"));
        findings.add(watchdog(config, status.getJsonObject("keeper")));
        findings.addAll(
                Finding.orOk(datagrams(config, status), "udp", "receives heartbeats from every host on every network"));
        Finding cache = status.getBoolean("vmsComplete")
                ? Finding.ok("disk-cache", "no running protected VM uses the host's page cache")
                : Finding.warn("disk-cache", "not checked: the VMs cannot be listed", "see why virsh list fails");
        for (JsonObject alert : AgentPages.objects(status, "alerts")) {
            String code = alert.getString("code");
            boolean expected =
                    AlertCode.NO_TIME_PROOF.is(code) && config.cell().reaction().shadow();
            if (AlertCode.VM_DISK_CACHED.is(code)) {
                cache = Finding.fail(
                        "disk-cache", alert.getString("text"), "set cache='none' on their disks and restart these VMs");
            } else if (!expected && !AlertCode.CERTIFICATE.is(code)) {
                findings.add(Finding.warn("alert", alert.getString("text"), remedy(code)));
            }
        }
        findings.add(cache);
        return findings;
    }

    private static String remedy(String code) {
        return AlertCode.of(code)
                .map(alert -> alert.remedy() + " See " + alert.anchor())
                .orElse("see docs/operations/README.md of the agent's release");
    }

    private static Finding watchdog(AgentConfig config, JsonObject keeper) {
        if (config.watchdogPath().isEmpty()) {
            return Finding.warn(
                    "watchdog",
                    "watchdog.kind is none; if this host fails, its VMs need SSH or power fencing, or "
                            + "confirm-dead",
                    "configure a watchdog, or power fencing");
        }
        JsonObject device = keeper.getJsonObject("watchdog");
        if (!keeper.getBoolean("watchdogOpen")) {
            return Finding.fail(
                    "watchdog",
                    "the keeper does not feed " + config.watchdogPath().get() + ". " + device.getString("trouble"),
                    WATCHDOG_REMEDY);
        }
        Duration timeout = Duration.ofMillis(device.getLong("timeoutMs"));
        String text = "the keeper feeds " + config.watchdogPath().get() + ", timeout " + DurationText.of(timeout);
        return timeout.compareTo(config.cell().deadlines().watchdog()) <= 0
                ? Finding.ok("watchdog", text)
                : Finding.warn(
                        "watchdog",
                        text + "; that exceeds deadlines.watchdog and delays a failover",
                        "set --timeout-ms in quorumfence-keeper.service to a value that the driver accepts");
    }

    private static List<Finding> datagrams(AgentConfig config, JsonObject status) {
        Set<String> peers = PeerChecks.peers(config.cell()).stream()
                .map(peer -> peer.host().value())
                .collect(Collectors.toSet());
        List<Finding> findings = new ArrayList<>();
        for (JsonObject host : AgentPages.objects(status, "hosts")) {
            if (peers.contains(host.getString("host"))) {
                host.getJsonObject("planes").forEach(plane -> {
                    if (!(plane.getValue() instanceof Number ageMs)
                            || ageMs.longValue() > host.getLong("suspectAfterMs")) {
                        findings.add(Finding.fail(
                                "udp",
                                "no heartbeat from " + host.getString("host") + " on network " + plane.getKey(),
                                "start its agent, open UDP " + config.ports().datagram()
                                        + " in both directions, and check the link"));
                    }
                });
            }
        }
        return findings;
    }
}
