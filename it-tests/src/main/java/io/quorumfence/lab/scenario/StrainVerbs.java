package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Box;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A host that is short of something, and one whose agent is upgraded. */
final class StrainVerbs {
    private static final List<String> SCARCE = List.of("memory", "processors", "disk");

    private StrainVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("strain", StrainVerbs::strain);
        verbs.put("upgrade-agent", StrainVerbs::upgrade);
    }

    private static Action upgrade(Yaml value, Cast cast) {
        Keys keys = value.keys("upgrade-agent", "host");
        List<String> hosts = cast.hosts(keys.need("host"));
        Duration after = keys.duration("after", Duration.ZERO);
        keys.end();
        return (stage, step) -> {
            long at = System.nanoTime();
            for (String host : hosts) {
                Box box = stage.cell().lab().box(host);
                box.delayNextAgent(after);
                stage.cell().lab().upgradeAgent(host);
            }
            return at;
        };
    }

    private static Action strain(Yaml value, Cast cast) {
        Keys keys = value.keys("strain");
        List<String> hosts = cast.hosts(keys.need("host"));
        String scarce = keys.need("of").oneOf(SCARCE);
        keys.end();
        return (stage, step) -> {
            long at = System.nanoTime();
            hosts.forEach(host -> stage.cell().lab().box(host).strain(scarce));
            return at;
        };
    }
}
