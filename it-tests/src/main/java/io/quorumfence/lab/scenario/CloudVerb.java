package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.ManagementServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Calls a program of integrations/ exactly as its cloud does, and reads the answer as that cloud would. */
record CloudVerb(String call, String host, Optional<String> vm, boolean fenced) {
    private static final List<String> CALLS = List.of(
            "kvmheartbeat",
            "kvmsmpheartbeat",
            "kvmvmactivity",
            "zstack",
            "opennebula",
            "pacemaker",
            "pacemaker-vms-only");

    static Action read(Yaml value, Cast cast) {
        Keys keys = value.keys("cloud");
        String call = keys.oneOf("call", CALLS, "kvmheartbeat");
        CloudVerb verb = new CloudVerb(
                call,
                cast.host(keys.need("host")),
                call.equals("zstack") ? Optional.of(cast.vm(keys.need("vm"))) : Optional.empty(),
                keys.flag("fenced", true));
        keys.end();
        return (stage, step) -> verb.run(stage);
    }

    private long run(Stage stage) {
        long startNs = System.nanoTime();
        Command.Output said =
                command(stage.cell().lab()).within(Duration.ofMinutes(2)).run();
        long endNs = System.nanoTime();
        String text = (said.err() + said.out()).strip();
        stage.cell()
                .timeline()
                .note("answer", host, call + " answered in " + (endNs - startNs) / 1_000_000 + " ms", text);
        if (!isExpected(said)) {
            throw new LabException(call + " should report " + host + (fenced ? " as" : " as not") + " fenced: " + text);
        }
        return endNs;
    }

    private boolean isExpected(Command.Output said) {
        return switch (call) {
            case "zstack" -> said.out().contains(fenced ? "\"qemuConfirmedDead\":true" : "\"qemuStillAlive\":true");
            case "opennebula" -> said.code() == (fenced ? 0 : 1);
            case "pacemaker", "pacemaker-vms-only" -> said.out().strip().equals(fenced ? "fenced" : "refused");
            default ->
                said.code() == 0 && (said.err() + said.out()).startsWith(fenced ? "=====> DEAD <" : "=====> ALIVE <");
        };
    }

    private Command command(Lab lab) {
        ManagementServer server = lab.managementServer();
        String address = server.addressOf(host);
        Command cloudStack = server.integration(
                "cloudstack/" + call + ".sh", "-i", "nfs", "-p", "/export", "-m", lab.dir(), "-h", address);
        return switch (call) {
            case "zstack" -> server.integration("zstack/qf-zstack-fence").input(zstack(lab, address));
            case "opennebula" ->
                server.integration("opennebula/fence_host.sh")
                        .input(Base64.getMimeEncoder()
                                .encodeToString(("<HOST><ID>0</ID><NAME>" + host + "</NAME></HOST>")
                                        .getBytes(StandardCharsets.UTF_8)));
            case "pacemaker", "pacemaker-vms-only" -> server.pacemaker(host, call.endsWith("vms-only"));
            case "kvmvmactivity" -> cloudStack.with("-u", "volume1,volume2", "-t", 1_800_000_060, "-d", 1_800_000_000);
            default -> cloudStack.with("-r", "-t", 60);
        };
    }

    private String zstack(Lab lab, String address) {
        return """
                {"vmUuid": "%s", "targetHostUuid": "9d1c5b7a1c119f0e4c566b1f6b0e6f0e", "targetHostIp": "%s",
                 "targetHostUsername": "root", "targetHostPassword": "unused", "targetHostSshPort": 22,
                 "sshTimeoutSec": 20}
                """.formatted(lab.plan().uuidOf(vm.orElseThrow()).replace("-", ""), address);
    }
}
