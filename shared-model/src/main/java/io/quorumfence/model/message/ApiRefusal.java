package io.quorumfence.model.message;

/** Why a call to a coordinator or an agent was not carried out. These are not verdicts on a start. */
public enum ApiRefusal implements RefusalCode {
    BAD_REQUEST("bad-request", "The request is invalid.", "Correct what the detail names."),
    NOT_FOUND("not-found", "No such resource.", "Check the path against /openapi.yaml."),
    METHOD_NOT_ALLOWED(
            "method-not-allowed", "The path does not support this method.", "Check the method against /openapi.yaml."),
    NOT_ACCEPTABLE(
            "not-acceptable",
            "The server cannot answer in the requested media type.",
            "Send Accept: application/json."),
    UNSUPPORTED_MEDIA_TYPE("unsupported-media-type", "The body is not JSON.", "Send Content-Type: application/json."),
    BODY_TOO_LARGE("body-too-large", "The body is too large.", "Split the request."),
    UNAUTHENTICATED(
            "unauthenticated",
            "The request has no valid credentials.",
            "Send a token or a client certificate that the coordinator accepts."),
    FORBIDDEN("forbidden", "The caller may not do this.", "Use credentials with a role that allows it."),
    FOREIGN_ORIGIN(
            "foreign-origin",
            "Another web site sent the request.",
            "Use the coordinator's own page, or a client that is not a browser."),
    RATE_LIMITED("rate-limited", "The caller has sent too many requests.", "Retry in a second."),
    TOO_MANY_REQUESTS("too-many-requests", "Too many requests are pending.", "Retry when some have been decided."),
    TOO_MANY_VIEWERS("too-many-viewers", "Too many live pages are open.", "Close one and reload."),
    TOO_MANY_VMS(
            "too-many-vms", "The host has more VMs than one call can take.", "Name the VMs in vms, in several calls."),
    BUSY("busy", "Too many requests are waiting for the agent.", "Retry in a second."),
    UNKNOWN_HOST("unknown-host", "The cell has no such host.", "Check the name with qf hosts."),
    CELL_UNKNOWN("cell-unknown", "No configured cell fits the request.", "Name a cell of coordinator.yaml."),
    UNKNOWN_VM("unknown-vm", "The coordinator knows no such VM.", "Check the name with qf vms."),
    UNKNOWN_REQUEST("unknown-request", "No request has this id.", "Send the request again with the same id."),
    UNKNOWN_PERMIT("unknown-permit", "No open permit has this id.", "Check the id with qf status."),
    REQUEST_ID_CONFLICT(
            "request-id-conflict", "The request id was used for another VM, host or cell.", "Use a new request id."),
    CANCEL_IN_PROGRESS("cancel-in-progress", "The request is being cancelled.", "Retry in a second."),
    NOT_ENDED("not-ended", "No agent could end the permit.", "Check the agents and the quorum storages, then retry."),
    HOST_ANSWERS(
            "host-answers",
            "The host's agent answers, so the host has not lost its VMs.",
            "Drain the host, or name the VMs in vms."),
    VM_LIST_UNKNOWN("vm-list-unknown", "No agent knows which VMs the host had.", "Name the VMs in vms."),
    VM_LIST_CUT("vm-list-cut", "The host's last heartbeat does not list all its VMs.", "Name the VMs in vms."),
    NO_AGENTS(
            "no-agents",
            "No agent of the cell answers.",
            "Check that the agents run and that the coordinator reaches their HTTPS port."),
    CLOUD_UNREAD(
            "cloud-unread",
            "The coordinator cannot read the cloud's hosts and VMs.",
            "Run qf cloudstack, and correct what it reports."),
    AGENT_SILENT(
            "agent-silent",
            "An agent does not answer.",
            "Check that it runs and that the coordinator reaches its HTTPS port."),
    AGENT_UNREADABLE(
            "agent-unreadable",
            "An agent's answer cannot be read.",
            "Read that agent's log, and compare its version with the coordinator's."),
    AGENT_TOO_OLD(
            "agent-too-old",
            "An agent is too old for this request.",
            "Upgrade its host to 0.6.0, and then to this release."),
    VERSION_MISMATCH(
            "version-mismatch", "Two agents use incompatible protocol versions.", "Upgrade both to the same release."),
    RECOVERY_OFF(
            "recovery-off",
            "Automatic recovery is off for this cell.",
            "Set recovery.mode in coordinator.yaml and restart the coordinator."),
    VM_NOT_DOWN(
            "vm-not-down",
            "The VM runs, or its host is not proven to have failed.",
            "Stop the VM first, or wait until its host is fenced."),
    VM_STOPPED("vm-stopped", "The VM is already stopped and stays off.", "No action is needed."),
    HISTORY_UNAVAILABLE(
            "history-unavailable",
            "The coordinator cannot read its history.",
            "Check the disk that holds its SQLite file."),
    GATE_STOPPED(
            "gate-stopped",
            "The coordinator has stopped deciding after a fault.",
            "Read its log and restart it, or use another coordinator."),
    INTERNAL("internal", "An internal error occurred.", "Read the server's log, and report the error.");

    private final Wording wording;

    ApiRefusal(String code, String sentence, String remedy) {
        wording = new Wording(code, sentence, remedy);
    }

    @Override
    public Wording wording() {
        return wording;
    }

    @Override
    public String anchor() {
        return "docs/reference/refusals.md#api-errors";
    }
}
