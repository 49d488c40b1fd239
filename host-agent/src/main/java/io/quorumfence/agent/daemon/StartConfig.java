package io.quorumfence.agent.daemon;

import io.netty.util.NetUtil;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.agent.fencing.local.TmpfsState;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.host.clock.KernelBoot;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.Member;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration that an agent starts with. An armed host is reset if its agent stays away, so there the last good
 * configuration stands in for one that is wrong.
 *
 * @param alert stands for as long as this process runs on the last good configuration
 */
public record StartConfig(
        AgentConfigFile.Explained explained, List<String> warnings, Optional<LocalCommand.DeliverAlert> alert) {
    private static final Logger LOG = LoggerFactory.getLogger(StartConfig.class);

    public StartConfig {
        warnings = List.copyOf(warnings);
    }

    /** Throws a {@link StartException} for whatever an adapter would refuse later: key files, addresses, host keys. */
    public static StartConfig checked(AgentConfigFile.Explained explained) {
        AgentConfig config = explained.config();
        List<String> warnings = Secrets.check(config.security(), config.cell().host());
        checkMembers(config);
        return new StartConfig(explained, warnings, Optional.empty());
    }

    /** The part of {@link #checked} that needs no file of the host. */
    public static void checkMembers(AgentConfig config) {
        for (Member member : config.cell().members()) {
            member.addresses().forEach((plane, address) -> {
                if (NetUtil.createByteArrayFromIpAddressString(address) == null) {
                    throw new StartException("address '" + address + "' of host " + member.host() + " on plane " + plane
                            + " is not an IP address");
                }
            });
        }
        try {
            config.ssh().keyFile().ifPresent(key -> LocalEffects.sshSpec(config, key));
        } catch (IllegalArgumentException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** What {@code read} gives, unless that is wrong and the host is armed. */
    public static StartConfig choose(Path file, Supplier<AgentConfigFile.Explained> read) throws IOException {
        try {
            StartConfig next = checked(read.get());
            Optional<AgentConfigFile.Explained> before =
                    armedUnder(file, copy -> !copy.equals(LastGoodConfig.of(next.explained)));
            if (before.isPresent()) {
                requireSamePlace(next.explained.config(), before.get().config());
            }
            return next;
        } catch (StartException wrong) {
            StartConfig last = checked(armedUnder(file, copy -> true).orElseThrow(() -> wrong));
            HostId self = last.explained.config().cell().host();
            String text = self + " runs on its last good configuration: "
                    + wrong.getMessage()
                    + ". Correct this and reload the agent, or it will not join the cell after a reboot.";
            return new StartConfig(
                    last.explained,
                    last.warnings,
                    Optional.of(new LocalCommand.DeliverAlert(
                            AlertCode.CONFIG_REJECTED.code(), text, true, AlertSubject.of(self))));
        }
    }

    /** Notes that the agent has started with this. A failure costs only the fallback. */
    public void keep(Path file) {
        try {
            LastGoodConfig.of(explained).keep(file, explained.config().run());
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("cannot keep a copy of {} ({}); run qf-agent --check before each restart", file, Causes.of(e));
        }
    }

    private static Optional<AgentConfigFile.Explained> armedUnder(Path file, Predicate<LastGoodConfig> wanted) {
        try {
            Optional<AgentConfigFile.Explained> last =
                    LastGoodConfig.find(file).filter(wanted).map(LastGoodConfig::parse);
            return last.isPresent() && new RunDirectory(last.get().config().run()).isArmed() ? last : Optional.empty();
        } catch (IOException | StartException | IllegalArgumentException e) {
            LOG.warn("the last good configuration is unusable: {}", Causes.of(e));
            return Optional.empty();
        }
    }

    /** A mistyped name is valid YAML, but an agent under it could not renew the lease that the keeper waits for. */
    private static void requireSamePlace(AgentConfig next, AgentConfig before) throws IOException {
        if (!next.run().equals(before.run())) {
            throw new StartException("run: cannot change from " + before.run() + " while the host is armed");
        }
        try (TmpfsState state = TmpfsState.open(before.run(), new KernelBoot().bootId(), observation -> {})) {
            Optional<String> misfit =
                    Reload.misfit(next.cell(), before.cell(), new Reload.Seen(state.loadRecord(), Layout.CAPACITY_MAX));
            if (misfit.isPresent()) {
                throw new StartException(misfit.get());
            }
        }
    }
}
