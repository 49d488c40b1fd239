package io.quorumfence.lab.scenario;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What a sibling meets on a suspect that it comes to by ssh. */
final class SshVerbs {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> HELPERS = List.of("missing", "refusing", "killed");

    private SshVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("slow-sshd", SshVerbs::slowSshd);
        verbs.put("fence-helper", SshVerbs::fenceHelper);
        verbs.put("restart-vm", SshVerbs::restartVm);
    }

    /** The keys are looked up by a command that takes its time, as with a directory service that is in trouble. */
    private static Action slowSshd(Yaml value, Cast cast) {
        Keys keys = value.keys("slow-sshd");
        String host = cast.host(keys.need("host"));
        double seconds = keys.need("by").duration().toMillis() / 1000.0;
        keys.end();
        String script = String.format(
                Locale.ROOT,
                "printf '#!/bin/sh\\nsleep %.3f\\ncat /etc/ssh/authorized_keys\\n' >/etc/ssh/slow-keys"
                        + " && chmod 755 /etc/ssh/slow-keys"
                        + " && sed -i 's|^AuthorizedKeysFile .*|AuthorizedKeysFile none\\nAuthorizedKeysCommand"
                        + " /etc/ssh/slow-keys\\nAuthorizedKeysCommandUser root|' /etc/ssh/sshd_config",
                seconds);
        return (stage, step) -> {
            Box box = stage.cell().lab().box(host);
            box.inside("sh", "-c", script).check("cannot slow down the sshd of " + host);
            box.signalProgram("KILL", "sshd");
            ProgramVerbs.startSshd(box);
            return System.nanoTime();
        };
    }

    /** What siblings get in place of the fence helper. */
    private static Action fenceHelper(Yaml value, Cast cast) {
        Keys keys = value.keys("fence-helper", "host");
        String host = cast.host(keys.need("host"));
        String is = keys.need("is").oneOf(HELPERS);
        keys.end();
        return (stage, step) -> {
            Box box = stage.cell().lab().box(host);
            // The helper itself is the last word, also behind what an earlier step put there.
            String edit = "s|^command=\"[^\"]*\\('[^']*'\\)\"|command=\"'" + box.scriptNamed("fence-helper.sh") + "' "
                    + is + " \\1\"|";
            box.inside("sed", "-i", edit, "/etc/ssh/authorized_keys")
                    .check("cannot change the forced command on " + host);
            return System.nanoTime();
        };
    }

    /** Takes effect when the VM has been ended and is back. Whoever does it asks neither libvirt nor its hook. */
    private static Action restartVm(Yaml value, Cast cast) {
        Keys keys = value.keys("restart-vm");
        String vm = cast.vm(keys.need("vm"));
        String host = cast.host(keys.need("on"));
        Duration span = keys.duration("for", PATIENCE);
        keys.end();
        return (stage, step) -> {
            Lab lab = stage.cell().lab();
            Box box = lab.box(host);
            box.inside("setsid", "-f", box.scriptNamed("restart-vm.sh"))
                    .with(vm, lab.plan().uuidOf(vm), host, LabPlan.indexOf(host), span.toSeconds())
                    .check("nobody watches " + vm + " on " + host);
            Path note = box.logs().resolve("vm-restarted");
            LiveCell.await(() -> Files.exists(note), PATIENCE, "nobody has ended " + vm + " on " + host);
            return System.nanoTime();
        };
    }
}
