package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.doctor.Finding.Level;
import io.quorumfence.agent.host.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SelinuxCheckTest {
    private static final long NOW_S = 1_800_000_000;
    private static final Path RUN = Path.of("/run/quorumfence");
    private static final String LOAD = "/usr/libexec/quorumfence/qf-selinux load";
    private static final String SOCKET = avc("quorumfence", "virtqemud_t", "name=\"hook.sock\"", "var_run_t");
    private static final String PERMITTED = SOCKET.replace("permissive=0", "permissive=1");

    @TempDir
    private Path root;

    private final Map<String, String> outputs = new HashMap<>(Map.of(
            "semodule", "200 quorumfence       cil\n100 virt              pp\n",
            "stat", "system_u:object_r:quorumfence_hook_run_t:s0\n",
            "journalctl", "-- No entries --\n"));

    @BeforeEach
    void enforce() throws IOException {
        write("sys/fs/selinux/enforce", "1");
        write("proc/stat", "cpu 1 2 3\nbtime 1000\n");
        write("usr/libexec/quorumfence/qf-selinux", "");
    }

    private Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setLastModifiedTime(Files.writeString(file, text), FileTime.fromMillis(NOW_S * 1000));
    }

    private static String avc(String program, String source, String object, String target) {
        return "avc:  denied  { write } for  pid=71 comm=\"" + program + "\" " + object + " scontext=system_u:system_r:"
                + source + ":s0-s0:c0.c1023 tcontext=system_u:object_r:" + target + ":s0 tclass=sock_file permissive=0";
    }

    private static String line(String type, long ageS, String text) {
        return "type=" + type + " msg=audit(" + (NOW_S - ageS) + ".120:77): " + text + "\n";
    }

    private List<Finding> findings(Path run) {
        return new SelinuxCheck(
                        root,
                        words -> outputs.containsKey(words.get(0))
                                ? new ProgramRun(0, outputs.get(words.get(0)), "")
                                : new ProgramRun(1, "", "no access"),
                        Instant.ofEpochSecond(NOW_S))
                .findings(run);
    }

    private Finding finding() {
        assertThat(findings(RUN)).hasSize(1);
        return findings(RUN).get(0);
    }

    private Finding after(String log) throws IOException {
        write("var/log/audit/audit.log", log);
        return finding();
    }

    @Test
    void saysNothingWithoutSelinux() throws IOException {
        assertThat(finding().level()).isEqualTo(Level.OK);
        Files.delete(root.resolve("sys/fs/selinux/enforce"));
        assertThat(findings(RUN)).isEmpty();
    }

    @Test
    void explainsAnEnforcedDenialBeforeLaterPermittedOnes() throws IOException {
        write("var/log/audit/audit.log.1", line("AVC", 60, SOCKET));
        assertThat(after(line("AVC", 5, PERMITTED).repeat(300)))
                .isEqualTo(Finding.fail(
                        "selinux",
                        "at 2027-01-15T07:59:00Z SELinux denied the hook (virtqemud_t) 'write' on sock_file hook.sock"
                                + " (var_run_t) (one of 301 denials). As a result, an enforcing hook can refuse every"
                                + " start, failover and migration to this host; running VMs go on",
                        LOAD + "; if the denial returns, see docs/reference/host-systems.md#selinux"));
    }

    @Test
    void aPermissiveDomainWarnsAndAPermissiveHostOnlyNotes() throws IOException {
        assertThat(after(line("AVC", 5, PERMITTED)).shown()).contains("WARN", "would have denied", "Nothing failed");
        write("sys/fs/selinux/enforce", "0");
        assertThat(finding().level()).isEqualTo(Level.NOTE);
    }

    @Test
    void aDenialIsOldAfterADayAPolicyChangeOrABoot() throws IOException {
        String denial = line("AVC", 60, SOCKET);
        assertThat(after(line("AVC", 90_000, SOCKET)).shown()).contains("NOTE", "old");
        assertThat(after(denial + line("MAC_POLICY_LOAD", 30, "lsm=selinux res=1"))
                        .level())
                .isEqualTo(Level.NOTE);
        assertThat(after(line("MAC_POLICY_LOAD", 90, "lsm=selinux res=1") + denial)
                        .level())
                .isEqualTo(Level.FAIL);
        write("proc/stat", "btime " + (NOW_S - 30));
        assertThat(finding().level()).isEqualTo(Level.NOTE);
    }

    @ParameterizedTest
    @CsvSource({
        "quorumfence, virtqemud_t, name=\"1\" dev=\"proc\", init_t, refuse every start",
        "rpc-virtqemud, virtqemud_t, name=\"qf-hook\", user_tmp_t, refuse every start",
        "rpc-virtqemud, virtqemud_t, dest=16514, virt_port_t, migrations from or to",
        "qemu-kvm, svirt_t, name=\"own.key\", admin_home_t, migrations from or to",
        "qf-fence-shell, user_t, capability=6, user_t, over SSH",
        "rpc-virtnetwork, virtnetworkd_t, name=\"812\" dev=\"proc\", unconfined_service_t, libvirt can refuse",
        "qf-lane, init_t, path=2F6D792064C3A9, nfs_t, /my dé",
        "httpd, httpd_t, name=\"hook.sock\", var_run_t, no denial",
        "quorumfence, svirt_t, name=\"qf-test.qcow2\", nfs_t, no denial",
        "sshd, sshd_t, name=\"authorized_keys\" ino=0, nfs_t, no denial"
    })
    void saysWhatFollows(String program, String source, String object, String target, String text) throws IOException {
        assertThat(after(line("AVC", 5, avc(program, source, object, target))).text())
                .contains(text);
    }

    @Test
    void knowsTheFenceAccountsKeysByTheirInode() throws IOException {
        Object inode = Files.getAttribute(write("etc/quorumfence/fence/.ssh/authorized_keys", ""), "unix:ino");
        String denial = avc("sshd", "sshd_t", "name=\"authorized_keys\" ino=" + inode, "default_t");
        assertThat(after(line("AVC", 5, denial)).shown()).contains("WARN", "over SSH");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1799999999.120345 kvm1 audit[71]: AVC ",
                "1799999999.120345 kvm1 kernel: audit: type=1400 audit(1799999999.120:5): "
            })
    void readsTheJournalWithoutAuditd(String head) {
        outputs.put("journalctl", head + SOCKET);
        assertThat(finding().level()).isEqualTo(Level.FAIL);
    }

    @Test
    void skipsQuotedGrantedAndCutRecords() throws IOException {
        String denial = line("AVC", 5, SOCKET);
        assertThat(after(line("USER_CMD", 5, "msg='" + denial)
                                + denial.replace("denied", "granted")
                                + denial.substring(0, 170))
                        .level())
                .isEqualTo(Level.OK);
    }

    @Test
    void readsTheEndOfALargeLog() throws IOException {
        assertThat(after("\0".repeat(9 << 20) + "\nnode=kvm1 " + line("AVC", 5, SOCKET))
                        .level())
                .isEqualTo(Level.FAIL);
    }

    @Test
    void noticesAMissingOrDisabledModule() {
        outputs.put("semodule", "400 quorumfence-local pp\n");
        assertThat(finding().shown()).contains("WARN", "not loaded", LOAD);
        outputs.put("semodule", "200 quorumfence       cil disabled\n");
        assertThat(finding().remedy()).isEqualTo("semodule -e quorumfence; " + LOAD);
    }

    @Test
    void noticesAWrongLabel() {
        outputs.put("stat", "system_u:object_r:var_run_t:s0\n");
        assertThat(finding().shown()).contains("WARN", "hook.sock has the label var_run_t", LOAD);
        assertThat(findings(Path.of("/run/other")).get(0).remedy()).contains("only run: /run/quorumfence");
    }

    @Test
    void whatItCannotReadIsNotOk() {
        outputs.clear();
        assertThat(findings(RUN))
                .hasSize(2)
                .allSatisfy(found -> assertThat(found.shown()).contains("WARN", "no access"));
    }
}
