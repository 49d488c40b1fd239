package io.quorumfence.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.fake.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessSectionTest {
    @TempDir
    Path directory;

    private AccessConfig read(String section) throws IOException {
        TestAuthority authority = new TestAuthority(directory);
        authority.files("other");
        String text = """
                cells: [{cell: a, agents: [{host: h1, url: "https://127.0.0.1"}]}]
                security: {tls: {ca: DIR/ca.pem, certificate: DIR/own.pem, key: DIR/own.key}}
                access: {%s}
                """.formatted(section)
                .replace("DIR", String.valueOf(authority.files("own").ca().getParent()));
        return ConfigReader.read(Files.writeString(directory.resolve("coordinator.yaml"), text))
                .access();
    }

    @Test
    void anEmptySectionLeavesTheApiOpen() throws IOException {
        assertThat(read("")).isEqualTo(Configs.BARE);
        assertThat(read("anonymous: operate")).isEqualTo(Configs.OPEN);
    }

    @Test
    void clientCertificatesAloneSwitchAuthenticationOn() throws IOException {
        AccessConfig access = read("tls: {certificate: DIR/own.pem, key: DIR/own.key}, clientCa: DIR/ca.pem,"
                + " clients: [{name: cloud, role: Gate}]");
        assertThat(access.authenticates()).isTrue();
        assertThat(access.clients()).isEqualTo(Map.of("cloud", Role.GATE));
        assertThat(access.networkWarnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tokens: DIR/none                                        | qf token create makes it
            token: DIR/none                                         | unknown key 'token'
            tls: {certificate: DIR/own.pem}                         | access.tls.key
            tls: {certificate: DIR/own.pem, key: DIR/other.key}     | is not the unencrypted RSA or EC key
            clientCa: DIR/ca.pem                                    | needs access.tls
            clients: [{name: a, role: read}]                        | needs access.clientCa
            clients: [{name: a, role: admin}]                       | operate
            clients: [{name: a, role: read}, {name: a, role: gate}] | listed twice
            """)
    void aFaultIsNamed(String section, String message) {
        assertThatThrownBy(() -> read(section)).isInstanceOf(ConfigFault.class).hasMessageContaining(message);
    }
}
