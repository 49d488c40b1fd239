package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Catalog entries with their definitions, as agents store and exchange them. */
record Bundle(List<Vm> vms, List<Catalog.Policy> policies, List<Catalog.Drain> drains) {
    /** @param definition null once the owner has stopped the VM */
    record Vm(VmEntry entry, @Nullable Definition definition) {}

    /** Asks a peer for these VMs. */
    record Request(List<VmId> vms) {}

    static Bundle of(List<Vm> vms) {
        return new Bundle(vms, List.of(), List.of());
    }

    /** The parser's own message is dropped, because it may quote a definition. */
    static Bundle read(byte[] json) throws IOException {
        try {
            return Messages.readResponse(Messages.parse(json), Bundle.class);
        } catch (InvalidMessage e) {
            throw new IOException("it is not a valid catalog entry");
        }
    }
}
