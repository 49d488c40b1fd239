package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.daemon.LastGoodConfig;
import io.quorumfence.agent.daemon.StartConfig;
import io.quorumfence.agent.fencing.local.PtraceScope;
import io.quorumfence.agent.hook.HookPlace;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.vm.host.image.MemoryReading;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.HookMode;
import io.quorumfence.wire.api.StatusMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs every check on this host. Changes nothing, and never opens the watchdog. */
public final class HostDoctor {
    private static final Path CLOUDSTACK = Path.of("/etc/cloudstack/agent/agent.properties");
    private static final Duration LIBVIRT_LIMIT = Duration.ofSeconds(20);

    private HostDoctor() {}

    public static HostReport examine(Path file) throws IOException, InterruptedException {
        StartConfig start;
        try {
            start = StartConfig.checked(AgentConfigFile.explained(file, AgentProperties.none()));
        } catch (StartException e) {
            return new HostReport(
                    "this host",
                    Finding.fail(
                            "config",
                            String.valueOf(e.getMessage()),
                            "correct it; qf cell init writes the files of a new cell"));
        }
        AgentConfigFile.Explained read = start.explained();
        AgentConfig config = read.config();
        List<Finding> findings = new ArrayList<>(List.of(loaded(file, read), SettingChecks.selfFence(config.cell())));
        findings.addAll(Finding.orOk(
                start.warnings().stream()
                        .map(text ->
                                Finding.warn("certificates", text, "renew it: docs/reference/runbooks.md#certificate"))
                        .toList(),
                "certificates",
                "valid for more than 30 days"));
        findings.add(SettingChecks.hook(config.cell().hook().mode(), hook(config)));
        findings.addAll(SelinuxCheck.ofHost(config.run()));
        findings.add(SettingChecks.vmDisks(config.cell()));
        TwoHostCheck.of(config.cell()).ifPresent(findings::add);
        SettingChecks.cloudStack(read.properties(), CLOUDSTACK).ifPresent(findings::add);
        if (config.vms().driver() == AgentConfig.Driver.LIBVIRT) {
            findings.addAll(guests(config));
        }
        PtraceScope.notice(PtraceScope.FILE)
                .ifPresent(text ->
                        findings.add(Finding.warn("ptrace", text, "set kernel.yama.ptrace_scope below 3 and reboot")));
        findings.addAll(FreezeCheck.of(config));
        findings.addAll(KernelChecks.of(config, Natives.directory()));
        findings.addAll(StorageChecks.of(config));
        try (AgentPages pages = new AgentPages(config)) {
            Optional<StatusMessage> status = pages.statusMessage();
            findings.addAll(status.map(page -> StatusChecks.of(config, page))
                    .orElseGet(() -> StatusChecks.withoutAgent(config)));
            findings.addAll(MountChecks.ofHost(config.cell(), status));
            findings.add(SharedLinkCheck.ofHost(config.cell()));
            findings.addAll(new PeerChecks(config, pages).all());
            if (config.watchdogPath().isPresent()) {
                findings.add(new WatchdogTrial(config).lastResult(status));
            }
        }
        return new HostReport(config.cell().host().value(), findings, SettingsDrift.comparable(read));
    }

    public static HookPlace.Found hook(AgentConfig config) {
        return HookPlace.ofHost(Natives.directory().resolve("qf-hook"), config.hookFile())
                .look();
    }

    private static List<Finding> guests(AgentConfig config) throws IOException, InterruptedException {
        List<Finding> findings = new ArrayList<>();
        List<DomainDefinition> running = new ArrayList<>();
        try {
            for (String xml : Threads.call(
                            "doctor-vms", () -> definitions(config.vms().uri()))
                    .get(LIBVIRT_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                running.add(DomainDefinition.parse(xml));
            }
            KillTimeCheck.of(config.cell(), running, MemoryReading.ofHost().transparentShare())
                    .ifPresent(findings::add);
        } catch (ExecutionException | TimeoutException e) {
            String why =
                    e instanceof TimeoutException ? "no answer in " + DurationText.of(LIBVIRT_LIMIT) : Causes.of(e);
            findings.add(Finding.note(
                    KillTimeCheck.CHECK, "not checked: libvirt does not list its VMs: " + why, "try virsh list"));
        }
        findings.addAll(GuestShutdownCheck.ofHost(running.size()));
        boolean isGuarded =
                config.blocklisting().isPresent() && config.cell().hook().mode() == HookMode.ENFORCE;
        findings.addAll(CephUserCheck.ofHost(config.vms().uri(), running, isGuarded));
        return findings;
    }

    /** Of the running VMs. */
    private static List<String> definitions(String uri) throws IOException {
        return Libvirt.once(
                uri,
                client -> client.withDomains(
                        LibvirtClient.ACTIVE,
                        domains ->
                                domains.flatMap(domain -> domain.xml().stream()).toList()));
    }

    private static Finding loaded(Path file, AgentConfigFile.Explained read) throws IOException {
        return LastGoodConfig.find(file)
                        .filter(copy -> !copy.equals(LastGoodConfig.of(read)))
                        .isPresent()
                ? Finding.warn(
                        "config",
                        "the configuration has changed since the agent started",
                        "systemctl reload quorumfence-agent")
                : Finding.ok("config", file + " is valid");
    }
}
