package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Which resources the helper demotes. A script stands for DRBD's tools, plain files for the devices, and a withheld
 * FUSE write for DRBD's suspension. Each program has its own mount namespace.
 */
@Timeout(60)
class FenceHelperDrbdTest {
    private static final String FROZEN = "role:Primary suspended:quorum force-io-failures:no";

    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path dir;

    @Test
    void demotesOnlyTheFrozenResourcesOfAKilledVmEvenIfAnEarlierHelperKilledIt() throws Exception {
        StuckStorage storage = new StuckStorage(litter, dir);
        FenceHost host = new FenceHost(litter, dir);
        String vm = FenceHost.newVm();
        storage.withhold();
        isolated(
                """
                mount -t tmpfs none /dev
                for minor in 1000 {1..9}; do exec {fd}<>/dev/drbd$minor; done
                : >/dev/drbd20; exec {fd}</dev/drbd20
                """,
                List.of(
                        dir + "/qemu-system-test",
                        "-uuid",
                        vm,
                        "--write",
                        storage.file().toString()));
        storage.awaitHeld();

        Files.writeString(dir.resolve("status"), resource("cut-short", FROZEN, 1000));
        Process first = fence(host, vm);
        Litter.await(
                "the helper has asked twice",
                () -> dir.resolve("asked").toFile().length() >= 2);
        first.destroyForcibly().waitFor();

        Files.writeString(
                dir.resolve("status"),
                resource("other-vm", FROZEN, 100)
                        + resource("read-only", FROZEN, 20)
                        + resource("shared", FROZEN, 1, 101)
                        + resource("healthy", FROZEN.replace("quorum", "no"), 2)
                        + resource("by-hand", FROZEN.replace("quorum", "user,quorum"), 3)
                        + resource("fencing", FROZEN.replace("quorum", "fencing"), 4)
                        + resource("secondary", FROZEN.replace("Primary", "Secondary"), 5)
                        + resource("too-old", "role:Primary suspended:quorum", 6)
                        + resource("diskless", FROZEN.replace("quorum", "no-data,quorum"), 7)
                        + resource("two-volumes", FROZEN, 8, 9)
                        + Files.readString(Path.of(getClass()
                                .getResource("/drbd/9.3.3/suspend-io/kvm1.events")
                                .toURI())));
        Process second = fence(host, vm);
        Litter.await("the helper demotes", () -> Files.exists(dir.resolve("logged")));
        storage.release();

        FenceHost.answer(second);
        assertThat(host.fence(vm).verdict()).isEqualTo("confirmedDead");
        assertThat(Files.readAllLines(dir.resolve("calls")))
                .filteredOn(call -> call.startsWith("adjust"))
                .containsExactly("adjust --skip-disk diskless two-volumes r0");
        assertThat(host.run().resolve("drbd")).isEmptyDirectory();
    }

    private static String resource(String name, String state, int... minors) {
        return IntStream.of(minors)
                .mapToObj(minor -> "exists device name:" + name + " minor:" + minor + " quorum:no\n")
                .collect(Collectors.joining("", "exists resource name:" + name + " " + state + "\n", ""));
    }

    private Process fence(FenceHost host, String vm) throws IOException {
        return isolated("""
                mount -t tmpfs none /usr/local/sbin
                mount -t tmpfs none /run
                install /dev/stdin /usr/local/sbin/drbdsetup <<'END'
                #!/bin/sh
                cd '%s'
                case $* in
                    'events2 --now all') cat status; echo >>asked ;;
                    sh-resources) sed -n 's/^exists resource name:\\([^ ]*\\).*/\\1/p' status ;;
                    -p*) cat >/dev/null; echo >>logged ;;
                    *) echo "$*" >>calls ;;
                esac
                END
                ln -s drbdsetup /usr/local/sbin/drbdadm
                ln -s drbdsetup /usr/local/sbin/logger
                exec <<<'%s'
                """.formatted(dir, FenceHost.line(FenceHost.COUNTER, vm)), host.command());
    }

    private Process isolated(String preparation, List<String> command) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("unshare", "--mount", "bash", "-ec", preparation + "exec \"$@\"", "-"));
        words.addAll(command);
        return litter.start(new ProcessBuilder(words));
    }
}
