package io.quorumfence.agent.vm.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A persistent VM with autostart has left h1, which reports that before h2 sees the VM run as a transient one. */
class ArrivalsTest {
    private static final Definition STORED = new Definition(
            "<live/>", "<edited/>", false, new Definition.Extras(true, List.of(), List.of(), List.of(), false));
    private final CoreHost destination = new CoreHost(CoreHost.H2);

    @BeforeEach
    void leave() {
        CoreHost source = CoreHost.runningTheVm();
        source.definition = STORED;
        source.scan();
        destination.follow(source);
        source.end(Hypervisor.End.MIGRATED, false, false);
        destination.follow(source);
        destination.active = new Hypervisor.Active(1, true, true, Optional.empty());
    }

    @Test
    void definesItUntilTheDefinitionShows() {
        destination.hookEnforces = true;
        destination.scan();
        assertThat(destination.scan()).containsExactly(new HostAction.AdoptDefinition(CoreHost.VM, STORED));
        destination.definition = STORED;
        assertThat(destination.scan()).isEmpty();
    }

    @Test
    void setsNoSecondAutostartWithoutAnEnforcingHook() {
        assertThat(destination.scan())
                .containsExactly(new HostAction.AdoptDefinition(CoreHost.VM, STORED.with(Definition.Extras.NONE)));
    }

    @Test
    void leavesAVmTransientThatItsOwnerCreated() {
        destination.active = new Hypervisor.Active(1, true);
        assertThat(destination.scan()).isEmpty();
    }
}
