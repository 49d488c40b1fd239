package io.quorumfence.agent.vm.host.domain;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.domain.DomainEnds.Asker;
import io.quorumfence.agent.vm.host.port.Hypervisor.End;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DomainEndsTest {
    private static final String START = "2026-01-01 10:00:01.000+0000: starting up libvirt version: 9.0.0\n";
    private static final String BY_LIBVIRT = signal("15 from pid 7 (/usr/sbin/libvirtd)");
    private static final String BY_SHELL = signal("15 from pid 9 (-bash)");
    private static final String BY_UNNAMED = signal("15 from pid 9 (<unknown process>)");
    private static final Optional<End> SHUTDOWN = Optional.of(End.STOPPED);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path root;

    private static String signal(String rest) {
        return "2026-01-01T10:00:02.000000Z qemu-system-x86_64: terminating on signal " + rest + "\n";
    }

    private static String end(String reason) {
        return "2026-01-01 10:00:03.000+0000: shutting down, reason=" + reason + "\n";
    }

    private Path write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        return Files.writeString(root.resolve(file), text);
    }

    private DomainEnds log(String text) throws IOException {
        Files.setLastModifiedTime(write("var/log/libvirt/qemu/v.log", text), FileTime.fromMillis(2_000));
        return new DomainEnds(root, "v");
    }

    private void daemon(int pid, long startedMs) throws IOException {
        write("proc/" + pid + "/comm", "virtqemud\n");
        Files.setLastModifiedTime(write("run/virtqemud.pid", String.valueOf(pid)), FileTime.fromMillis(startedMs));
    }

    private Optional<End> ofLog(String text) throws IOException {
        return log(text).end(Optional.empty(), Asker.UNKNOWN);
    }

    @Test
    void readsOnlyTheLatestRunsEndFromTheLog() throws IOException {
        assertThat(ofLog(end("crashed"))).contains(End.CRASHED);
        assertThat(ofLog(BY_SHELL + end("crashed") + START)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "15 from pid 7 (/usr/sbin/libvirtd), STOPPED",
        "15 from pid 7 (/usr/sbin/virtqemud), STOPPED",
        "15 from pid 7 (<unknown process>), STOPPED",
        "15 from pid 9 (<unknown process>), CRASHED",
        "15 from pid 1 (/sbin/init), CRASHED",
        "15, CRASHED",
        "2, CRASHED",
        "1 from pid 7 (<unknown process>), CRASHED"
    })
    void theSenderOfTheSignalDecidesInEverySource(String sent, End expected) throws IOException {
        daemon(7, 1_000);
        String text = START + signal(sent) + end("shutdown");
        assertThat(ofLog(text)).contains(expected);
        assertThat(log(text).end(SHUTDOWN, Asker.UNKNOWN)).contains(expected);
        assertThat(log(text).end(SHUTDOWN, Asker.HOST)).contains(expected);
    }

    @Test
    void libvirtsOwnSignalDoesNotHideAnEarlierOne() throws IOException {
        assertThat(ofLog(START + BY_SHELL + BY_LIBVIRT + end("shutdown"))).contains(End.CRASHED);
    }

    @Test
    void aDestroyAQuitAndAGuestsPowerOffStayStops() throws IOException {
        assertThat(ofLog(START + BY_SHELL + end("destroyed"))).contains(End.DESTROYED);
        assertThat(log(START + end("shutdown")).end(SHUTDOWN, Asker.HOST)).contains(End.STOPPED);
        assertThat(log(START + BY_SHELL).end(SHUTDOWN, Asker.GUEST)).contains(End.STOPPED);
    }

    @Test
    void anUnnamedSenderMayHaveBeenAnEarlierDaemon() throws IOException {
        daemon(7, 3_000);
        String text = START + BY_UNNAMED + end("shutdown");
        assertThat(ofLog(text)).isEmpty();
        assertThat(log(text).end(SHUTDOWN, Asker.UNKNOWN)).contains(End.CRASHED);
    }

    @Test
    void theEventDecidesWhereTheLogHasMissedTheEnd() throws IOException {
        assertThat(log(START).end(SHUTDOWN, Asker.HOST)).contains(End.CRASHED);
        assertThat(log(START).end(SHUTDOWN, Asker.UNKNOWN)).contains(End.STOPPED);
    }

    @Test
    void withoutLibvirtOnlyAQemuThatLibvirtDidNotEndHasCrashed() throws IOException {
        assertThat(new DomainEnds(root, "v").hasCrashed()).as("no log").isFalse();
        for (String crashed :
                List.of(START, BY_LIBVIRT + end("destroyed") + START, START + end("crashed"), START + BY_SHELL)) {
            assertThat(log(crashed).hasCrashed()).as(crashed).isTrue();
        }
        for (String other : List.of(
                "", START + BY_LIBVIRT, START + BY_UNNAMED, START + end("destroyed"), START + end("migrated"))) {
            assertThat(log(other).hasCrashed()).as(other).isFalse();
        }
    }
}
