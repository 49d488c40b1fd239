package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabBoot;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Runs the commands of docs/install.md as they stand there, on three hosts of the lab that have libvirt and nothing of
 * ours, and then loses one and starts its VM elsewhere, as docs/integrations/README.md says.
 */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class InstallGuideTest {
    private static final Path HOME = Checkout.find().home();
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n# on (every host|h1)[^\n]*\n(.*?)```");
    private static final Pattern RECIPE = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final Pattern EXAMPLE_VM = Pattern.compile("6b1f6b0e-[0-9a-f-]{27}");

    private static final Pattern JOINED = Pattern.compile(" up +[0-9]");

    /** What the lab calls otherwise than the guide. Its hosts share processors, and their agents start slowly. */
    private static final Map<String, String> NAMES = Map.of(
            "kvm",
            "h",
            "192\\.0\\.2\\.1",
            "10.77.1.",
            "198\\.51\\.100\\.1",
            "10.77.2.",
            "/srv/quorum",
            "/qf/s",
            "\nstorages: ",
            "\nagent: {profile: patient," + " watchdog: {kind: fifo-lab, device: /run/qf-watchdog}}\nstorages: ");

    private record Block(boolean everywhere, String script) {}

    @Test
    void threeBareHostsBecomeACellThatSurvivesTheLossOfOne() throws IOException {
        onBareHosts((blocks, lab, packages) -> {
            follow(blocks, lab, packages);
            assertInitIsRepeatable(lab.box("h1"), packages);
            loseTheAgentOf("h3", lab, packages);
        });
    }

    @Test
    void aReinstalledHostRejoinsByTheRunbook() throws IOException {
        onBareHosts((blocks, lab, packages) -> {
            follow(
                    blocks.stream()
                            .filter(block -> !block.script().matches("(?s)qf doctor.*|.*--reinstall.*"))
                            .toList(),
                    lab,
                    packages);
            resetAndReinstall(lab.box("h2"), blocks.get(0), lab, packages);
        });
    }

    @Test
    void qfWorksOnAHostWithoutACoordinatorWhileTheFirstIsDown() throws IOException {
        onBareHosts((blocks, lab, packages) -> {
            follow(blocks.subList(0, 3), lab, packages);
            assertQfWorks(lab.box("h3"), lab.box("h1"), packages);
        });
    }

    private interface Procedure {
        void follow(List<Block> guide, Lab lab, Path packages) throws IOException;
    }

    private static void onBareHosts(Procedure procedure) throws IOException {
        // Not below /tmp: the hosts see the machine's files as they were when they were switched on.
        Path packages = HOME.resolve("it-tests/target/packages");
        Command.of("bash", HOME.resolve("packaging/build.sh"), packages)
                .within(Duration.ofMinutes(5))
                .check("cannot build the packages");
        List<Block> blocks = blocks("docs/install.md");
        assertThat(blocks).filteredOn(block -> block.script().startsWith("qf ")).hasSize(3);
        try (Lab lab = new LabBoot(plan(), Checkout.find(), line -> {}).up()) {
            try {
                lab.boxes().forEach(box -> run(box, packages, bare()));
                run(lab.box("h1"), packages, "ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519");
                lab.boxes().forEach(box -> admitOperator(box, lab, packages));
                procedure.follow(blocks, lab, packages);
            } finally {
                lab.collect(HOME.resolve("it-tests/target/install-guide")
                        .resolve(lab.plan().id()));
            }
        }
    }

    private static void admitOperator(Box box, Lab lab, Path packages) {
        String key =
                run(lab.box("h1"), packages, "cat /root/.ssh/id_ed25519.pub").strip();
        run(box, packages, "echo '" + key + "' >/root/.ssh/authorized_keys");
    }

    private static void assertInitIsRepeatable(Box box, Path packages) {
        String files = "find /etc/quorumfence /root/cell1-keys -type f -printf '%p %T@\\n' | sort";
        String before = run(box, packages, files);
        assertThat(run(box, packages, "qf cell init /root/cell.yaml"))
                .contains("h3: joined; self-fence stop-vms, hook enforce");
        assertThat(run(box, packages, "! qf cell init /root/cell.yaml --keys /root/other"))
                .contains("belongs to an existing cell");
        assertThat(run(box, packages, files)).isEqualTo(before);
        assertThat(run(box, packages, "! qf-agent cell require-silent h3")).contains("still sends heartbeats");
        assertThat(run(
                        box,
                        packages,
                        "curl -s -w '%{http_code}' --cacert /etc/quorumfence/tls/ca.pem"
                                + " https://10.77.1.2:8080/v1/hosts"))
                .endsWith("401");
    }

    private static void assertQfWorks(Box box, Box first, Path packages) {
        run(box, packages, "qf hosts\nrm /etc/quorumfence/coordinators ~/.config/quorumfence/token");
        assertThat(run(box, packages, "! qf hosts")).contains("qf cell connect");
        run(first, packages, "qf cell connect /root/cell.yaml\nsystemctl stop quorumfence-coordinator\nqf hosts");
        assertThat(run(box, packages, "qf hosts")).contains("asking https://10.77.1.2:8080");
        assertThat(run(box, packages, "qf host release h3 --why test || echo exit $?"))
                .contains("exit 77");
    }

    /** A box loses its packages with its power, so the watchdog test also leaves a blank system. */
    private static void resetAndReinstall(Box box, Block install, Lab lab, Path packages) throws IOException {
        box.keepAgentDown(true);
        Command.Output said = box.inside("qf", "doctor", "--test-watchdog", box.name())
                .within(Duration.ofMinutes(1))
                .run();
        LiveCell.await(() -> !box.isOn(), Duration.ofSeconds(10), "no reset: " + said.out() + said.err());
        box.powerOff();
        box.powerOn();
        LiveCell.await(box::libvirtAnswers, Duration.ofSeconds(60), "libvirt does not start");
        run(box, packages, """
                rm -r /run/qf-lab/agent-command /etc/ssh/host_key* /var/lib/quorumfence/{journal,hook,coordinator}
                ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/host_key
                """ + bare() + install.script());
        box.keepAgentDown(false);
        admitOperator(box, lab, packages);
        run(lab.box("h1"), packages, "ssh-keygen -R " + box.name());
        follow(blocks("docs/operations/reinstall.md"), lab, packages);
        assertThat(run(lab.box("h1"), packages, "qf doctor /root/cell.yaml || [ $? = 1 ]"))
                .contains("the host was reset after", "equal on the 3 hosts");
        run(box, packages, "qf status\nqf hook status");
    }

    private static void follow(List<Block> blocks, Lab lab, Path packages) {
        for (Block block : blocks) {
            for (Box box : block.everywhere() ? lab.boxes() : List.of(lab.box("h1"))) {
                run(box, packages, block.script());
                if (block.everywhere()) {
                    settle(lab.box("h1"), packages);
                }
            }
        }
    }

    /** Its siblings go there by the account that the package has made, and its VM starts elsewhere by the recipe. */
    private static void loseTheAgentOf(String host, Lab lab, Path packages) throws IOException {
        start("v1", host, lab);
        assertThat(lab.virsh("h2", "v1", List.of("define", "{xml}")).code()).isZero();
        lab.box(host).keepAgentDown(true);
        lab.box(host).signalAgent("KILL");
        Matcher recipe = RECIPE.matcher(page("docs/integrations/README.md"));
        assertThat(recipe.find()).isTrue();
        String call = EXAMPLE_VM.matcher(recipe.group(1)).replaceAll(lab.plan().uuidOf("v1"));
        assertThat(run(lab.box("h1"), packages, call)).contains("ALLOW");
        assertThat(run(lab.box("h1"), packages, "qf decisions")).contains("sibling-ssh");
        assertThat(run(lab.box("h2"), packages, "virsh domstate v1")).contains("running");
    }

    /** The host had no VM: it arms for this one, and its hook says "try again" until the others know of it. */
    private static void start(String vm, String host, Lab lab) {
        List<String> refusals = new ArrayList<>();
        BooleanSupplier started = () -> {
            try {
                lab.startVm(vm, host);
                return true;
            } catch (LabException e) {
                refusals.add(e.getMessage());
                return false;
            }
        };
        assertThat(LiveCell.reached(started, Duration.ofSeconds(40)))
                .as("refused: " + refusals)
                .isTrue();
    }

    /** Once there is a coordinator: all hosts are back before the next one is touched. */
    private static void settle(Box box, Path packages) {
        if (box.inside("test", "-e", "/run/coordinator").run().code() == 0) {
            LiveCell.await(
                    () -> JOINED.matcher(run(box, packages, "qf hosts || true"))
                                    .results()
                                    .count()
                            == 3,
                    Duration.ofSeconds(60),
                    "the hosts do not come back");
        }
    }

    private static LabPlan plan() {
        return new LabPlan(
                Labs.freshId(),
                3,
                LabPlan.directories(3),
                Profile.PATIENT,
                Map.of(),
                Map.of(),
                0,
                List.of("v1"),
                "off",
                Duration.ZERO,
                false);
    }

    private static List<Block> blocks(String path) throws IOException {
        List<Block> blocks = new ArrayList<>();
        Matcher found = BLOCK.matcher(page(path));
        while (found.find()) {
            blocks.add(new Block(found.group(1).equals("every host"), found.group(2)));
        }
        return blocks;
    }

    private static String page(String path) throws IOException {
        String page = Files.readString(HOME.resolve(path));
        for (Map.Entry<String, String> name : NAMES.entrySet()) {
            page = page.replaceAll(name.getKey(), Matcher.quoteReplacement(name.getValue()));
        }
        return page;
    }

    /** The lab's boxes come with keys, a hook and an sshd of the lab's; a Debian host has its own, and systemd. */
    private static String bare() {
        return """
                rm -rf /etc/quorumfence/* /etc/libvirt/hooks
                cp /etc/ssh/host_key.pub /etc/ssh/ssh_host_ed25519_key.pub
                mkdir -p -m 700 /root/.ssh
                echo 'StrictHostKeyChecking no' >/root/.ssh/config
                printf '%%s\\n' 'HostKey /etc/ssh/host_key' 'UsePAM yes' 'PidFile /run/sshd.pid' >/etc/ssh/sshd_config
                kill $(cat /run/sshd.pid); sleep 0.2; /usr/sbin/sshd -E /var/log/qf/sshd.log
                install -m 755 %s /usr/local/bin/systemctl
                """.formatted(HOME.resolve("it-tests/src/main/lab/systemctl.sh"));
    }

    private static String run(Box box, Path packages, String script) {
        box.inside("bash", "-c", "(date; cat) >>/var/log/qf/guide.log")
                .input(script)
                .run();
        Command.Output said = box.inside("bash", "-c", "set -e\ncd " + packages + "\nexec 2>&1\n" + script)
                .within(Duration.ofMinutes(3))
                .run();
        box.inside("bash", "-c", "cat >>/var/log/qf/guide.log")
                .input(said.out())
                .run();
        assertThat(said.code())
                .as(box.name() + ":\n" + script + "\n" + said.out())
                .isZero();
        return said.out();
    }
}
