package io.quorumfence.agent.fencing.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.config.PowerDevice;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.model.DeviceMemory;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.EffectObservation.DeviceMemoryLoaded;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.testkit.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceMemoryFileTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final DeviceMemory MEMORY = new DeviceMemory(Set.of(H1), Set.of(H2));

    @TempDir
    Path directory;

    private static List<List<PowerDevice>> bmc(String ip) {
        return List.of(
                List.of(new PowerDevice("fence_ipmilan", Map.of("ip", ip), "password", Optional.empty(), List.of())));
    }

    private DeviceMemoryFile file(String ipOfH1, String ipOfH2) {
        return new DeviceMemoryFile(directory, Map.of(H1, bmc(ipOfH1), H2, bmc(ipOfH2)));
    }

    private static DeviceMemory loaded(DeviceMemoryFile file) {
        LinkedBlockingQueue<Observation> seen = new LinkedBlockingQueue<>();
        file.load(seen::add);
        return ((DeviceMemoryLoaded) Await.<Observation>next(seen)).memory();
    }

    @BeforeEach
    void anEarlierProcess() {
        file("a", "b").store(MEMORY);
        Await.until("it is written", () -> Files.exists(directory.resolve(DeviceMemoryFile.NAME)));
    }

    @Test
    void theNextProcessFindsTrustAndDistrustDespiteADamagedLine() throws IOException {
        Files.write(directory.resolve(DeviceMemoryFile.NAME), new byte[] {0, -1, '\n'}, StandardOpenOption.APPEND);
        assertThat(loaded(file("a", "b"))).isEqualTo(MEMORY);
    }

    @Test
    void blanksThatAnEditorLeftEndNoDistrust() throws IOException {
        Path file = directory.resolve(DeviceMemoryFile.NAME);
        Files.writeString(file, Files.readString(file).replace("\n", " \r\n"));
        assertThat(loaded(file("a", "b"))).isEqualTo(MEMORY);
    }

    @Test
    void theTrustThatRelease05StoredStillMatchesItsDevice(@TempDir Path released) throws IOException {
        Released.unpack("3d5ff5e7.zip", released);
        Map<String, String> parameters = Map.of(
                "ip", "10.77.1.240",
                "ipport", "9001",
                "username", "fence",
                "lanplus", "1",
                "cipher", "3",
                "power_wait", "0");
        PowerDevice device = new PowerDevice("fence_ipmilan", parameters, "password", Optional.empty(), List.of());

        assertThat(loaded(new DeviceMemoryFile(released.resolve("journal"), Map.of(H1, List.of(List.of(device))))))
                .isEqualTo(new DeviceMemory(Set.of(H1), Set.of()));
    }

    @Test
    void aDeviceWithOtherSettingsIsUnknown() {
        assertThat(loaded(file("c", "b"))).isEqualTo(new DeviceMemory(Set.of(), Set.of(H2)));
        assertThat(loaded(file("b", "a"))).isEqualTo(DeviceMemory.NONE);
    }
}
