package io.quorumfence.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.config.Member;
import io.quorumfence.model.HostId;
import io.quorumfence.yaml.YamlSection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlocklistSectionTest {
    private static final String H1 = "{host: h1, addresses: [192.0.2.1, '2001:db8::1']}";

    private static Member member(String host, boolean removed) {
        return new Member(new HostId(host), Map.of(), Optional.empty(), removed);
    }

    private static Optional<AgentConfig.Blocklisting> read(String yaml) {
        List<Member> members = List.of(member("h1", false), member("h2", false), member("h3", true));
        return YamlSection.read("file", yaml, AgentDialect.DIALECT, top -> BlocklistSection.read(top, members));
    }

    @Test
    void isOffWithoutItsSection() {
        assertThat(read("{}")).isEmpty();
    }

    @Test
    void needsNoAddressOfARemovedMember() {
        AgentConfig.Blocklisting read = read("cephBlocklist: {user: client.qf, hosts: [" + H1
                        + ", {host: h2, addresses: [192.0.2.2]}]}")
                .orElseThrow();
        assertThat(read.user()).isEqualTo("qf");
        assertThat(read.hosts().get(new HostId("h1"))).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`` | cephBlocklist.hosts: does not list member h2",
                "{host: h9, addresses: [192.0.2.9]} | 'h9' is not among members",
                "{host: h1, addresses: [192.0.2.9]} | 'h1' is listed twice",
                "{host: h2, addresses: []} | hosts[1].addresses: is empty",
                "{host: h2, addresses: [kvm2]} | 'kvm2' is not the IP address of a host",
                "{host: h2, addresses: [0.0.0.0]} | '0.0.0.0' is not the IP address of a host",
                "{host: h2, addresses: ['2001:DB8:0::1']} | is already listed for h1"
            })
    void refusesAListThatWouldMissOrHitTheWrongHost(String second, String message) {
        assertThatThrownBy(() -> read("cephBlocklist: {hosts: [" + H1 + ", " + second + "]}"))
                .hasMessageContaining(message);
    }
}
