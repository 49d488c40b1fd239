package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.LabException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A host that is short of something, and one whose agent is upgraded. */
final class StrainVerbs {
    private static final List<String> SCARCE = List.of("memory", "processors", "disk");

    private StrainVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("strain", StrainVerbs::strain);
        verbs.put("upgrade-agent", StrainVerbs::upgrade);
        verbs.put("migrate-storages", StrainVerbs::migrate);
    }

    private static Action migrate(Yaml value, Cast cast) {
        Keys keys = value.keys("migrate-storages", "on");
        String host = cast.host(keys.need("on"));
        Optional<String> refused = keys.find("refused").map(Yaml::text);
        keys.end();
        return (stage, step) -> {
            List<String> words =
                    Checkout.find().agentCommand("record", "migrate", "--config", "/etc/quorumfence/agent.yaml");
            Command.Output said = stage.cell()
                    .lab()
                    .box(host)
                    .inside(words.toArray())
                    .within(Duration.ofMinutes(3))
                    .run();
            if (!refused.map(text -> said.code() == 1 && said.err().contains(text))
                    .orElse(said.code() == 0)) {
                throw new LabException("record migrate on " + host + " ended with " + said.code() + ": " + said.err());
            }
            return System.nanoTime();
        };
    }

    private static Action upgrade(Yaml value, Cast cast) {
        Keys keys = value.keys("upgrade-agent", "host");
        Optional<String> release = ScenarioReader.release(keys, "to");
        List<String> hosts = cast.hosts(keys.need("host"));
        Duration after = keys.duration("after", Duration.ZERO);
        keys.end();
        return (stage, step) -> {
            long at = System.nanoTime();
            for (String host : hosts) {
                Box box = stage.cell().lab().box(host);
                box.delayNextAgent(after);
                stage.cell().lab().upgradeAgent(host, release);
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
