package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.FileSeal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which definitions hold a rotation of the MAC key back. */
class OldKeyTest {
    @Test
    void firmwareStateNeedsTheKeyThatSealedIt() throws IOException {
        List<byte[]> old = List.of(new byte[] {1});
        List<byte[]> next = List.of(new byte[] {2});
        Definition plain = new Definition("<domain/>", "", false);
        Definition uefi = plain.with(Definition.Extras.NONE.withFirmware(
                List.of(new FileSeal(old).seal("/nvram/vm.fd", new ByteArrayInputStream(new byte[9])))));

        assertThat(plain.opensWith(next)).isTrue();
        assertThat(uefi.opensWith(old)).isTrue();
        assertThat(uefi.opensWith(next)).isFalse();
    }
}
