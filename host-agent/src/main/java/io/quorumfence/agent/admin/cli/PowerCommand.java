package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.daemon.LocalEffects;
import io.quorumfence.agent.fencing.power.PowerFencer;
import io.quorumfence.agent.fencing.power.PowerSpec;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.host.clock.RawClock;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf-agent power status}: asks the fence devices of hosts for their status, from here; switches nothing. */
@Command(name = "power", subcommands = PowerCommand.Status.class, description = "Checks the fence devices.")
public final class PowerCommand extends Subcommand {
    @Override
    public Integer call() {
        err().println("qf-agent power: a command is missing: status");
        return StartException.USAGE;
    }

    /** One line a host. */
    @Command(
            name = "status",
            description = "Checks the fence agents, parameters and devices of each HOST (default: all that "
                    + "have devices) with a status call. Exit code 0 if all answered, 69 if one did not.")
    static final class Status extends Subcommand {
        @Option(names = "--config", paramLabel = "FILE", description = "agent.yaml of this host")
        private Path config = Path.of("/etc/quorumfence/agent.yaml");

        @Parameters(paramLabel = "HOST", arity = "0..*")
        private List<String> hosts = new ArrayList<>();

        @Override
        public Integer call() {
            try {
                AgentConfig read = AgentConfigFile.read(config);
                PowerSpec devices = LocalEffects.powerSpec(read, Natives.directory());
                List<HostId> asked = asked(read);
                boolean all = true;
                for (HostId host : asked) {
                    PowerChecked seen = PowerFencer.lookOnce(devices, host, new RawClock());
                    out().println(host + ": " + (seen.ok() ? "ok" : "NOT OK") + ": " + seen.detail());
                    all &= seen.ok();
                }
                return all ? 0 : StartException.UNAVAILABLE;
            } catch (StartException e) {
                err().println("qf-agent power: " + e.getMessage());
                return e.exitCode();
            }
        }

        private List<HostId> asked(AgentConfig read) {
            List<HostId> known =
                    read.power().levels().keySet().stream().sorted().toList();
            if (hosts.isEmpty()) {
                if (known.isEmpty()) {
                    throw new StartException("power.hosts: no host has fence devices in " + config);
                }
                return known;
            }
            for (String host : hosts) {
                if (known.stream().noneMatch(one -> one.value().equals(host))) {
                    throw new StartException("host " + host + " has no fence devices; power.hosts names " + known);
                }
            }
            return hosts.stream().map(HostId::new).toList();
        }
    }
}
