package io.quorumfence.model.message;

/** Why fencing, a confirmation, a release, or a change of members or VM classes is refused. */
public enum CellRefusal implements RefusalCode {
    HOST_SEEN(
            "host-seen",
            "The host is still sending heartbeats.",
            "Power it off, or wait until its peers no longer see it."),
    AGENT_NOT_AWAY(
            "agent-not-away",
            "A host can be fenced on request only if its agent is away, or its disks or its libvirt hang.",
            "Move the VMs of a working host with qf host drain HOST."),
    HOST_NEEDED(
            "host-needed",
            "Too few other hosts have an agent and storage to do without the host.",
            "Start the other agents, or restore their storages, and try again."),
    ALREADY_PROVEN("already-proven", "The host is already fenced.", "No action is needed."),
    STALE_INCARNATION(
            "stale-incarnation",
            "The host has rejoined since the request was made.",
            "Check the host again, and repeat the request if it still applies."),
    NO_PROOF_IN_TIME(
            "no-proof-in-time",
            "The confirmation did not lead to a proof within 60 s.",
            "Check the quorum storages, then confirm again."),
    NOTHING_TO_RELEASE("nothing-to-release", "The host is not waiting for a release.", "No action is needed."),
    LEASE_RUNNING(
            "lease-running",
            "The suspected host's lease has not expired yet.",
            "No action is needed. Fencing continues when it expires."),
    LOCK_HELD("lock-held", "Another host is fencing the suspected host.", "No action is needed."),
    SEEN_BY_PEER(
            "seen-by-peer",
            "A peer still sees the suspected host.",
            "Check this host's own paths to that host and to the storages."),
    TOO_FEW_OPINIONS(
            "too-few-opinions",
            "Too few hosts confirm that the suspected host is silent.",
            "Bring more hosts back. If a host is powered off, run qf host confirm-dead HOST --why TEXT."),
    CLAIM_LOST("claim-lost", "The fence claim was closed before this host could finish it.", "No action is needed."),
    CLAIM_CLOSED("claim-closed", "The fence claim is closed or belongs to another host.", "No action is needed."),
    CLAIMER_UNFIT(
            "claimer-unfit",
            "A host that is being fenced or has not joined cannot fence another.",
            "No action is needed. Another host takes over."),
    EPOCH_MOVED(
            "epoch-moved",
            "The hosts that count towards a majority changed during the decision.",
            "No action is needed. The agent decides again."),
    POWER_INTENT(
            "power-intent",
            "A power command may still be on its way to the host.",
            "No action is needed. The claim stays until the command has taken effect or expired."),
    FENCE_UNDER_WAY(
            "fence-under-way",
            "A fence claim that concerns the host is open.",
            "Retry when qf status shows that fencing has finished."),
    NOT_CONFIGURED(
            "not-configured",
            "The host is missing from members in agent.yaml, or is not next in that list.",
            "Append it to members on every host, reload the agents and retry."),
    HOST_REMOVED(
            "host-removed",
            "The host was removed from the cell.",
            "Add it again, as docs/reference/members.md describes."),
    STILL_MEMBER(
            "still-member",
            "The host is still a member of the cell.",
            "Remove it first, as docs/reference/members.md describes."),
    VMS_PRESENT("vms-present", "The host has VMs or cannot list them.", "Migrate or stop its VMs, ignored ones too."),
    LAST_HOST("last-host", "No other host of the cell has joined.", "Start another host's agent first."),
    NOT_PROVEN_OFF(
            "not-proven-off",
            "The host's VMs are proven stopped, but the host may still be on.",
            "Make sure that it stays off, then repeat with --off."),
    STORAGES_CHANGING(
            "storages-changing",
            "Another change of the quorum storages has begun.",
            "Finish it by running qf cell apply with the cell file that began it."),
    STORAGES_INVALID(
            "storages-invalid",
            "The cell cannot change to this list of quorum storages.",
            "Add at least one storage, under an id that the cell has never used."),
    NO_NETWORK_LEASE(
            "no-network-lease",
            "A host keeps its lease only through the quorum storages.",
            "Repair its networks, or bring back a majority of the hosts."),
    HOLD_NEEDED(
            "hold-needed",
            "Only the hold keeps the host's lease, so ending it early would stop its VMs.",
            "Restore the host's path to the quorum storages or the other hosts, then release again."),
    TOO_MANY_IGNORED("too-many-ignored", "The cell has reached its limit of ignored VMs.", "Protect another VM first."),
    TOO_MANY_LEAVING(
            "too-many-leaving",
            "Too many VMs are becoming protected at once.",
            "Retry when qf vms shows them as protected."),
    STILL_IGNORED("still-ignored", "The VM's class is still ignore.", "Run qf vm class VM protected --why TEXT first.");

    private final Wording wording;

    CellRefusal(String code, String sentence, String remedy) {
        wording = new Wording(code, sentence, remedy);
    }

    @Override
    public Wording wording() {
        return wording;
    }

    @Override
    public String anchor() {
        return "docs/reference/refusals.md#fencing-members-and-classes";
    }
}
