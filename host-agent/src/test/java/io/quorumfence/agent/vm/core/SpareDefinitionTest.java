package io.quorumfence.agent.vm.core;

import static io.quorumfence.agent.vm.core.CoreHost.H1;
import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The VM migrates from h1 to h2 without its definition, and stops there. Each host has a definition of its own. */
class SpareDefinitionTest {
    private final CoreHost source = new CoreHost(H1);
    private final CoreHost destination = new CoreHost(H2);

    @ParameterizedTest
    @CsvSource({
        "system added, system added, system, false",
        "system added, system, system, true",
        "system, system, replacement, true"
    })
    void theSourceStartsItOnlyWithDisksThatItHasNotLeft(
            String onSource, String lastRun, String there, boolean refuses) {
        run(source, "<source/>", onSource, onSource);
        source.end(Hypervisor.End.MIGRATED, false, false);
        fetch(destination, source, H1);
        run(destination, "<destination/>", there, lastRun);
        destination.parts = parts(there);
        destination.end(Hypervisor.End.STOPPED, false, false);

        fetch(source, destination, H2);

        assertThat(source.core.startRefusal(VM, false, source.cell()).isPresent())
                .isEqualTo(refuses);
    }

    private static void run(CoreHost host, String text, String defined, String used) {
        host.definition = new Definition(text, text, false, Definition.Extras.NONE);
        host.storedDisks = parts(defined).stream().map(Part::need).toList();
        host.parts = parts(used);
        host.active = new Hypervisor.Active(1, true);
        host.scan();
    }

    private static List<Part> parts(String names) {
        return Stream.of(names.split(" ", -1))
                .map(name -> new Part("path /" + name, Part.Use.DISK, List.of("nfs " + name)))
                .toList();
    }

    private static void fetch(CoreHost to, CoreHost from, HostId peer) {
        Catalog.Changes changes = from.core.catalog.entries().since(0);
        to.core.catalog.merge(from.core.catalog.bundle(to.core.catalog.fed(peer, changes), null));
        to.core.fetched(peer, changes);
    }
}
