package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.hook.HookPlace;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.HookMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Judges the settings that decide whether a host is protected. */
final class SettingChecks {
    private SettingChecks() {}

    static Finding selfFence(CellConfig cell) {
        if (!cell.reaction().on() || !cell.action().isEnforceable()) {
            return Finding.warn(
                    "self-fence",
                    "this host never fences itself; if it fails, its VMs need SSH or power fencing, or "
                            + "confirm-dead",
                    "set selfFence: {reaction: on, action: stop-vms} in agent.yaml");
        }
        return cell.reaction().shadow()
                ? Finding.note("self-fence", "shadow mode protects no VM yet", "qf cell enforce")
                : Finding.ok("self-fence", cell.wordOf(cell.action()));
    }

    static Finding vmDisks(CellConfig cell) {
        return cell.endsVmsOfLostStorages()
                ? Finding.ok(
                        "vm-disks",
                        "a VM whose disk is lost only here moves, if recovery or CloudStack would restart it")
                : Finding.note(
                        "vm-disks",
                        "a VM whose disk fails only here raises an alert, but stays",
                        "set selfFence: {scope: lost-storage} in agent.yaml; see docs/reference/vm-health.md");
    }

    static Finding hook(HookMode configured, HookPlace.Found found) {
        String trouble = found.trouble().orElse("");
        if (found.installed().size() != 1) {
            return Finding.fail(
                    "hook",
                    trouble,
                    "keep one link, /etc/libvirt/hooks/qemu.d/quorumfence, to /usr/sbin/qf-hook; then restart libvirt");
        }
        if (configured != HookMode.ENFORCE) {
            return Finding.note("hook", "installed, but it lets every VM start", "qf cell enforce");
        }
        if (!trouble.isEmpty()) {
            return Finding.fail("hook", trouble, "link the hook to /usr/sbin/qf-hook and restart libvirt");
        }
        return found.enforces()
                ? Finding.ok("hook", "libvirt asks before every start")
                : Finding.warn("hook", "hook.mode: enforce is not in force yet", "systemctl reload quorumfence-agent");
    }

    /** CloudStack's reset matters whether or not agent.yaml names its file. Empty on a host without CloudStack. */
    static Optional<Finding> cloudStack(AgentProperties named, Path standard) {
        boolean installed = Files.exists(standard);
        try {
            if ((installed ? AgentProperties.read(standard) : named).cloudStackResets()) {
                return Optional.of(Finding.warn(
                        "cloudstack",
                        "CloudStack still resets this host when one storage is slow",
                        "replace its heartbeat scripts: docs/reference/cloudstack.md"));
            }
            if (installed && !AgentProperties.enablesEvents(standard)) {
                return Optional.of(Finding.note(
                        "cloudstack",
                        "its own reset is off, but it restarts a VM that the agent has stopped only minutes later",
                        "set libvirt.events.enabled=true in " + standard + ", and restart cloudstack-agent"));
            }
        } catch (StartException e) {
            return Optional.of(Finding.warn("cloudstack", String.valueOf(e.getMessage()), "correct " + standard));
        }
        return installed ? Optional.of(Finding.ok("cloudstack", "its own reset is off")) : Optional.empty();
    }
}
