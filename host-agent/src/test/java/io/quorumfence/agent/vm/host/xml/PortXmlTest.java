package io.quorumfence.agent.vm.host.xml;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.Xml;
import java.io.IOException;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Element;

/** The ports in a domain's XML. */
class PortXmlTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            <graphics port='5' websocket='6'><listen address='::1'/></graphics> | CONSOLE 5, CONSOLE 6
            <graphics autoport='yes' port='5' websocket='6'/> | AUTOMATIC 5, CONSOLE 6
            <graphics autoport='no' port='-1' tlsPort='7'/> | AUTOMATIC 0, CONSOLE 7
            <graphics port='5'><listen type='socket'/></graphics> | ""
            <serial type='tcp'><source mode='bind' host='' service='8'/></serial> | OTHER 8
            <serial type='tcp'><source mode='connect' host='a' service='8'/></serial> | ""
            <interface type='server'><source port='9'/></interface> | OTHER 9
            """)
    void findsThePortsOnWhichQemuListens(String device, String ports) throws IOException {
        Element domain = Xml.parse("<domain><devices>" + device + "</devices></domain>");
        assertThat(PortXml.ports(domain, domain).stream()
                        .map(port -> port.kind() + " " + port.number())
                        .collect(Collectors.joining(", ")))
                .isEqualTo(ports);
    }
}
