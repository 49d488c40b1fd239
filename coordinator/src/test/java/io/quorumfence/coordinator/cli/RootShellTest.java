package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.coordinator.config.CoordinatorList;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which addresses qf cell reboot and qf token try. No ssh runs. */
class RootShellTest {
    @TempDir
    Path directory;

    private RootShell shell(String error) {
        String ssh = """
                for way; do :; done
                echo "${way:-login}" >>"$0"
                [ "$way" != 127.0.1.1 ] || exec sh -es
                echo "%s" >&2
                exit 255
                """.formatted(error);
        return new RootShell(login -> List.of("127.0.0.1", "127.0.1.1"), "sh", "-c", ssh, directory + "/tried");
    }

    @Test
    void aDeadNetworkIsTriedOnce() throws IOException {
        RootShell shell = shell("ssh: connect to host");
        assertThat(shell.overSsh("root@h1", "echo one") + shell.overSsh("root@h1", "echo two"))
                .isEqualTo("one\ntwo\n");
        assertThat(directory.resolve("tried")).hasContent("login\n127.0.0.1\n127.0.1.1\n127.0.1.1");
    }

    @Test
    void aRebootThatMayHaveBegunIsNotRepeated() {
        assertThatThrownBy(() -> shell("Connection closed").overSsh("root@h1", "true"))
                .hasMessage("Connection closed");
        assertThat(directory.resolve("tried")).hasContent("login");
    }

    @Test
    void anAddressThatRefusesTheLoginIsNotPreferred() {
        String ssh = """
                for way; do :; done
                echo "${way:-login}" >>"$0"
                [ -z "$way" ] && echo ssh: connect to host || echo Permission denied
                exit 255
                """;
        RootShell shell = new RootShell(login -> List.of("127.0.0.1"), "sh", "-c", ssh, directory + "/tried");
        for (int call = 0; call < 2; call++) {
            assertThatThrownBy(() -> shell.overSsh("root@h1", "true")).hasMessage("Permission denied");
        }
        assertThat(directory.resolve("tried")).hasContent("login\n127.0.0.1\nlogin\n127.0.0.1");
    }

    @Test
    void theCellFileAndTheListOfCoordinatorsNameTheAddresses() {
        String cell =
                "hosts: [{host: H1, addresses: {a: 127.0.0.1, b: '::1'}}, {host: h2, login: o@b, address: 127.0.0.2}]";
        assertThat(HostLogins.addresses(cell, "root@h1")).containsExactly("127.0.0.1", "::1");
        assertThat(HostLogins.addresses(cell, "o@b")).containsExactly("127.0.0.2");
        assertThat(HostLogins.addresses("", "o@b")).isEmpty();
        String list = "https://127.0.0.1:1 # ssh root@h1 # also https://[::1]:1\nhttps://127.0.0.2:1 # ssh o@b\n";
        assertThat(CoordinatorList.machines(list, "root@h1")).containsExactly("127.0.0.1", "::1");
    }
}
