package io.quorumfence.agent.vm.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.CoreHost;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeptDefinitionsTest {
    private static final List<String> DISKS = List.of("path /system", "path /pending");
    private static final Hypervisor.Stored STORED = new Hypervisor.Stored("v1", "ours", DISKS, false);

    /** The pending disks of a copy after its host has seen the VM elsewhere with each of these definitions. */
    private static List<String> pendingAfter(String... digests) {
        LocalCopy copy = new LocalCopy(
                CoreHost.VM,
                "ours",
                DISKS,
                LocalCopy.Standing.SPARE,
                1,
                "",
                CoreHost.BOOT,
                KeptDefinitions.whileRunning(STORED, machine("ours")),
                null);
        for (String digest : digests) {
            copy = copy.with(
                    copy.standing(), KeptDefinitions.whileAway(copy, STORED, false, machine(digest), Optional.empty()));
        }
        return copy.upkeepOrNone().pending();
    }

    private static Machine machine(String digest) {
        return new Machine(
                CoreHost.H2,
                digest,
                List.of(Part.of("path /system", Part.Use.DISK)),
                false,
                false,
                null,
                false,
                List.of());
    }

    @Test
    void aDiskStaysPendingWhileNoOtherDefinitionCanHaveUsedIt() {
        assertThat(pendingAfter("", "theirs", "changed")).containsExactly("path /pending");
        assertThat(pendingAfter("ours", "")).containsExactly("path /pending");
    }

    @Test
    void aDiskThatAnotherHostHasHadIsOutdatedOnceThatDefinitionChanges() {
        assertThat(pendingAfter("", "ours", "changed")).isEmpty();
    }
}
