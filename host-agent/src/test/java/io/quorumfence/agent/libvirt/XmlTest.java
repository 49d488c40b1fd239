package io.quorumfence.agent.libvirt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class XmlTest {
    @Test
    void readsMetadataBeyondTheDefaultLimitsOfJava25() throws IOException {
        String attributes =
                IntStream.range(0, 300).mapToObj(n -> " a" + n + "=''").collect(Collectors.joining());
        for (String metadata :
                List.of("<a" + attributes + "/>", "<a>".repeat(200) + "</a>".repeat(200), "&quot;".repeat(120_000))) {
            String xml = "<domain><metadata>" + metadata + "</metadata><name>v1</name></domain>";

            assertThat(Xml.text(Xml.parse(xml), "name")).isEqualTo("v1");
        }
    }
}
