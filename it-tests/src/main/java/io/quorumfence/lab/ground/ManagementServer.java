package io.quorumfence.lab.ground;

import io.quorumfence.coordinator.access.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The machine of the first coordinator: operators and the cloud's own software work there. */
public final class ManagementServer {
    private static final List<String> CLIENT_SETTINGS =
            List.of("QF_COORDINATOR", "QF_CA", "QF_CERTIFICATE", "QF_KEY", "QF_TOKEN", "QF_TOKEN_FILE");

    private final Lab lab;
    private final Checkout checkout;

    ManagementServer(Lab lab, Checkout checkout) {
        this.lab = lab;
        this.checkout = checkout;
    }

    /** The command line, as an operator has it there. */
    public Command qf(Object... words) {
        return qfOn(1).with(words);
    }

    /** The same on the machine of any coordinator. */
    public Command qfOn(int coordinator) {
        return Command.of(network(coordinator), checkout.cliCommand().toArray());
    }

    /** A script of docs/integrations with the environment that the manual asks for. */
    public Command recipe(String script, Object... words) {
        return recipe(List.of(), script, words);
    }

    /** The same for one that starts the VM by itself: with virsh, over libvirt's own port of the destination. */
    public Command startingRecipe(String script, String vm, String lastHost, String destination) {
        List<String> start = List.of(
                "QF_START=" + checkout.scripts().resolve("virsh-start.sh"),
                "QF_LAB_ADDRESS=" + AgentFiles.address(destination, 1),
                "QF_LAB_VM=" + description(vm, destination));
        return recipe(start, script, lab.plan().uuidOf(vm), lastHost, destination);
    }

    /** A program of integrations/, without this machine's own client settings. */
    public Command integration(String path, Object... words) {
        return Command.of(client(), checkout.home().resolve("integrations").resolve(path))
                .with(words);
    }

    /** Starts a Pacemaker of one member there and has it fence the host. */
    public Command pacemaker(String host, boolean vmsOnly) {
        Path agent = checkout.home().resolve("integrations/pacemaker/fence_quorumfence");
        return Command.of(client(), checkout.scripts().resolve("pacemaker.sh"), agent, host, vmsOnly);
    }

    /** The model of ZStack with our plugin, which waits that many seconds for a proof. Reads its site as JSON. */
    public Command zstack(long patienceS) {
        Path server = checkout.scripts().resolve("zstack/zstack_server.py");
        return Command.of(client(), "QF_PATIENCE=" + patienceS, "python3", "-B", server);
    }

    /** Writes a VM's description for a host to a file that can be read there. */
    public Path description(String vm, String host) {
        Path description = lab.dir().resolve("start-" + vm + "-" + host + ".xml");
        try {
            return Files.writeString(description, lab.describe(vm, host));
        } catch (IOException e) {
            throw new LabException("cannot write " + description + ": " + e.getMessage(), e);
        }
    }

    public String addressOf(String host) {
        return AgentFiles.address(host, 1);
    }

    private List<String> client() {
        List<String> words = new ArrayList<>(network(1));
        words.addAll(List.of("env", "QF_CLIENT_CONF=/dev/null"));
        return words;
    }

    private Command recipe(List<String> more, String script, Object... words) {
        List<Object> all = new ArrayList<>(List.of("env"));
        all.add("QF_CA=" + lab.tlsDir().resolve("ca.pem"));
        all.add("QF_CERTIFICATE=" + lab.tlsDir().resolve("coordinator-lab.pem"));
        all.add("QF_KEY=" + lab.tlsDir().resolve("coordinator-lab.key"));
        all.addAll(more);
        all.add(checkout.home().resolve("docs/integrations").resolve(script + ".sh"));
        return Command.of(network(1), all.toArray()).with(words);
    }

    /** The caller's own client settings name another coordinator, and are left outside. */
    private List<String> network(int coordinator) {
        List<String> words = new ArrayList<>(Namespaces.network(lab.dir().resolve("coord" + coordinator + ".pid")));
        words.add("env");
        CLIENT_SETTINGS.forEach(name -> words.add("--unset=" + name));
        if (lab.plan().has(LabPlan.Option.TOKENS)) {
            words.add("QF_TOKEN_FILE=" + LabTokens.file(lab.dir(), Role.OPERATE));
        }
        return words;
    }
}
