package io.quorumfence.lab.scenario;

import java.util.List;
import java.util.Map;

/** Steps that take a VM's state or its host back in time, and that notice it. */
final class StateVerbs {
    private StateVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("write-disk", (value, cast) -> onDisk(value.keys("write-disk"), cast, "write"));
        verbs.put("check-disk", (value, cast) -> onDisk(value.keys("check-disk"), cast, "check"));
        verbs.put("back-up-host", (value, cast) -> {
            Keys keys = value.keys("back-up-host", "host");
            List<String> hosts = cast.hosts(keys.need("host"));
            keys.end();
            return (stage, step) -> {
                run(stage, hosts, "host-backup.sh take", false);
                return run(stage, hosts, "host-backup.sh restore", true);
            };
        });
        verbs.put("order-restore", (value, cast) -> {
            Keys keys = value.keys("order-restore", "host");
            List<String> hosts = cast.hosts(keys.need("host"));
            keys.end();
            return (stage, step) -> run(stage, hosts, "host-backup.sh order", false);
        });
    }

    private static Action onDisk(Keys keys, Cast cast, String verb) {
        String vm = cast.vm(keys.need("vm"));
        List<String> hosts = cast.hosts(keys.need("on"));
        keys.end();
        return (stage, step) -> run(stage, hosts, "disk-data.sh " + verb + " " + vm, false);
    }

    private static long run(Stage stage, List<String> hosts, String script, boolean atBoot) {
        hosts.forEach(host -> stage.cell().lab().shell(host, script, atBoot).check(script + " failed on " + host));
        return System.nanoTime();
    }
}
