package io.quorumfence.agent.ceph;

import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.agent.disk.CephUse;
import io.quorumfence.agent.hook.HookDisks;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.model.CephRoutes;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells the blocklist guard where each VM writes that libvirt is about to start, so that the guard can hold back a
 * start that a fenced host's old VM could still disturb. The hook's threads call it.
 */
record DescribedStarts(HookDisks next, Consumer<BlocklistInput> guard) implements HookDisks {
    @Override
    public Optional<String> refusal(VmId vm, boolean incoming, Start start) throws IOException, InterruptedException {
        if (!incoming) {
            guard.accept(new BlocklistInput.Described(vm, routes(start.xml())));
        }
        return next.refusal(vm, incoming, start);
    }

    /** A definition that cannot be read may write anywhere. */
    private static Optional<CephRoutes> routes(String xml) {
        try {
            return CephUse.of(DomainDefinition.parse(xml));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void released(VmId vm) {
        next.released(vm);
    }
}
