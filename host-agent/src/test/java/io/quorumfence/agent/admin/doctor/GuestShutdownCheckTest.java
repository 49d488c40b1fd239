package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GuestShutdownCheckTest {
    private static final String DEBIAN_SETTINGS = "etc/default/libvirt-guests";
    private static final String PARALLEL = "PARALLEL_SHUTDOWN=90\n";

    @TempDir
    private Path root;

    /** As on Debian. */
    private final Map<String, String> systemd = new HashMap<>(Map.of(
            "ActiveState", "active",
            "UnitFileState", "enabled",
            "TimeoutStopUSec", "infinity",
            "JobTimeoutUSec", "30min",
            "Environment", "QF_DRAIN_WAIT=600"));

    private int runningVms = 90;

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text, StandardCharsets.ISO_8859_1);
    }

    /** The last assignment is that of the script's own shutdown command. */
    private static String script(String standard, String directory) {
        return "ON_SHUTDOWN=\"" + standard + "\"\nSHUTDOWN_TIMEOUT=300\nPARALLEL_SHUTDOWN=0\n. \"$sysconfdir\"/"
                + directory + "/libvirt-guests\n    shutdown)\n        ON_SHUTDOWN=\"shutdown\"\n";
    }

    private List<Finding> findings() {
        return GuestShutdownCheck.of(root, (unit, property) -> systemd.getOrDefault(property, ""), runningVms);
    }

    private Finding finding() {
        assertThat(findings()).hasSize(1);
        return findings().get(0);
    }

    private Finding onDebian(String settings) throws IOException {
        write("usr/lib/libvirt/libvirt-guests.sh", script("shutdown", "default"));
        write(DEBIAN_SETTINGS, PARALLEL + settings);
        return finding();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "#ON_SHUTDOWN=suspend\n# gr\u00fc\u00dfe\n",
                "ON_SHUTDOWN=suspend\nON_SHUTDOWN='shutdown' # not suspend\n",
                "  export ON_SHUTDOWN=\"shutdown\";"
            })
    void acceptsAShutdown(String settings) throws IOException {
        assertThat(onDebian(settings).level()).isEqualTo(Finding.Level.OK);
    }

    /** The shell keeps a carriage return in the value. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ON_SHUTDOWN=suspend",
                "ON_SHUTDOWN=shutdown\nON_SHUTDOWN=\"suspend\"\n",
                "ON_SHUTDOWN=\n",
                "ON_SHUTDOWN=Shutdown\n",
                "ON_SHUTDOWN=shutdown\r\n"
            })
    void warnsOfEveryValueForWhichTheScriptSaves(String settings) throws IOException {
        Finding finding = onDebian(settings);
        assertThat(finding.level()).isEqualTo(Finding.Level.WARN);
        assertThat(finding.remedy()).endsWith(DEBIAN_SETTINGS);
    }

    @Test
    void warnsOfUpstreamsDefaultUntilTheFileThatItReadsChangesIt() throws IOException {
        write("usr/libexec/libvirt-guests.sh", script("suspend", "sysconfig"));
        write(DEBIAN_SETTINGS, "ON_SHUTDOWN=shutdown\n");
        write("etc/sysconfig/libvirt-guests", PARALLEL);
        assertThat(finding().text()).contains("ON_SHUTDOWN=suspend by default");
        assertThat(finding().remedy()).endsWith("etc/sysconfig/libvirt-guests");
        write("etc/sysconfig/libvirt-guests", PARALLEL + "ON_SHUTDOWN=shutdown\n");
        assertThat(finding().level()).isEqualTo(Finding.Level.OK);
    }

    @Test
    void saysNothingWithoutTheScript() throws IOException {
        write(DEBIAN_SETTINGS, "ON_SHUTDOWN=suspend\n");
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PARALLEL_SHUTDOWN=0   | 1 VM at a time, and 90 run here
            PARALLEL_SHUTDOWN=89  | 89 VMs at a time
            PARALLEL_SHUTDOWN=yes | 1 VM at a time
            SHUTDOWN_TIMEOUT=0    | waits without a limit
            SHUTDOWN_TIMEOUT=1200 | after up to 600 s of migrations, but systemd forces the shutdown after 1800 s
            SHUTDOWN_TIMEOUT=5m   | not a number
            """)
    void theAdvisedSettingEndsEachWarning(String setting, String text) throws IOException {
        Finding warning = onDebian(setting);
        assertThat(warning.level()).isEqualTo(Finding.Level.WARN);
        assertThat(warning.text()).contains(text);
        String advised = warning.remedy().replaceFirst(".* set (\\S+) in .*", "$1");
        assertThat(onDebian(setting + "\n" + advised).level()).isEqualTo(Finding.Level.OK);
    }

    @Test
    void oneVmAtATimeIsOnlyANoteWhileOneRuns() throws IOException {
        runningVms = 1;
        assertThat(onDebian("PARALLEL_SHUTDOWN=0").level()).isEqualTo(Finding.Level.NOTE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ActiveState     | inactive | is inactive    | systemctl enable --now
            UnitFileState   | disabled | is not enabled | systemctl enable --now
            UnitFileState   | masked   | is not enabled | systemctl unmask
            TimeoutStopUSec | 1min 30s | after 90 s     | TimeoutStopSec=0
            JobTimeoutUSec  | 10min    | after 600 s    | lower QF_DRAIN_WAIT
            """)
    void warnsIfSystemdWouldNotLetTheScriptFinish(String property, String value, String text, String remedy)
            throws IOException {
        systemd.put(property, value);
        Finding warning = onDebian("");
        assertThat(warning.text()).contains(text);
        assertThat(warning.remedy()).contains(remedy);
    }

    @Test
    void judgesOnlyTheSettingsWithoutSystemd() throws IOException {
        systemd.clear();
        assertThat(onDebian("").level()).isEqualTo(Finding.Level.OK);
    }
}
