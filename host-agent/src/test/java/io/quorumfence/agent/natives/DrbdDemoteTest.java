package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf-drbd-demote} in its own mount namespace, where a script stands for DRBD's tools. */
@Timeout(60)
class DrbdDemoteTest {
    private static final String FROZEN = "role:Primary suspended:quorum";
    private static final String TOOLS = """
            mount -t tmpfs none /usr/local/sbin
            mkdir -p run; mount --bind run /run
            install /dev/stdin /usr/local/sbin/drbdsetup <<END
            #!/bin/sh
            cd '$PWD'
            [ "\\$1" = -p ] && exec cat >>log
            echo "\\$*" >>calls
            chrt -p \\$\\$ | grep -q SCHED_RR && echo \\$1 on \\$(nproc) >>urgent
            case \\$1 in
                events2) cat status; [ ! -e later ] || mv later status ;;
                sh-resources) cat known ;;
                adjust) [ "\\$2" = --skip-disk ] || [ ! -e bad-disk ] || exit 1 ;;
            esac
            case "\\$* " in $REFUSED) exit 17 ;; esac
            END
            ln -s drbdsetup /usr/local/sbin/drbdadm
            ln -s drbdsetup /usr/local/sbin/logger
            # The pipe closes when the work in the background ends.
            { sh "$0" $1 3>&1 || echo $? >code; } | cat
            """;

    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path dir;

    @Test
    void demotes90Of200ResourcesInOnePassAndFailsAllWritesBeforeItReconnectsAny() throws Exception {
        status("status", 200, FROZEN);
        Files.writeString(dir.resolve("known"), names(200));

        List<String> calls = demote(names(90), "nothing");

        assertThat(calls.stream().map(call -> call.split(" ", -1)[0] + " ").collect(Collectors.joining()))
                .isEqualTo("events2 sh-resources " + "disconnect ".repeat(180) + "secondary ".repeat(90)
                        + "del-peer ".repeat(180) + "adjust ");
        assertThat(calls)
                .doesNotHaveDuplicates()
                .contains("disconnect --force r9 2", "secondary --force r9", "adjust --skip-disk " + names(90))
                .noneMatch(call -> call.contains("r100"));
        assertThat(dir.resolve("run/qf-drbd-demote")).isEmptyDirectory();
    }

    @Test
    void goesBeforeOtherProcessesOnlyOnOneProcessorAndUntilTheWritesHaveFailed() throws Exception {
        assumeTrue(new ProcessBuilder("chrt", "--rr", "1", "true").start().waitFor() == 0, "no real-time priority");
        status("status", 1, FROZEN);
        Files.writeString(dir.resolve("known"), "r0");

        assertThat(demote("r0", "nothing")).contains("adjust --skip-disk r0");
        assertThat(Files.readAllLines(dir.resolve("urgent")))
                .containsOnly("events2 on 1", "sh-resources on 1", "disconnect on 1", "secondary on 1");
    }

    @Test
    void leavesAloneWhatHasItsQuorumBackOrCouldNotBeReconnected() throws Exception {
        Files.writeString(
                dir.resolve("status"),
                resource("r0", "role:Primary suspended:no", "Connected")
                        + resource("r1", FROZEN, "Connecting")
                        + resource("r2", FROZEN, "Connecting"));
        Files.writeString(dir.resolve("known"), "r0 r2 r11");

        assertThat(demote("r0 r1 all ../r2 r2", "nothing"))
                .contains("secondary --force r2", "adjust --skip-disk r2")
                .noneMatch(call -> call.matches(".* r[01].*"));
        assertThat(dir.resolve("log")).content().contains("r1 cannot be demoted", "r2 was suspended");
        assertThat(dir.resolve("code")).hasContent("64");
    }

    @Test
    void aResourceThatFailsHoldsUpNoOtherAndIsNotTriedAgainAtOnce() throws Exception {
        status("status", 3, FROZEN);
        Files.writeString(
                dir.resolve("later"),
                resource("r0", FROZEN, "Connecting")
                        + resource("r1", FROZEN, "StandAlone")
                        + resource("r2", "role:Secondary suspended:no", "StandAlone"));
        Files.writeString(dir.resolve("known"), names(3));

        List<String> calls = demote(names(3), "disconnect*r0*|secondary*r1*|adjust*r0*");

        assertThat(calls)
                .filteredOn(call -> call.matches("(secondary|del-peer).*"))
                .containsExactlyInAnyOrder(
                        "secondary --force r1",
                        "secondary --force r2",
                        "del-peer --force r2 1",
                        "del-peer --force r2 2");
        assertThat(calls).containsOnlyOnce("adjust --skip-disk r1", "adjust --skip-disk r2");
        assertThat(dir.resolve("log"))
                .content()
                .contains("r0 may be disconnected. Run: drbdadm adjust --skip-disk r0")
                .contains("r0 cannot be", "r1 cannot be", "r2 was suspended");
        assertThat(demote("r0 r1", "nothing")).isEqualTo(calls);
    }

    /** The real drbdadm attaches disks before it connects, and ends at the first step that fails. */
    @Test
    void reconnectsAResourceWhoseDiskHasFailed() throws Exception {
        status("status", 1, FROZEN);
        Files.writeString(dir.resolve("known"), "r0");
        Files.createFile(dir.resolve("bad-disk"));

        assertThat(demote("r0", "nothing"))
                .filteredOn(call -> call.startsWith("adjust"))
                .hasSize(1);
        assertThat(dir.resolve("log")).content().contains("r0 was suspended").doesNotContain("may be disconnected");
    }

    private List<String> demote(String names, String refused) throws IOException, InterruptedException {
        String script =
                Path.of("src/main/native/drbd_demote.sh").toAbsolutePath().toString();
        ProcessBuilder builder = new ProcessBuilder("unshare", "--mount", "bash", "-ec", TOOLS, script, names);
        builder.directory(dir.toFile()).environment().put("REFUSED", refused);
        assertThat(litter.start(builder).waitFor()).isZero();
        return Files.readAllLines(dir.resolve("calls"));
    }

    private void status(String file, int count, String state) throws IOException {
        Files.writeString(
                dir.resolve(file),
                IntStream.range(0, count)
                        .mapToObj(i -> resource("r" + i, state, "Connecting"))
                        .collect(Collectors.joining()));
    }

    private static String names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "r" + i).collect(Collectors.joining(" "));
    }

    private static String resource(String name, String state, String connection) {
        return """
                exists resource name:%1$s %2$s force-io-failures:no
                exists connection name:%1$s peer-node-id:2 conn-name:kvm3 connection:%3$s role:Unknown
                exists connection name:%1$s peer-node-id:1 conn-name:kvm2 connection:%3$s role:Unknown
                """.formatted(name, state, connection);
    }
}
