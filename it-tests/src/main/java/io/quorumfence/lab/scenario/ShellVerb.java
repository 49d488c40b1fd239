package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Command;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A shell script on hosts: it sets up what a VM needs, or checks what became of it. */
final class ShellVerb {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private ShellVerb() {}

    static Action read(Yaml value, Cast cast) {
        Keys keys = value.keys("shell");
        Optional<List<String>> named = keys.find("on").map(cast::hosts);
        Optional<String> vm = keys.find("host-of").map(cast::vm);
        String script = keys.text("run");
        int code = keys.number("ends", 0);
        boolean atBoot = keys.flag("at-boot", false);
        Wanted wanted = Wanted.read(keys);
        keys.end();
        if (named.isPresent() == vm.isPresent()) {
            throw keys.wrong("shell needs either 'on' or 'host-of'");
        }
        if (atBoot && !wanted.within().isZero()) {
            throw keys.wrong("a script for every boot is run once now; 'at-boot' does not go with 'within'");
        }
        return (stage, step) -> {
            long at = System.nanoTime();
            List<String> hosts = named.orElseGet(() -> List.of(VmVerbs.hostOf(stage, vm.orElseThrow())));
            Together.all(hosts.stream()
                    .<Supplier<Command.Output>>map(host -> () -> {
                        Command shell =
                                stage.cell().lab().shell(host, script, atBoot).within(LIMIT);
                        Command.Output said = wanted.poll(shell::run, output -> output.code() == code);
                        String what = host + "'s shell";
                        stage.cell().timeline().note("operator", host, what + " ran " + step, Wanted.text(said));
                        wanted.insist(what, code, said);
                        return said;
                    })
                    .toList());
            return at;
        };
    }
}
