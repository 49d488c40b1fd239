package io.quorumfence.agent.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GuestShutdownCheckTest {
    private static final String DEBIAN_SETTINGS = "etc/default/libvirt-guests";

    @TempDir
    private Path root;

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text, StandardCharsets.ISO_8859_1);
    }

    /** The last assignment is that of the script's own shutdown command. */
    private static String script(String standard, String directory) {
        return "ON_SHUTDOWN=\"" + standard + "\"\n. \"$sysconfdir\"/" + directory
                + "/libvirt-guests\n    shutdown)\n        ON_SHUTDOWN=\"shutdown\"\n";
    }

    private Finding finding() {
        return GuestShutdownCheck.of(root).orElseThrow();
    }

    private Finding onDebian(String settings) throws IOException {
        write("usr/lib/libvirt/libvirt-guests.sh", script("shutdown", "default"));
        write(DEBIAN_SETTINGS, settings);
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
        assertThat(finding().text()).contains("ON_SHUTDOWN=suspend by default");
        assertThat(finding().remedy()).endsWith("etc/sysconfig/libvirt-guests");
        write("etc/sysconfig/libvirt-guests", "ON_SHUTDOWN=shutdown\n");
        assertThat(finding().level()).isEqualTo(Finding.Level.OK);
    }

    @Test
    void saysNothingWithoutTheScript() throws IOException {
        write(DEBIAN_SETTINGS, "ON_SHUTDOWN=suspend\n");
        assertThat(GuestShutdownCheck.of(root)).isEmpty();
    }
}
