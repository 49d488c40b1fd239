package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Faults in the last step of a migration, and the check that one copy of the guest has survived them. */
final class SwitchOverVerbs {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** A paused copy writes nothing, and may not answer either. */
    private static final String WRITES = """
            count() {
                timeout 5 virsh list --state-running --name | grep -qx %1$s &&
                    virsh domblkstat %1$s vda | awk '$2 == "wr_req" {print $3}'
            }
            before=$(count || true); sleep 3; after=$(count || true)
            [ "${after:-0}" -gt "${before:-0}" ]
            """;

    private SwitchOverVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("lose-finish", SwitchOverVerbs::lose);
        verbs.put("heal-finish", (value, cast) -> script(cast.host(value), "heal"));
        verbs.put("sole-writer", SwitchOverVerbs::soleWriter);
    }

    private static Action lose(Yaml value, Cast cast) {
        Keys keys = value.keys("lose-finish");
        String vm = cast.vm(keys.need("vm"));
        String host = cast.host(keys.need("on"));
        String how = keys.oneOf("how", List.of("drop", "reset"), "reset");
        keys.end();
        return script(host, how + " " + vm);
    }

    private static Action script(String host, String words) {
        return (stage, step) -> {
            stage.cell()
                    .lab()
                    .shell(host, "lose-finish.sh " + words, false)
                    .within(LIMIT)
                    .check("cannot " + words + " on " + host);
            return System.nanoTime();
        };
    }

    /** A migrated guest writes under the name of the host that booted it, so only qemu's counters tell copies apart. */
    private static Action soleWriter(Yaml value, Cast cast) {
        Keys keys = value.keys("sole-writer", "vm");
        String vm = cast.vm(keys.need("vm"));
        Optional<String> wanted = keys.find("on").map(cast::host);
        keys.end();
        return (stage, step) -> {
            Lab lab = stage.cell().lab();
            List<String> writers = Together.all(cast.hosts().stream()
                            .filter(host -> lab.box(host).isOn())
                            .<Supplier<Optional<String>>>map(host -> () -> {
                                Command.Output said = lab.shell(host, WRITES.formatted(vm), false)
                                        .within(LIMIT)
                                        .run();
                                return Optional.of(host).filter(any -> said.code() == 0);
                            })
                            .toList())
                    .stream()
                    .flatMap(Optional::stream)
                    .toList();
            if (writers.size() != 1 || !writers.contains(wanted.orElse(writers.get(0)))) {
                throw new LabException(vm + " writes on " + writers + ", and not only on " + wanted.orElse("one host"));
            }
            return System.nanoTime();
        };
    }
}
