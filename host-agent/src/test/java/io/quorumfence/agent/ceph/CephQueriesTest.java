package io.quorumfence.agent.ceph;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class CephQueriesTest {
    private static final String DUMP = """
            osd.0 up   in  weight 1 up_from 5 [v2:192.0.2.1:6800/7,v1:192.0.2.1:6801/7] [v2:192.0.2.9:6802/7] exists,up
            osd.1 down in  weight 1 up_from 5 [v2:192.0.2.1:6804/8,v1:192.0.2.1:6805/8] [v2:192.0.2.9:6806/8] exists
            osd.2 up   in  weight 1 up_from 5 [v2:192.0.2.11:6800/9] [v2:192.0.2.1:6802/9] exists,up
            osd.13 up   in  weight 1 up_from 5 [v2:[2001:db8::1]:6800/9] [v2:[2001:db8::1]:6802/9] exists,up
            """;

    private static List<InetAddress> addresses() throws IOException {
        return List.of(InetAddress.getByName("192.0.2.1"), InetAddress.getByName("2001:db8::1"));
    }

    @Test
    void choosesOnlyOsdsThatAreUpAtTheHostsPublicAddresses() throws IOException {
        assertThat(CephQueries.deadOsds(DUMP, addresses(), port -> true)).containsExactly("0", "13");
    }

    @Test
    void sparesAnOsdWhoseMachineAnswers() throws IOException {
        assertThat(CephQueries.deadOsds(DUMP, addresses(), port -> false)).isEmpty();
        InetSocketAddress port;
        try (ServerSocket osd = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = new InetSocketAddress(osd.getInetAddress(), osd.getLocalPort());
            assertThat(CephQueries.isSilent(port)).isFalse();
        }
        assertThat(CephQueries.isSilent(port)).as("a refusal is an answer").isFalse();
    }
}
