package io.quorumfence.model.message;

/** Why automatic recovery does not start or move a VM now, or might not after a failure. */
public enum RecoveryRefusal implements RefusalCode {
    NO_HOST(
            "no-host",
            "No host can take the VM.",
            "Fix the cause on any one host. The VM then starts there by itself."
                    + " To change its definition, run qf vm edit VM as root on a host."),
    NOT_MIGRATED(
            "not-migrated",
            "No host accepted the VM's migration.",
            "Fix the cause on any one host, then run qf host drain HOST again."),
    CELL_POWERING_DOWN(
            "cell-powering-down",
            "Most hosts have just been powered off, so their VMs wait 5 minutes for a restart.",
            "Run qf vm retry VM to start it now. Otherwise boot those hosts, or run qf cell shutdown."),
    NO_DEFINITION(
            "no-definition",
            "No agent has published the VM's definition.",
            "Define and start the VM on a host whose agent is up to date."),
    START_FAILED(
            "start-failed",
            "libvirt failed to start the VM on every host that was tried.",
            "Fix the cause that libvirt gives, then run qf vm retry VM."),
    CRASH_LOOP(
            "crash-loop",
            "The VM crashed too many times in a row.",
            "Read its log in /var/log/libvirt/qemu, fix the cause, then run qf vm retry VM."),
    END_UNKNOWN(
            "end-unknown",
            "The VM stopped and libvirt does not say why, or it migrated to an unknown host.",
            "If it runs nowhere else, run qf vm retry VM to start it. Run qf vm forget VM to leave it off."),
    CATALOG_BEHIND(
            "catalog-behind",
            "A host changed the VM and failed before the other hosts had the change.",
            "Boot that host if it is down, or define the VM as it last was with qf vm edit VM --force. Naming an"
                    + " older image there loses the newer data."),
    BLOCK_JOB(
            "block-job",
            "The VM's host failed during a block job, which may have switched its disk.",
            "Boot that host, or define the VM on any host with the disk that it last wrote."),
    NEWER_OVERLAY(
            "newer-overlay",
            "An unknown image lies on top of one of the VM's disks.",
            "If a backup job made it, move it away and run qf vm retry VM. Only if an external snapshot made it and"
                    + " the VM ran on it, make it the source of that disk with qf vm edit VM."),
    DEFINITION_GONE(
            "definition-gone",
            "The VM's definition disappeared from its host across a reboot, or while it was in doubt.",
            "If the VM was deleted, run qf vm forget VM to leave it off. If not, define it again."),
    IMAGE_LOCKED(
            "image-locked",
            "A disk image is still locked by the failed host.",
            "Wait for the NFSv4 lease to end. On NFSv3, boot the failed host or clear its locks on the server."),
    HOST_BOOTING(
            "host-booting",
            "The VM's own host has rebooted and is not ready yet.",
            "After it has joined the cell, it gets 10 s. If it does not join, run qf doctor."),
    START_ORDER(
            "start-order",
            "The VM waits for the VMs that it starts after.",
            "No action is needed. It starts when they are ready, or when its wait times out."),
    GUEST_PANICKED(
            "guest-panicked", "The VM's guest has panicked.", "Wait for its reset, or remove what the detail names."),
    QEMU_UNRESPONSIVE(
            "qemu-unresponsive",
            "The VM's qemu does not answer, so the VM cannot leave its host.",
            "Remove the cause. Or run qf vm stop VM, which loses the guest's unsaved data, and then qf vm start VM."),
    GUEST_HUNG(
            "guest-hung",
            "The VM's guest hangs.",
            "Wait for its reset, or reset it with virsh reset. Either loses the guest's unsaved data."),
    HOST_DEGRADED(
            "host-degraded", "The VM runs on a degraded host.", "Repair the host, or make room on one that is sound."),
    JUST_EDITED(
            "just-edited",
            "The VM's definition has just changed.",
            "No action is needed. The start follows 5 s after the last change."),
    STORAGE_SLOW(
            "storage-slow",
            "Starts are spaced out because a quorum storage is slow.",
            "No action is needed. Faster storage shortens the wait."),
    PERMIT_OPEN(
            "permit-open",
            "An earlier permit of the VM is still open.",
            "Wait for it to end. If nothing is starting the VM, run qf permit end ID --idle."),
    VM_LISTED(
            "vm-listed",
            "A host lists the VM but has not reported it running.",
            "Check the VM with virsh on that host."),
    RESTART_OFF(
            "restart-off",
            "The VM's policy turns restarts off.",
            "Start it by hand, or run qf vm forget VM to leave it off."),
    MODE_MANUAL(
            "mode-manual",
            "The VM is down, and recovery.mode is manual.",
            "Start it by hand, or set recovery.mode to restart."),
    RESTARTED_PAUSED(
            "restarted-paused",
            "The VM was restarted paused, and its guest has not booted.",
            "Run virsh resume VM on HOST."),
    CLOUD_WAITING(
            "cloud-waiting",
            "The VM's restart waits for CloudStack.",
            "Wait, or remove the cause. The restart then continues by itself."),
    CLOUD_START_FAILED(
            "cloud-start-failed",
            "CloudStack failed to start the VM.",
            "Fix the cause, which the management server's log has in full. The coordinator keeps trying."
                    + " To leave the VM off, stop it through CloudStack's API."),
    CLOUD_NO_HA(
            "cloud-no-ha",
            "HA is off for the VM in CloudStack, so nothing restarts it.",
            "Start it by hand if it is needed."),
    AT_RISK(
            "at-risk",
            "The VM would not come back after the loss of its host.",
            "Remove the cause, or run qf vm policy VM --accept-risk."),
    RISK_ACCEPTED(
            "risk-accepted",
            "The VM may not come back after the loss of its host, which an operator has accepted.",
            "To be warned again, run qf vm policy VM --no-accept-risk."),
    OLDER_AGENT(
            "older-agent", "The VM's agent is too old to check whether the VM would come back.", "Upgrade that agent."),
    MIGRATION_ABORTED(
            "migration-aborted",
            "The VM's migration was aborted, and recovery does not repeat it by itself.",
            "Run qf vm retry VM to try again. If the guest was too busy, first reduce its load or raise"
                    + " recovery.migrationMaxPause."),
    MIGRATION_THROTTLED(
            "migration-throttled",
            "The VM's guest gets less than half of its CPU time, so that its migration can converge.",
            "Wait: the agent aborts a migration that does not converge. To abort it now, run virsh domjobabort VM on"
                    + " HOST."),
    MIGRATION_TOO_LONG(
            "migration-too-long",
            "The VM's migration cannot finish before its host shuts down, so the VM shuts down with the host.",
            "Next time, use qf cell reboot HOST or qf host drain HOST, which have no such limit."),
    STARTING("starting", "An operator's start of the stopped VM is under way.", "No action is needed."),
    NOT_STARTED(
            "not-started",
            "The VM was not started, and the request has ended.",
            "Remove the cause, and start it again."),
    DEFINITIONS_DIFFER(
            "definitions-differ",
            "The VM has differing definitions, and none is known to be the latest.",
            "Run qf explain vm VM, which shows how their disks differ and names the command that chooses one."),
    NOT_STOPPED(
            "not-stopped", "The VM cannot be stopped now.", "Remove the cause that the detail names, and try again."),
    GUEST_STOPPING(
            "guest-stopping",
            "The VM's guest is being shut down.",
            "Wait, or run qf vm stop VM to stop it by force and leave it off. That loses the guest's unsaved data."),
    SHUTDOWN_IGNORED(
            "shutdown-ignored",
            "The VM's guest has not shut down for the maintenance of its host.",
            "Shut it down from inside, or run virsh destroy VM on HOST, which loses its unsaved data. To ask it"
                    + " again, run qf vm retry VM."),
    MAINTENANCE_RESTART(
            "maintenance-restart",
            "The VM's policy has a drain shut it down, and start it on another host.",
            "No action is needed."),
    MAINTENANCE_STOP(
            "maintenance-stop",
            "The VM's policy keeps it off during the maintenance of its host.",
            "No action is needed. To start it on another host, run qf vm retry VM."),
    CELL_SHUTDOWN(
            "cell-shutdown",
            "The cell is being shut down.",
            "No action is needed. Until the hosts power off, qf cell shutdown --cancel ends it."),
    CELL_DISABLED(
            "cell-disabled",
            "An operator has disabled Quorumfence.",
            "Run qf vm start VM, or let recovery go on with qf cell enable."),
    CELL_OFF(
            "cell-off",
            "The cell was shut down, and no host that powered off for that has booted again.",
            "Power those hosts on, or run qf cell shutdown --cancel. qf vm start VM starts one VM."),
    CELL_STARTING(
            "cell-starting",
            "The cell was shut down, and the VM's host gets 2 minutes to boot.",
            "No action is needed. To start it on another host now, run qf vm retry VM."),
    CRASH_PAUSE(
            "crash-pause",
            "The VM has crashed, and restarts after a pause.",
            "No action is needed. Its log in /var/log/libvirt/qemu may show the cause."),
    RULE_BROKEN(
            "rule-broken",
            "The VM runs against a strict placement rule.",
            "Run qf cell balance, or change the rule with qf vm policy VM."),
    RULE_YIELDED(
            "rule-yielded",
            "The VM shares a host with its spread group, or runs on no preferred host.",
            "Run qf cell balance when the hosts are in service.");

    private final Wording wording;

    RecoveryRefusal(String code, String sentence, String remedy) {
        wording = new Wording(code, sentence, remedy);
    }

    @Override
    public Wording wording() {
        return wording;
    }

    @Override
    public String anchor() {
        return "docs/reference/recovery.md#when-a-vm-does-not-come-back";
    }
}
