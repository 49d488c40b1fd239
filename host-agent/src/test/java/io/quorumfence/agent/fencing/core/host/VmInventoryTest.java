package io.quorumfence.agent.fencing.core.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.observation.LocalObservation;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VmInventoryTest {
    @SuppressWarnings("NullAway") // lists need neither workers nor the record
    private final VmInventory inventory = new VmInventory(null, null);

    private void list(boolean libvirtAnswers, int... vms) {
        List<VmSeen> seen = IntStream.of(vms)
                .mapToObj(vm -> new VmSeen(new VmId(new UUID(1, vm)), "v" + vm, vm, 1, "running"))
                .toList();
        inventory.listed(new LocalObservation.VmsListed(seen, libvirtAnswers, true, false, false, 0));
    }

    @Test
    void theProcessTableShowsTheEndOfAVmThatLibvirtHasListed() {
        list(true, 1, 2);
        list(false); // a scan that was cut short
        list(false, 1);
        assertThat(inventory.showsEnds(true)).isTrue();
        assertThat(inventory.showsEnds(false)).isFalse();
    }

    @Test
    void aVmThatLibvirtNeverListedHidesOnlyItsOwnEndUntilLibvirtAnswers() {
        list(true, 1);
        list(false, 1, 2);
        list(false);
        assertThat(inventory.showsEnds(true)).isTrue();
        assertThat(inventory.isUndescribed(new VmId(new UUID(1, 1)))).isFalse();
        assertThat(inventory.isUndescribed(new VmId(new UUID(1, 2)))).isTrue();

        list(true, 1);
        list(false);
        assertThat(inventory.hasUndescribed()).isFalse();
    }

    @Test
    void noEndShowsBeforeLibvirtHasAnswered() {
        list(false);
        assertThat(inventory.showsEnds(true)).isFalse();
    }
}
