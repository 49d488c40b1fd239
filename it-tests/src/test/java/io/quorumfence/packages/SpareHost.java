package io.quorumfence.packages;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Facility;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * This machine over again, to install packages on: all its files through an overlay in memory, processes and network
 * of its own. Nothing of it is left once the test has ended, however it ends.
 */
final class SpareHost implements AutoCloseable {
    private static final String BOOT = """
            set -e
            mount --make-rprivate /
            mount -t tmpfs spare /mnt
            mkdir /mnt/upper /mnt/work /mnt/root
            mount -t overlay spare -o lowerdir=/,upperdir=/mnt/upper,workdir=/mnt/work /mnt/root
            cd /mnt/root
            rm -rf etc/dpkg/dpkg.cfg.d # small images leave documentation out
            mount -t proc proc proc
            mount -t tmpfs run run
            mount --rbind /dev dev
            mkdir -p run/sshd run/packages run/upper
            mount --bind "$1" run/packages
            mount --bind /mnt/upper run/upper
            ip link set lo up
            exec chroot . bash -c 'echo ready; while read -r _; do :; done'
            """;

    private final Process starter;
    private final String init;

    /**
     * @param packages a directory that is /run/packages there
     */
    SpareHost(Path packages) throws IOException {
        Facility.OVERLAY.require();
        starter = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "--pid",
                        "--net",
                        "--uts",
                        "--ipc",
                        "--fork",
                        "--kill-child",
                        "bash",
                        "-c",
                        BOOT,
                        "spare",
                        packages.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BufferedReader said = starter.inputReader(StandardCharsets.UTF_8);
        if (!"ready".equals(said.readLine())) {
            throw new IOException("the spare host did not start");
        }
        init = starter.toHandle().children().findFirst().orElseThrow().pid() + "";
    }

    /** Runs a script there as root, with a minute for it. */
    Command.Output run(String script) {
        List<String> enter = List.of("nsenter", "--target", init, "--all", "--root", "--wd", "--");
        return Command.of(enter, "env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C.UTF-8", "bash", "-c")
                .with(script)
                .within(Duration.ofMinutes(1))
                .run();
    }

    /** The same, and both outputs together; fails when the script does. */
    String check(String script) {
        Command.Output said = run("exec 2>&1; set -e\n" + script);
        if (said.code() != 0) {
            throw new AssertionError("exit code " + said.code() + " of\n" + script + "\n" + said.out());
        }
        return said.out();
    }

    @Override
    public void close() {
        starter.destroyForcibly();
    }
}
