package io.quorumfence.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.disk.core.ReadResult;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The output is written after the manual and source of drbd-utils 9.34. DrbdVolumeTest has real output. */
public class DrbdStatusTest {
    public static String output(String resource, String device, String peerDisk) {
        return """
                exists resource name:other role:Secondary suspended:no force-io-failures:no may_promote:yes
                exists device name:other volume:0 minor:100 backing_dev:/dev/vg/o disk:UpToDate client:no quorum:yes
                exists peer-device name:other peer-node-id:1 conn-name:b volume:0 peer-disk:UpToDate
                exists resource name:cs-1 role:Primary %s may_promote:no promotion_score:0
                exists connection name:cs-1 peer-node-id:1 conn-name:b connection:Connected role:Secondary
                exists device name:cs-1 volume:0 minor:1000 backing_dev:none %s
                exists peer-device name:cs-1 peer-node-id:1 conn-name:b volume:0 replication:Off peer-disk:%s
                exists path name:cs-1 peer-node-id:1 conn-name:b local:ipv4:192.0.2.1:7000 peer:ipv4:192.0.2.2:7000
                exists -
                """.formatted(resource, device, peerDisk);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            suspended:no force-io-failures:no          | disk:UpToDate quorum:yes            | DUnknown | READ
            suspended:no force-io-failures:no          | disk:Diskless client:yes quorum:yes | UpToDate | READ
            suspended:no force-io-failures:no          | disk:Inconsistent quorum:yes        | UpToDate | READ
            suspended:no                               | disk:UpToDate                       | DUnknown | READ
            suspended:no force-io-failures:no          | disk:UpToDate quorum:no             | DUnknown | NO_QUORUM
            suspended:no force-io-failures:no          | disk:Diskless client:yes quorum:yes | DUnknown | NO_QUORUM
            suspended:no force-io-failures:yes         | disk:UpToDate quorum:yes            | UpToDate | NO_QUORUM
            suspended:quorum force-io-failures:no      | disk:UpToDate quorum:no             | DUnknown | FROZEN
            suspended:no-data,quorum force-io-failures:no | disk:Diskless quorum:no          | DUnknown | FROZEN
            suspended:quorum                           | disk:UpToDate quorum:no             | DUnknown | HUNG
            suspended:user,quorum force-io-failures:no | disk:UpToDate quorum:no             | DUnknown | HUNG
            suspended:user force-io-failures:no        | disk:UpToDate quorum:yes            | UpToDate | UNKNOWN
            """)
    void judgesADeviceByQuorumDataAndSuspension(String resource, String device, String peerDisk, ReadResult result) {
        String output = output(resource, device, peerDisk);

        assertThat(DrbdStatus.parse(output).of("1000")).isEqualTo(result);
        assertThat(DrbdStatus.parse(output.replace("\n", " \r\n")).of("1000")).isEqualTo(result);
        assertThat(DrbdStatus.parse(output).of("100")).isEqualTo(ReadResult.READ);
    }

    @Test
    void neverDemotesAResourceWithSeveralVolumes() {
        String output = output("suspended:quorum force-io-failures:no", "disk:UpToDate quorum:no", "DUnknown")
                .replace("exists -", "exists device name:cs-1 volume:1 minor:1001 disk:UpToDate quorum:no\nexists -");

        assertThat(DrbdStatus.parse(output).of("1000")).isEqualTo(ReadResult.HUNG);
    }

    @Test
    void incompleteOutputSaysNothing() {
        String output = output("suspended:no", "disk:Diskless quorum:yes", "UpToDate");

        assertThat(DrbdStatus.parse(output.substring(0, output.indexOf("exists peer-device name:cs-1")))
                        .of("1000"))
                .isEqualTo(ReadResult.UNKNOWN);
        assertThat(DrbdStatus.parse(output).of("7")).isEqualTo(ReadResult.UNKNOWN);
        assertThat(DrbdStatus.parse("").of("1000")).isEqualTo(ReadResult.UNKNOWN);
    }

    @Test
    void knowsADeviceByItsName() {
        assertThat(DrbdStatus.minor(Path.of("/dev/drbd1000"))).contains("1000");
        assertThat(DrbdStatus.minor(Path.of("/dev/drbdpool/v1"))).isEmpty();
    }
}
