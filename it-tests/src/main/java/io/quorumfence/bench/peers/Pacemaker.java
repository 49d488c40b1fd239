package io.quorumfence.bench.peers;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Bmcs;
import io.quorumfence.lab.ground.LabPlan;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Pacemaker and corosync with one VirtualDomain resource per VM. It fences by SBD, or else by the BMCs. */
record Pacemaker(boolean tuned, boolean sbd) implements HaSystem {
    private static final String SCRIPT = "peer-pacemaker.sh";

    @Override
    public LabPlan plan() {
        Map<String, Object> settings =
                sbd ? Map.of("deadlines", Map.of("watchdog", watchdogSeconds() + "s")) : Map.of("power", Map.of());
        return HaSystem.lab(Profile.NORMAL, settings, false);
    }

    private int watchdogSeconds() {
        return tuned ? 2 : 5;
    }

    /** The VMs run first, so that Pacemaker finds each on its home host. */
    @Override
    public void start(LiveCell cell) {
        cell.startFirst(HOME_OF_VM);
        PeerScript script = new PeerScript(cell.lab(), SCRIPT);
        if (sbd) {
            script.format(watchdogSeconds());
        }
        script.start(cib(), tuned ? 1000 : 3000, sbd ? "sbd" : "bmc");
    }

    @Override
    public boolean isReady(LiveCell cell) {
        return new PeerScript(cell.lab(), SCRIPT).isReady();
    }

    /** Fencing only switches off, as ours does. dc-deadtime shortens the first election, not a failover. */
    private String cib() {
        StringBuilder resources = new StringBuilder();
        StringBuilder constraints = new StringBuilder();
        HOME_OF_VM.forEach((vm, host) -> {
            Map<String, String> domain =
                    Map.of("config", "/run/qf-lab/domain-" + vm + ".xml", "hypervisor", "qemu:///system");
            resources.append(primitive(vm, "class='ocf' provider='heartbeat' type='VirtualDomain'", domain, 10));
            constraints.append(location(vm, host, "100"));
            if (!sbd) {
                Map<String, String> bmc = new HashMap<>(Bmcs.fenceParameters(host));
                bmc.put("password_script", "/usr/bin/cat /etc/quorumfence/bmc");
                bmc.put("pcmk_host_list", host);
                resources.append(primitive("fence-" + host, "class='stonith' type='fence_ipmilan'", bmc, 60));
                constraints.append(location("fence-" + host, host, "-INFINITY"));
            }
        });
        if (sbd) {
            Map<String, String> disks =
                    Map.of("sbd_device", "/qf/s1/sbd;/qf/s2/sbd;/qf/s3/sbd", "pcmk_host_list", "h1 h2 h3");
            resources.append(primitive("fence", "class='stonith' type='external/sbd'", disks, 3600));
        }
        return """
                <cib validate-with='pacemaker-3.0' admin_epoch='0' epoch='1' num_updates='0'>
                  <configuration>
                    <crm_config><cluster_property_set id='cluster'>%s</cluster_property_set></crm_config>
                    <nodes/>
                    <resources>%s</resources>
                    <constraints>%s</constraints>
                  </configuration>
                  <status/>
                </cib>
                """.formatted(
                pairs("cluster", Map.of("stonith-action", "off", "stonith-timeout", "60s", "dc-deadtime", "3s")),
                resources,
                constraints);
    }

    private static String primitive(String id, String agent, Map<String, String> parameters, int monitorSeconds) {
        return """
                <primitive id='%1$s' %2$s>
                  <instance_attributes id='%1$s-parameters'>%3$s</instance_attributes>
                  <operations>
                    <op id='%1$s-start' name='start' interval='0' timeout='90s'/>
                    <op id='%1$s-stop' name='stop' interval='0' timeout='90s'/>
                    <op id='%1$s-monitor' name='monitor' interval='%4$ds' timeout='30s'/>
                  </operations>
                </primitive>
                """.formatted(id, agent, pairs(id, parameters), monitorSeconds);
    }

    private static String location(String resource, String host, String score) {
        return "<rsc_location id='%1$s-place' rsc='%1$s' node='%2$s' score='%3$s'/>".formatted(resource, host, score);
    }

    private static String pairs(String owner, Map<String, String> values) {
        return values.entrySet().stream()
                .map(pair -> "<nvpair id='%1$s-%2$s' name='%2$s' value='%3$s'/>"
                        .formatted(owner, pair.getKey(), pair.getValue()))
                .collect(Collectors.joining());
    }
}
