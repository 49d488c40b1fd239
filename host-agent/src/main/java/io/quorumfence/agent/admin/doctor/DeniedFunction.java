package io.quorumfence.agent.admin.doctor;

import java.util.Optional;
import java.util.regex.Pattern;

/** What a denial of SELinux can break in Quorumfence, so that {@code qf doctor} can name the consequence. */
enum DeniedFunction {
    HOOK("an enforcing hook can refuse every start, failover and migration to this host; running VMs go on"),
    SSH_FENCING("other hosts may be unable to fence this one over SSH, so its VMs wait for a slower proof"),
    MIGRATION("migrations from or to this host can fail, and their VMs stay where they are"),
    LIBVIRT("if that process is the agent, libvirt can refuse it, and recovery then starts no VM here"),
    OTHER("if a service of Quorumfence depends on that, it can fail; the other checks show whether one has");

    private static final Pattern OUR_FILE = Pattern.compile("quorumfence|(^|/)qf-");
    private static final Pattern HOOK_FILE = Pattern.compile("qf-hook$|(^|/)(qemu\\.d(/quorumfence)?|hook\\.sock)$");
    private static final Pattern KEY_FILE = Pattern.compile("^/etc/pki/.*quorumfence|^(own\\.key|trusted\\.pem)$");

    final String consequence;

    DeniedFunction(String consequence) {
        this.consequence = consequence;
    }

    /**
     * Empty if the denial does not concern us.
     *
     * @param fenceKeysInode tells the fence account's authorized_keys from others, since most records have no path
     */
    static Optional<DeniedFunction> of(SelinuxLog.Denial denial, String fenceKeysInode) {
        String program = denial.field("comm");
        String object = denial.object();
        boolean isLibvirt = denial.source().startsWith("virt");
        boolean isGuest = denial.source().startsWith("svirt");
        boolean isOurFile = OUR_FILE.matcher(object).find() || denial.target().startsWith("quorumfence");
        // The hook's process has the name of the link that libvirt runs.
        if (isLibvirt
                && (program.matches("quorumfence|qf-hook")
                        || HOOK_FILE.matcher(object).find())) {
            return Optional.of(HOOK);
        }
        if ((isLibvirt || isGuest)
                && (KEY_FILE.matcher(object).find() || denial.target().matches("virt(_migration)?_port_t"))) {
            return Optional.of(MIGRATION);
        }
        if (program.startsWith("qf-fence-")
                || (program.startsWith("sshd") && isOurFile)
                || (object.equals("authorized_keys") && denial.field("ino").equals(fenceKeysInode))) {
            return Optional.of(SSH_FENCING);
        }
        if (isLibvirt
                && denial.target().equals("unconfined_service_t")
                && denial.field("dev").equals("proc")) {
            return Optional.of(LIBVIRT);
        }
        return !isGuest && (isOurFile || program.matches("\\(?qf-.*")) ? Optional.of(OTHER) : Optional.empty();
    }
}
