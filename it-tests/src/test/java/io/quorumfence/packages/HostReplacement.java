package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;

/** What an administrator does on kvm2, which has neither the cell file nor the keys. Each step needs a healthy cell. */
final class HostReplacement {
    private HostReplacement() {}

    /** kvm1 dies with the cell file and the key directory. Its VM restarts elsewhere, and no VM stops after that. */
    static void replaceFirstHost(SystemdCell cell) {
        SystemdHost first = cell.host(1);
        SystemdHost second = cell.host(2);
        Map<String, Long> survivors = cell.qemuPids();
        survivors.remove("kvm1/vm1");
        second.run("cp -r /etc/quorumfence/tls /root/old-tls");
        assertThat(readsStatus(second, "/root/old-tls")).isTrue();
        first.powerOff();
        first.wipe();
        first.powerOn();
        first.install(SystemdCell.CURRENT);
        first.run("systemctl mask quorumfence-classes");
        second.await("{ virsh list; ssh kvm3 virsh list; } | grep -q 'vm1.*running'");
        Map<String, Long> vms = cell.qemuPids();

        second.acceptNewHostKey(first);
        assertThat(second.run("! qf cell rejoin kvm1")).contains("If they are lost, add --replace-authority");
        assertThat(second.run("qf cell rejoin kvm1 --replace-authority --keys /run/cell1-keys; rm -r /run/cell1-keys"))
                .contains("Host kvm1 is back in the cell");

        assertThat(readsStatus(second, "/root/old-tls")).isFalse();
        assertThat(readsStatus(first, "/etc/quorumfence/tls")).isTrue();
        cell.awaitHealthy();
        assertThat(first.run("qf cell apply")).contains("Nothing to do");
        assertThat(cell.qemuPids()).isEqualTo(vms).containsAllEntriesOf(survivors);
    }

    /** Ctrl-C ends the first attempt. The doctor then logs in to every fence helper. */
    static void rotateFencingKey(SystemdCell cell) {
        SystemdHost second = cell.host(2);
        Map<String, Long> vms = cell.qemuPids();
        String login = "ssh -nT -oBatchMode=yes -oIdentitiesOnly=yes -i /root/old.key quorumfence-fence@kvm3 || true";
        assertThat(second.run("cp -p /etc/quorumfence/ssh.key /root/old.key; " + login))
                .doesNotContain("Permission denied");
        assertThat(second.run("""
                        touch /root/said
                        { for i in $(seq 600); do ! grep -q 'key on kvm1' /root/said || break; sleep 0.2; done
                          printf '\\003'; } |
                            env --default-signal script -qfc 'exec qf cell apply --rotate-ssh-key' /root/said
                        ssh kvm1 'while pgrep -f "[c]ell restart" >/dev/null; do sleep 1; done'"""))
                .contains("Stopped in step 2 of 5", "SSH fencing works")
                .doesNotContain("without a prompt");

        assertThat(second.run("qf cell apply")).contains("rotation of the SSH fencing key is unfinished");

        assertThat(second.run(login)).contains("Permission denied");
        assertThat(second.run("qf doctor || [ $? = 1 ]")).contains("equal on the 3 hosts");
        assertThat(cell.qemuPids()).isEqualTo(vms);
    }

    /** Whether the agent of kvm3 accepts the host certificate in this directory. */
    private static boolean readsStatus(SystemdHost from, String tls) {
        return from.attempt("cd " + tls + "; curl -fsS -o /dev/null --cacert /etc/quorumfence/tls/ca.pem"
                                + " --cert host.pem --key host.key https://kvm3:7443/v1/status")
                        .code()
                == 0;
    }
}
