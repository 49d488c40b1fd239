package io.quorumfence.agent.vm.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.model.recovery.Catalog;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an operator on a host learns about a VM of the catalog. */
class VmLookupTest {
    private final CoreHost host = CoreHost.runningTheVm();

    private List<VmLookup.Match> find(String vm) {
        return VmLookup.of(new VmLookup.Request(vm), host.core, host.cell()).matches();
    }

    @Test
    void findsAVmByNameOrUuidAndTellsWhetherItIsDown() {
        assertThat(find("v2")).isEmpty();
        assertThat(find("v1")).extracting(VmLookup.Match::down).containsExactly(false);
        host.crash();
        assertThat(find(CoreHost.VM.toString()))
                .extracting(VmLookup.Match::down)
                .containsExactly(true);
    }

    @Test
    void doubtsADefinitionThatMissesAChange() {
        host.crash();
        assertThat(find("v1").get(0).doubtOn(CoreHost.H2)).isEmpty();
        Catalog.Change missed = new Catalog.Change(CoreHost.VM, host.entry().run() + 1, 0, CoreHost.H2);
        host.core.catalog.merge(
                new Bundle(List.of(), List.of(), List.of(), new Catalog.Sync(List.of(missed), List.of(), List.of())));
        assertThat(find("v1").get(0).doubtOn(CoreHost.H1).orElseThrow()).contains("out of date");
    }
}
