package io.quorumfence.lab.scenario;

import io.quorumfence.check.VmStops;
import io.quorumfence.check.VmStops.Kind;
import io.quorumfence.lab.api.AgentApi;
import io.quorumfence.lab.api.Answer;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Hands on VMs that ask nobody. */
final class VmVerbs {
    private static final List<String> HOW = List.of("destroy", "kill", "panic");

    private static final List<String> STARTS = List.of("create", "start", "restore");

    /** What a guest with 128 MiB has free. */
    private static final int DIRTY_MIB_MAX = 32;

    private VmVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("start-vm", VmVerbs::start);
        verbs.put("stop-vm", VmVerbs::stop);
        verbs.put("migrate-vm", VmVerbs::migrate);
        verbs.put("dirty-memory", VmVerbs::dirty);
        verbs.put("virsh", VmVerbs::virsh);
        verbs.put("let-start", VmVerbs::letStart);
        verbs.put("vm-class", VmVerbs::vmClass);
    }

    private static Action virsh(Yaml value, Cast cast) {
        Keys keys = value.keys("virsh");
        Optional<String> named = keys.find("on").map(cast::host);
        String vm = cast.vm(keys.need("vm"));
        List<String> words = List.of(keys.text("say").split(" "));
        Optional<String> refused = keys.find("refused").map(Yaml::text);
        boolean either = keys.flag("may-be-refused", false);
        Wanted wanted = Wanted.read(keys);
        keys.end();
        Predicate<Command.Output> asExpected = said -> refused.isEmpty()
                ? either || said.code() == 0
                : said.code() != 0 && said.complaint().contains(refused.get());
        return (stage, step) -> {
            long at = System.nanoTime();
            String host = named.orElseGet(() -> hostOf(stage, vm));
            Command.Output said = wanted.poll(() -> stage.cell().lab().virsh(host, vm, words), asExpected);
            String what = host + "'s virsh " + words.get(0) + " " + vm;
            if (said.code() == 0) {
                if (STARTS.contains(words.get(0))) {
                    stage.cell().gate().noteStart(vm, host, at);
                }
                stage.cell()
                        .timeline()
                        .note("vm", host, what + " went through", said.out().strip());
            } else {
                stage.cell().timeline().note("vm", host, what + " was refused", said.complaint());
            }
            if (!asExpected.test(said)) {
                throw new LabException(what + (refused.isEmpty() ? "" : " was not refused with " + refused.get()) + ": "
                        + said.complaint());
            }
            wanted.insist(what, said.code(), said);
            return at;
        };
    }

    /** Break-glass, as root does it on the host. */
    private static Action letStart(Yaml value, Cast cast) {
        Keys keys = value.keys("let-start");
        String host = cast.host(keys.need("on"));
        String vm = cast.vm(keys.need("vm"));
        keys.end();
        return (stage, step) -> {
            Lab lab = stage.cell().lab();
            lab.box(host)
                    .inside(
                            "/etc/libvirt/hooks/qemu",
                            "--let",
                            lab.plan().uuidOf(vm),
                            "--for",
                            "60",
                            "--why",
                            "the scenario wants it")
                    .check("cannot break the glass for " + vm + " on " + host);
            return System.nanoTime();
        };
    }

    /** As an operator writes it into the metadata of a VM that runs there. */
    private static void define(Lab lab, String host, String vm, String vmClass) {
        String element = "<vm class='" + vmClass + "'/>";
        Command.Output said = lab.virsh(
                host, vm, List.of("metadata", vm, "urn:quorumfence:vm:1", "--live", "--key", "qf", "--set", element));
        if (said.code() != 0) {
            throw new LabException(host + " does not take the metadata of " + vm + ": " + said.complaint());
        }
    }

    private static Action vmClass(Yaml value, Cast cast) {
        Keys keys = value.keys("vm-class");
        String vm = cast.vm(keys.need("vm"));
        String host = cast.host(keys.need("by"));
        String vmClass = keys.oneOf("is", List.of("ignore", "protected"), "ignore");
        boolean byDefinition = keys.flag("by-definition", false);
        keys.end();
        return (stage, step) -> {
            Lab lab = stage.cell().lab();
            if (byDefinition) {
                define(lab, host, vm, vmClass);
            } else {
                Answer answer = new AgentApi(lab, host).vmClass(lab.plan().uuidOf(vm), vmClass);
                if (answer.status() != 200) {
                    throw new LabException(host + " does not take the class of " + vm + ": " + answer.body());
                }
            }
            if (vmClass.equals("ignore")) {
                stage.cell().ignores(vm);
            }
            return System.nanoTime();
        };
    }

    private static Action start(Yaml value, Cast cast) {
        Keys keys = value.keys("start-vm");
        String vm = cast.vm(keys.need("vm"));
        String host = cast.host(keys.need("on"));
        keys.end();
        return (stage, step) -> {
            stage.cell().gate().start(vm, host, "", true);
            return System.nanoTime();
        };
    }

    private static Action stop(Yaml value, Cast cast) {
        Keys keys = value.keys("stop-vm", "vm");
        String vm = cast.vm(keys.need("vm"));
        Optional<String> named = keys.find("on").map(cast::host);
        String how = keys.oneOf("how", HOW, "destroy");
        keys.end();
        return (stage, step) -> {
            Lab lab = stage.cell().lab();
            String host = named.orElseGet(() -> hostOf(stage, vm));
            stage.ordered(
                    new VmStops.Order(vm, how.equals("destroy") ? Kind.STOP : Kind.CRASH, host, System.nanoTime()));
            if (how.equals("destroy")) {
                lab.destroyVm(vm, host);
            } else if (how.equals("panic")) {
                // What a guest's kernel writes to its panic device.
                lab.box(host)
                        .inside("virsh", "-c", "qemu:///system", "qemu-monitor-command", vm, "--hmp", "o /b 0x505 1")
                        .check("cannot make " + vm + " panic on " + host);
            } else {
                // By its UUID, which only this VM's qemu has among its arguments.
                lab.box(host)
                        .inside("pkill", "-KILL", "-f", "[-]uuid " + lab.plan().uuidOf(vm))
                        .check("cannot kill the qemu of " + vm + " on " + host);
            }
            return System.nanoTime();
        };
    }

    private static Action migrate(Yaml value, Cast cast) {
        Keys keys = value.keys("migrate-vm");
        String vm = cast.vm(keys.need("vm"));
        String destination = cast.host(keys.need("to"));
        keys.end();
        return (stage, step) -> {
            long at = System.nanoTime();
            String source = hostOf(stage, vm);
            if (!source.equals(destination)) {
                stage.ordered(new VmStops.Order(vm, Kind.MIGRATE, destination, at));
                stage.cell().lab().migrateVm(vm, source, destination);
            }
            return at;
        };
    }

    /** qf-guest.c reads the order from these ports. */
    private static Action dirty(Yaml value, Cast cast) {
        Keys keys = value.keys("dirty-memory", "vm");
        List<String> vms = cast.vms(keys.need("vm"));
        int mib = keys.number("mib", 16);
        int rate = keys.number("mib-per-second", 100);
        keys.end();
        if (mib < 1 || mib > DIRTY_MIB_MAX || rate < 0 || rate > 50 * mib) {
            throw keys.wrong("'mib' is from 1 to " + DIRTY_MIB_MAX + ", and 'mib-per-second' from 0 to 50 times that");
        }
        return (stage, step) -> {
            long at = System.nanoTime();
            for (String vm : vms) {
                String host = hostOf(stage, vm);
                for (String port : List.of("0x83 " + rate % 256, "0x87 " + rate / 256, "0x82 " + mib)) {
                    stage.cell()
                            .lab()
                            .box(host)
                            .inside(
                                    "virsh",
                                    "-c",
                                    "qemu:///system",
                                    "qemu-monitor-command",
                                    vm,
                                    "--hmp",
                                    "o /b " + port)
                            .check("cannot give " + vm + " its order on " + host);
                }
            }
            return at;
        };
    }

    static String hostOf(Stage stage, String vm) {
        return stage.cell().processes().hostOf(vm).orElseThrow(() -> new LabException(vm + " runs nowhere"));
    }
}
