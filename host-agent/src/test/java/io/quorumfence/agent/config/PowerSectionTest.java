package io.quorumfence.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Profile;
import io.quorumfence.model.HostId;
import io.quorumfence.yaml.YamlSection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sections power, ladder and profiles: what is wrong is said in one line that names the key. */
class PowerSectionTest {
    private static final HostId H1 = new HostId("h1");
    private static final String DEVICE = "{agent: fence_ipmilan, parameters: {ip: 10.0.0.1}}";
    private static final String LEVEL = "[{devices: [" + DEVICE + "]}]";

    private static PowerSection read(String yaml, Profile profile) throws Exception {
        return YamlSection.read(
                "file",
                yaml,
                AgentDialect.DIALECT,
                top -> PowerSection.read(
                        top, List.of(H1, new HostId("h2")), Duration.ofSeconds(1), ProfileSection.read(top, profile)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{flight: 500ms} | power.flight: must be at least flight, which is 1s",
                "{flight: 2m} | power.flight",
                "{timeout: 100ms} | power.timeout",
                "{check: 1s} | power.check",
                "{agents: sbin} | power.agents: 'sbin' must be an absolute path",
                "{hosts: [{host: h9, levels: LEVEL}]}"
                        + " | power.hosts[0].host: 'h9' is not among members, which are [h1, h2]",
                "{hosts: [{host: h1, levels: LEVEL}, {host: h1, levels: LEVEL}]}"
                        + " | power.hosts[1].host: 'h1' is listed twice",
                "{hosts: [{host: h1, levels: LEVEL}, {host: h2, levels: LEVEL}]}"
                        + " | fence_ipmilan with the same parameters",
                "{hosts: [{host: h1, levels: []}]} | power.hosts[0].levels: 0 entries, must be 1 to 4",
                "{hosts: [{host: h1, levels: [{devices: []}]}]} | levels[0].devices: 0 entries, must be 1 to 8",
                "{hosts: [{host: h1, levels: [{devices: [{agent: /bin/sh}]}]}]} | must be the name of a fence agent",
                "{hosts: [{host: h1, levels: [{devices: [{agent: fence_x, parameters: {password: x}}]}]}]}"
                        + " | parameters.password: is a secret; put it into a file",
                "{hosts: [{host: h1, levels: [{devices: [{agent: fence_x, parameters: {action: on}}]}]}]}"
                        + " | parameters.action: is set by the agent; leave it out",
                "{hosts: [{host: h1, levels: [{devices: [{agent: fence_x, parameters: {method: cycle}}]}]}]}"
                        + " | parameters.method: must be onoff",
                "{hosts: [{host: h1, levels: [{devices: [{agent: fence_virsh, parameters: {missing_as_off: '1'}}]}]}]}"
                        + " | parameters.missing_as_off: must be left out",
                "{hosts: [{host: h1, levels: [{devices: [{agent: fence_x, passwordFile: secret}]}]}]}"
                        + " | passwordFile: 'secret' must be an absolute path",
                "{hosts: [{host: h1, levels: [{devices: [{agent: fence_x, passwordFile: /s,"
                        + " passwordCommand: [/c]}]}]}]}"
                        + " | passwordCommand: cannot be combined with passwordFile",
                "{fligth: 1s} | did you mean 'flight'?"
            })
    void whatIsWrongWithPowerIsSaid(String power, String line) {
        assertThatThrownBy(() -> read("power: " + power.replace("LEVEL", LEVEL), Profile.NORMAL))
                .isInstanceOf(io.quorumfence.config.ConfigException.class)
                .hasMessageContaining(line)
                .hasMessageNotContaining("\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{quick: {}} | unknown key 'quick' in profiles; known there: fast, normal, patient",
                "{fast: {ssh: {connectTimeout: 1ms}}} | profiles.fast.ssh.connectTimeout",
                "{fast: {ssh: {commandTimeout: 1s}}} | profiles.fast.ssh.commandTimeout",
                "{fast: {ssh: {keyFile: /key}}} | unknown key 'keyFile' in profiles.fast.ssh",
                "{patient: {ladder: {power: {after: 2h}}}} | profiles.patient.ladder.power.after",
                "{patient: {ladder: {time: {after: 2s}}}} | unknown key 'time' in profiles.patient.ladder"
            })
    void whatIsWrongWithAProfileIsSaidOnHostsOfEveryProfile(String profiles, String line) {
        assertThatThrownBy(() -> read("profiles: " + profiles, Profile.NORMAL))
                .hasMessageContaining(line)
                .hasMessageNotContaining("\n");
    }

    @ParameterizedTest
    @CsvSource({
        "fence_redfish, check: 1m, false",
        "fence_ilo5, check: 1m, true",
        "fence_ilo5, flight: 5s, false",
        "fence_virsh, check: 1m, false",
        "fence_apc, check: 1m, false"
    })
    void shortensTheStatusGapOnlyForBmcsUnderTheDefaultFlight(String fallback, String setting, boolean exact)
            throws Exception {
        String levels = "[{devices: [" + DEVICE + "]}, {devices: [{agent: " + fallback + "}]}]";

        FenceLadder ladder = read(
                        "power: {" + setting + ", hosts: [{host: h1, levels: " + levels + "}]}", Profile.NORMAL)
                .ladder();

        assertThat(ladder.of(H1).exactStatus()).isEqualTo(exact);
        assertThat(ladder.powerFlight()).hasSeconds(5);
    }

    @Test
    void hostsStayOffUnlessTheSettingSaysOtherwise() throws Exception {
        assertThat(read("power: {check: 1m}", Profile.NORMAL).ladder().of(H1).switchOn())
                .isFalse();
        assertThat(read("power: {switchOn: true}", Profile.NORMAL)
                        .ladder()
                        .of(H1)
                        .switchOn())
                .isTrue();
    }

    @Test
    void aProfilesLadderStandsInPlaceOfTheCellsAndASingleHostsInPlaceOfBoth() throws Exception {
        String yaml = "ladder: {power: {after: 1s, atMost: 9s}, hosts: [{host: h2, power: {after: 5s}}]}\n"
                + "profiles: {patient: {ladder: {power: {after: 3s}}}, fast: {ladder: {power: {after: 4s}}}}\n";

        FenceLadder normal = read(yaml, Profile.NORMAL).ladder();
        FenceLadder patient = read(yaml, Profile.PATIENT).ladder();

        Duration most = Duration.ofSeconds(9);
        assertThat(normal.of(H1).power()).isEqualTo(new FenceLadder.Span(Duration.ofSeconds(1), most));
        assertThat(patient.of(H1).power()).isEqualTo(new FenceLadder.Span(Duration.ofSeconds(3), most));
        assertThat(patient.of(new HostId("h2")).power()).isEqualTo(new FenceLadder.Span(Duration.ofSeconds(5), most));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "fence_virsh | missing_as_off: 0 | parameters.missing_as_off: must be left out",
                "fence_virsh | missing-as-off: 1 | parameters.missing-as-off: must be left out",
                "fence_virsh | debug-file: /log | parameters.debug-file: is set by the agent",
                "fence_ipmilan | hexadecimal-kg: ab | parameters.hexadecimal-kg: is a secret",
                "fence_sbd | plug: h1 | fence_sbd reports off while the host may still run its VMs",
                "fence_mpath | plug: h1 | fence_mpath reports off while the host may still run its VMs"
            })
    void refusesUnsafeDevicesInEverySpelling(String agent, String parameter, String line) {
        String device = "{agent: " + agent + ", parameters: {" + parameter + "}}";
        assertThatThrownBy(() ->
                        read("power: {hosts: [{host: h1, levels: [{devices: [" + device + "]}]}]}", Profile.NORMAL))
                .hasMessageContaining(line);
    }
}
