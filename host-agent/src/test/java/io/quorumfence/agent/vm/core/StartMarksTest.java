package io.quorumfence.agent.vm.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.StoredCopies;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which starts of a stopped VM a host's beats name. */
class StartMarksTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final Definition DEFINITION = new Definition("<domain/>", "<domain/>", false);

    private final HostCatalog catalog = new HostCatalog(H1, List.of(H2));

    private void define(HostId host, String digest) {
        Machine machine = new Machine(host, digest, List.of(), false, false, null, false, List.of());
        var content =
                new StoredCopies.Content(StoredVm.Presence.COMPLETE, VmProfile.plain("vm", 1), machine, DEFINITION);
        catalog.copies().replace(VM, 0, content, List.of());
    }

    private boolean isStartNamed() {
        StoredVm.Copy copy = catalog.copies().own(VM).orElseThrow();
        VmEntry run = StoredVm.entry(VM, copy, VmEntry.State.RUNNING);
        catalog.startedFrom(VM, copy, () -> catalog.publishRun(run, DEFINITION));
        return !catalog.marks().newest().isEmpty();
    }

    @Test
    void namesNoUnchangedStart() {
        define(H1, "a");
        assertThat(isStartNamed()).isFalse();
    }

    @Test
    void namesAStartAfterAnEditThatAPeerLacks() {
        define(H1, "a");
        define(H1, "b");
        assertThat(isStartNamed()).isTrue();
    }

    @Test
    void namesAStartThatChoosesAmongCopies() {
        define(H1, "a");
        define(H2, "b");
        assertThat(isStartNamed()).isTrue();
    }
}
