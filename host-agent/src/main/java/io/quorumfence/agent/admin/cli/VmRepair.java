package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.vm.core.VmLookup;
import io.quorumfence.agent.vm.host.ManualDefinition;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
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

    VmRepair(AgentConfig config, AgentPages agent, String nameOrUuid, Optional<String> from) {
        this.config = config;
        this.agent = agent;
        VmLookup found = lookUp(agent, nameOrUuid);
        hookEnforces = found.hookEnforces();
        vm = only(found, nameOrUuid, from);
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
                    doubt().get() + ". Defining it here lets it start, which loses data if it names an older image."
                            + " Check its disks, then repeat with --force");
        }
    }

    void define(String xml, boolean isForced, Consumer<String> out) throws IOException, InterruptedException {
        ManualDefinition.requireUuid(xml, vm.entry().vm());
        // An editor may have been open for long.
        if (again().stream()
                .noneMatch(now -> now.down()
                        && now.definition().equals(vm.definition())
                        && now.hold().equals(vm.hold()))) {
            throw StartException.unavailable(
                    "VM " + name + " has started or changed meanwhile, so nothing was defined");
        }
        String digest = ManualDefinition.define(config.vms().uri(), xml, extras(), out);
        agent.ask(
                VmLookup.DEFINED.path(),
                new JsonObject(Messages.toMap(new VmLookup.Defined(vm.entry().vm(), digest, isForced ? true : null))));
        out.accept("VM " + name + " is defined on " + config.cell().host() + ".");
        boolean isStopped = vm.entry().state() == VmEntry.State.STOPPED;
        if (!isStopped && vm.definition().extrasOrNone().autostart() && !extras().autostart()) {
            out.accept("It gets its autostart back when recovery starts it.");
        }
        if (!isStopped && has(vm, digest)) {
            out.accept("The definition is unchanged. If recovery holds the VM, run qf vm retry "
                    + vm.entry().vm() + (vm.hold().isEmpty() ? "." : " --force, which can lose data."));
            return;
        }
        if (!isStopped && isSame(vm, digest)) {
            out.accept("The definition is unchanged.");
        }
        for (int look = 0; !again().stream().allMatch(now -> has(now, digest)); look++) {
            if (look == LOOKS) {
                throw StartException.unavailable("the agent has not taken the new definition yet; see qf recovery"
                        + (isForced
                                ? ""
                                : ". A return to an image that the VM has left needs --force, and loses newer data"));
            }
            Thread.sleep(LOOK_MS);
        }
        out.accept(
                isStopped
                        ? "It stays off, and other hosts remove their older definitions. qf vm start starts it."
                        : "Its next start uses this definition; qf recovery shows the progress.");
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

    private boolean has(VmLookup.Match match, String digest) {
        return isSame(match, digest)
                && (match.entry().home().equals(config.cell().host()) || !match.down());
    }

    private static boolean isSame(VmLookup.Match match, String digest) {
        Machine machine = match.entry().machine();
        return machine != null && machine.stored().equals(digest);
    }

    private List<VmLookup.Match> again() {
        return some(lookUp(agent, vm.entry().vm().toString()), name);
    }

    private static VmLookup lookUp(AgentPages agent, String vm) {
        JsonObject answer = agent.ask(VmLookup.FIND.path(), new JsonObject(Messages.toMap(new VmLookup.Request(vm))));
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

    private static List<VmLookup.Match> some(VmLookup found, String asked) {
        if (found.matches().isEmpty()) {
            throw StartException.unavailable(
                    "the catalog has no VM " + asked + "; it has only the VMs that qf vms lists");
        }
        return found.matches();
    }

    private static VmLookup.Match only(VmLookup found, String asked, Optional<String> from) {
        if (some(found, asked).stream()
                        .map(match -> match.entry().vm())
                        .distinct()
                        .count()
                > 1) {
            throw StartException.unavailable("several VMs are named " + asked + "; give one of the UUIDs "
                    + Phrases.list(found.matches().stream()
                            .map(match -> match.entry().vm() + " ("
                                    + match.entry().at().host() + ")")
                            .toList()));
        }
        List<String> hosts = found.matches().stream()
                .map(match -> match.entry().home().value())
                .toList();
        if (from.isPresent() && !hosts.contains(from.get())) {
            throw StartException.unavailable(
                    "the catalog has VM " + asked + " from " + Phrases.list(hosts) + ", not from " + from.get());
        }
        if (from.isEmpty() && hosts.size() > 1) {
            throw StartException.unavailable(Phrases.list(hosts) + " have differing definitions of VM " + asked
                    + "; choose one with --from HOST");
        }
        return found.matches().get(from.map(hosts::indexOf).orElse(0));
    }
}
