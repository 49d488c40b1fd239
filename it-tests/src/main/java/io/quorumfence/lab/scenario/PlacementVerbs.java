package io.quorumfence.lab.scenario;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Steps that make hosts small and fill them with VMs. */
final class PlacementVerbs {
    private static final String START = """
            cat >'/qf/vm/%1$s.xml' <<'XML'
            <domain type='qemu'>
              <name>%1$s</name><uuid>%2$s</uuid>
              <metadata><r:policy xmlns:r='urn:quorumfence:recovery:1' %3$s/></metadata>
              <memory unit='MiB'>%4$d</memory><currentMemory unit='MiB'>%5$d</currentMemory>
              <os><type arch='x86_64' machine='pc'>hvm</type></os>
              <devices><controller type='usb' model='none'/><memballoon model='%6$s'/></devices>
            </domain>
            XML
            echo %5$d >'/qf/vm/%1$s.uses'
            virsh -q define '/qf/vm/%1$s.xml'
            virsh -q start '%1$s'
            """;

    private PlacementVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("limit-memory", PlacementVerbs::limitMemory);
        verbs.put("start-bare-vm", PlacementVerbs::startBareVm);
    }

    private static Action limitMemory(Yaml value, Cast cast) {
        Keys keys = value.keys("limit-memory", "host");
        List<String> hosts = cast.hosts(keys.need("host"));
        String script = "limit-memory.sh " + keys.number("mib", 1_536) + " " + keys.number("system-mib", 384);
        keys.end();
        return (stage, step) -> {
            hosts.forEach(
                    host -> stage.cell().lab().shell(host, script, false).check("cannot limit the memory of " + host));
            return System.nanoTime();
        };
    }

    private static Action startBareVm(Yaml value, Cast cast) {
        Keys keys = value.keys("start-bare-vm");
        List<String> vms = cast.vms(keys.need("vm"));
        String host = cast.host(keys.need("on"));
        int ceilingMiB = keys.number("mib", 32);
        int balloonMiB = keys.number("balloon-mib", ceilingMiB);
        String policy = keys.find("policy").map(Yaml::text).orElse("");
        keys.end();
        String model = balloonMiB < ceilingMiB ? "virtio" : "none";
        return (stage, step) -> {
            for (String vm : vms) {
                String script = String.format(
                        Locale.ROOT, START, vm, stage.cell().plan().uuidOf(vm), policy, ceilingMiB, balloonMiB, model);
                stage.cell()
                        .lab()
                        .shell(host, script, false)
                        .within(Duration.ofMinutes(1))
                        .check("cannot start " + vm + " on " + host);
            }
            return System.nanoTime();
        };
    }
}
