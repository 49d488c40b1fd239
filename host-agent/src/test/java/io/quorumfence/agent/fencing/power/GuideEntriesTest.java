package io.quorumfence.agent.fencing.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.config.PowerDevice;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.fencing.local.Natives;
import io.quorumfence.agent.host.clock.RawClock;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.command.LocalCommand.RunPower;
import io.quorumfence.model.observation.EffectObservation.PowerAnswered;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.testkit.Extended;
import io.quorumfence.yaml.YamlValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guide's entries with the real fence agents, against simulated BMCs on loopback. */
@Extended
class GuideEntriesTest {
    private static final HostId HOST = new HostId("h3");
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration AMPLE = Duration.ofMinutes(1);

    private final LinkedBlockingQueue<Observation> seen = new LinkedBlockingQueue<>();
    private final RawClock clock = new RawClock();

    @TempDir
    Path directory;

    @BeforeEach
    void needsTheFenceAgents() throws IOException {
        assumeTrue(
                IpmiSim.isPossible() && Files.isExecutable(Path.of("/usr/sbin/fence_redfish")),
                "needs fence-agents, ipmitool and openipmi");
        Files.writeString(directory.resolve("secret"), "planted-word\n");
    }

    /** Only the address is replaced. */
    private PowerDevice ofGuide(String agent, int port, String... without) throws Exception {
        Matcher entry = Pattern.compile("agent: " + agent + "\n *parameters: (\\{.*})")
                .matcher(Files.readString(Path.of("../docs/guide/fencing.md")));
        assertThat(entry.find()).as("the guide has an entry for %s", agent).isTrue();
        Map<String, String> parameters = new HashMap<>();
        if (YamlValue.parse(entry.group(1)).plain() instanceof Map<?, ?> given) {
            given.forEach((name, value) -> parameters.put(String.valueOf(name), String.valueOf(value)));
        }
        parameters.putAll(Map.of("ip", "127.0.0.1", "ipport", Integer.toString(port)));
        parameters.keySet().removeAll(List.of(without));
        return new PowerDevice(agent, parameters, "password", Optional.of(directory.resolve("secret")), List.of());
    }

    private PowerSpec spec(PowerDevice device, Duration timeout) {
        return new PowerSpec(
                Natives.program("qf-power"),
                Path.of("/usr/sbin"),
                directory,
                Map.of(HOST, List.of(List.of(device))),
                timeout,
                Duration.ofHours(1),
                Optional.empty());
    }

    private PowerChecked check(PowerDevice device, Duration timeout) {
        return PowerFencer.lookOnce(spec(device, timeout), HOST, clock);
    }

    private PowerAnswer ask(PowerFencer fencer, PowerAction action, Duration limit) {
        long endNs = clock.nowNs() + limit.toNanos();
        fencer.run(new RunPower(1, 1, HOST, new FenceToken(7), action, endNs, endNs));
        return ((PowerAnswered) Await.<Observation>next(seen)).answer();
    }

    @Test
    void theIpmiEntrySwitchesOffAndOnAgain() throws Exception {
        try (IpmiSim bmc = IpmiSim.start(directory)) {
            PowerDevice device = ofGuide("fence_ipmilan", bmc.port());
            assertThat(check(device, AMPLE).ok()).isTrue();
            try (PowerFencer fencer = new PowerFencer(spec(device, AMPLE), clock, seen::add)) {
                assertThat(ask(fencer, PowerAction.OFF, AMPLE)).isEqualTo(PowerAnswer.ACCEPTED);
                assertThat(ask(fencer, PowerAction.STATUS, AMPLE)).isEqualTo(PowerAnswer.OFF);
                assertThat(ask(fencer, PowerAction.ON, AMPLE)).isEqualTo(PowerAnswer.ACCEPTED);
            }
            assertThat(bmc.said()).isEqualTo("set 0\nset 1\n");
        }
    }

    /** At 2 s for each request, the third ends within the default timeout. */
    @Test
    void theRedfishEntrySendsItsOffAsTheThirdRequest() throws Exception {
        try (RedfishSim bmc = new RedfishSim(directory, Duration.ZERO);
                PowerFencer fencer =
                        new PowerFencer(spec(ofGuide("fence_redfish", bmc.port()), AMPLE), clock, seen::add)) {
            assertThat(ask(fencer, PowerAction.STATUS, AMPLE)).isEqualTo(PowerAnswer.ON);
            assertThat(bmc.methods()).containsExactly("GET");
            assertThat(ask(fencer, PowerAction.OFF, AMPLE)).isEqualTo(PowerAnswer.ACCEPTED);
            assertThat(bmc.methods()).startsWith("GET", "GET", "GET", "POST");
            assertThat(bmc.isOn()).isFalse();
            assertThat(ask(fencer, PowerAction.ON, AMPLE)).isEqualTo(PowerAnswer.ACCEPTED);
            assertThat(bmc.isOn()).isTrue();
        }
    }

    /** A slower machine only makes the calls longer, which changes no result. */
    @Test
    void withoutTheSystemsAddressTheCheckSaysThatASlowBmcGetsNoOff() throws Exception {
        try (RedfishSim bmc = new RedfishSim(directory, Duration.ofSeconds(2))) {
            PowerDevice device = ofGuide("fence_redfish", bmc.port(), "systems_uri");
            PowerChecked checked = check(device, DEFAULT_TIMEOUT);
            assertThat(checked.ok()).isFalse();
            assertThat(checked.detail()).contains("the parameter systems_uri saves two requests");
            try (PowerFencer fencer = new PowerFencer(spec(device, DEFAULT_TIMEOUT), clock, seen::add)) {
                ask(fencer, PowerAction.OFF, DEFAULT_TIMEOUT);
            }
            assertThat(bmc.isOn()).as("the check was right").isTrue();
        }
    }
}
