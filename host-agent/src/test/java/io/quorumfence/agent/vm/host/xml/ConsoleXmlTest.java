package io.quorumfence.agent.vm.host.xml;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.Xml;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleXmlTest {

    private static final String XML = """
            <domain><devices><graphics listen="%1$s"><listen address="%1$s" type="address"/></graphics>\
            <serial type="tcp"><source host="%1$s" mode="bind"/></serial>\
            <serial type="tcp"><source host="192.0.2.1" mode="connect"/></serial></devices></domain>""";

    @Test
    void movesWhatListensAndNotWhatConnects() throws IOException {
        assertThat(ConsoleXml.moved(XML.formatted("192.0.2.1"), any -> Map.of("192.0.2.1", "192.0.2.2")))
                .isEqualTo(XML.formatted("192.0.2.2"));
        assertThat(ConsoleXml.moved(XML.formatted("2001:db8::1"), old -> Map.of(old.get(0), "2001:db8::2")))
                .isEqualTo(XML.formatted("2001:db8::2"));
    }

    @Test
    void movesAHostNameAndDoesNotMakeItANeed() throws IOException {
        assertThat(ConsoleXml.moved(XML.formatted("kvm1.example"), any -> Map.of("kvm1.example", "kvm2.example")))
                .isEqualTo(XML.formatted("kvm2.example"));
        assertThat(ConsoleXml.addresses(Xml.parse(XML.formatted("kvm1.example"))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "127.0.0.1", "::1", "localhost"})
    void asksNobodyAboutAnAddressOfEveryHost(String address) throws IOException {
        String xml = XML.formatted(address);

        assertThat(ConsoleXml.moved(xml, any -> {
                    throw new IOException("asked");
                }))
                .isSameAs(xml);
    }
}
