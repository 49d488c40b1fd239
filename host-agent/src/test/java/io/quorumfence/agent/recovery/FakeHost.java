package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.Hypervisor.End;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import net.schmizz.sshj.connection.channel.direct.Session;

/** A hypervisor and an agent core that tests drive. */
final class FakeHost implements Hypervisor, Hypervisor.Session, OwnPermits {
    static final VmId VM = new VmId(new UUID(1, 1));

    final Map<VmId, Active> active = new HashMap<>();
    final Map<Long, VmId> redeemed = new HashMap<>();
    final List<Definition> started = new ArrayList<>();
    Definition definition = new Definition("<domain passwd='planted'/>", "", false);
    Optional<End> end = Optional.empty();
    boolean refuses;
    String startError = "";
    Runnable afterRedemption = () -> {};

    @Override
    public Map<VmId, Active> list() {
        return Map.copyOf(active);
    }

    @Override
    public Optional<Description> describe(VmId vm) {
        return Optional.of(new Description(definition, VmProfile.plain("v1", 128)));
    }

    @Override
    public Optional<End> endOf(VmId vm, String name) {
        return end;
    }

    @Override
    public Set<String> resources() {
        return Set.of();
    }

    @Override
    public Session connect() {
        return this;
    }

    @Override
    public long start(Definition given) throws IOException {
        if (!startError.isEmpty()) {
            throw new IOException(startError);
        }
        started.add(given);
        active.put(VM, new Active(2, true));
        return 2;
    }

    @Override
    public void migrate(VmId vm, String uri, String address, boolean unsafe) throws IOException {
        throw new IOException("cannot reach " + uri);
    }

    @Override
    public void close() {}

    @Override
    public Optional<ReplyCommand.ReplyRefused> redeem(long permit, VmId vm) {
        if (refuses) {
            return Optional.of(new ReplyCommand.ReplyRefused(new ReplyId(1), "proof-void", "", false));
        }
        redeemed.put(permit, vm);
        afterRedemption.run();
        return Optional.empty();
    }

    @Override
    public void end(long permit, boolean idle) {
        if (idle) {
            redeemed.remove(permit);
        }
    }

    @Override
    public Map<Long, VmId> redeemed() {
        return Map.copyOf(redeemed);
    }
}
