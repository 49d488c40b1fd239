package io.quorumfence.agent.cli;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.app.StartException;
import io.quorumfence.agent.doctor.AgentPages;
import io.quorumfence.agent.recovery.core.VmLookup;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.ManualDefinition;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Fetches one VM's definition from this host's agent, and gives a repaired one to libvirt. Calls block. */
final class VmRepair {
    private static final int LOOKS = 60;
    private static final long LOOK_MS = 250;

    private final AgentConfig config;
    private final AgentPages agent;
    private final boolean hookEnforces;
    private final VmLookup.Match vm;
    private final String name;

    VmRepair(AgentConfig config, AgentPages agent, String nameOrUuid) {
        this.config = config;
        this.agent = agent;
        VmLookup found = lookUp(agent, nameOrUuid);
        hookEnforces = found.hookEnforces();
        vm = only(found, nameOrUuid);
        name = vm.entry().profile().name();
    }

    Definition definition() {
        return vm.definition();
    }

    Optional<String> doubt() {
        return vm.doubtOn(config.cell().host()).map(why -> "VM " + name + ": " + why);
    }

    /** Throws unless the VM may be defined here. */
    void check(boolean isForced) {
        if (!vm.down()) {
            throw StartException.unavailable(
                    "VM " + name + " runs on " + vm.entry().at().host() + "; use virsh edit there");
        }
        if (!isForced && doubt().isPresent()) {
            throw StartException.unavailable(
                    doubt().get() + ". Defining it here lets it start. Check its disks, then repeat with --force");
        }
    }

    void define(String xml, Consumer<String> out) throws IOException, InterruptedException {
        ManualDefinition.requireUuid(xml, vm.entry().vm());
        // An editor may have been open for long.
        VmLookup.Match now = again();
        if (!now.down()
                || !now.definition().equals(vm.definition())
                || !now.hold().equals(vm.hold())) {
            throw StartException.unavailable(
                    "VM " + name + " has started or changed meanwhile, so nothing was defined");
        }
        String digest = ManualDefinition.define(config.vms().uri(), xml, extras(), out);
        out.accept("VM " + name + " is defined on " + config.cell().host() + ".");
        if (vm.definition().extrasOrNone().autostart() && !extras().autostart()) {
            out.accept("It gets its autostart back when recovery starts it.");
        }
        if (has(vm, digest)) {
            out.accept("The definition is unchanged. If recovery holds the VM, run qf vm retry "
                    + vm.entry().vm() + (vm.hold().isEmpty() ? "." : " --force."));
            return;
        }
        for (int look = 0; !has(again(), digest); look++) {
            if (look == LOOKS) {
                throw StartException.unavailable("the agent has not taken the new definition yet; see qf recovery");
            }
            Thread.sleep(LOOK_MS);
        }
        out.accept("Its next start uses this definition; qf recovery shows the progress.");
    }

    /**
     * The catalog takes them anew from the host that last ran the VM. Another host gets them at the start, and may
     * have the autostart earlier only if its hook would refuse a second copy.
     */
    private Definition.Extras extras() {
        Definition.Extras all = vm.definition().extrasOrNone();
        return vm.entry().at().host().equals(config.cell().host())
                ? all
                : new Definition.Extras(all.autostart() && hookEnforces, List.of(), List.of(), List.of(), false);
    }

    private static boolean has(VmLookup.Match match, String digest) {
        Machine machine = match.entry().machine();
        return machine != null && machine.stored().equals(digest);
    }

    private VmLookup.Match again() {
        return only(lookUp(agent, vm.entry().vm().toString()), name);
    }

    private static VmLookup lookUp(AgentPages agent, String vm) {
        JsonObject answer = agent.ask(VmLookup.PATH, new JsonObject(Messages.toMap(new VmLookup.Request(vm))));
        if (answer.containsKey("code")) {
            throw StartException.unavailable(
                    answer.getString("detail") + "; use a host that runs an agent of this release");
        }
        try {
            return Messages.readResponse(Messages.parse(answer.toBuffer().getBytes()), VmLookup.class);
        } catch (InvalidMessage e) {
            // The parser's message may quote a secret.
            throw StartException.unavailable("the agent's answer cannot be read");
        }
    }

    private static VmLookup.Match only(VmLookup found, String asked) {
        if (found.matches().isEmpty()) {
            throw StartException.unavailable(
                    "the catalog has no VM " + asked + "; it has only the VMs that qf recovery lists");
        }
        if (found.matches().size() > 1) {
            throw StartException.unavailable("several VMs are named " + asked + "; give one of the UUIDs "
                    + Phrases.list(found.matches().stream()
                            .map(match -> match.entry().vm() + " ("
                                    + match.entry().at().host() + ")")
                            .toList()));
        }
        return found.matches().get(0);
    }
}
