package io.quorumfence.agent.vm.host.domain;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.DomainDefinition;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LibvirtSessionTest {
    /** The number in a machine type of RHEL is that of the distribution. */
    @ParameterizedTest
    @CsvSource({
        "pc-i440fx-2.11, 1",
        "pc-q35-7.2, 1",
        "pc-q35-8.2, 1",
        "pc-q35-noble, 1",
        "pc-q35-rhel9.2.0, 1",
        "'', 1",
        "pc-i440fx-9.0, 2",
        "pc-q35-10.0, 2"
    })
    void opensTwoParallelChannelsOnlyOnAQemuThatSurvivesTheFailureOfOne(String machine, int channels)
            throws IOException {
        String xml = "<domain><os><type machine='" + machine + "'>hvm</type></os></domain>";

        assertThat(LibvirtSession.parallelChannels(DomainDefinition.parse(xml))).isEqualTo(channels);
    }
}
