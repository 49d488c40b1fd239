package io.quorumfence.agent.vm.host.xml;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmPolicy;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xml.sax.InputSource;

class PolicyMetadataTest {
    private final List<String> warnings = new ArrayList<>();

    @Test
    void readsEveryFieldInEitherSpelling() throws Exception {
        VmPolicy policy = read("restart='no' priority='-3' hosts='h1, h2' apart='' max-restarts='2' acceptRisk='on'"
                + " after='db' after-timeout='1m30s' ready='agent' resetAfter='10min'");
        List<HostId> hosts = List.of(new HostId("h1"), new HostId("h2"));
        assertThat(policy)
                .isEqualTo(new VmPolicy(false, -3, hosts, List.of(), 2, true, List.of("db"), "90s", "agent", "600s"));
        assertThat(warnings).isEmpty();
    }

    @Test
    void rulesThatOlderAgentsWouldDropBecomeParts() throws Exception {
        String xml = "<domain><metadata><r:policy xmlns:r='" + PolicyMetadata.NAMESPACE + "' %s/></metadata></domain>";
        DomainDefinition live =
                DomainDefinition.parse(xml.formatted("priority='1' together='shop, shop' prefer='h2 h1'"));
        String stored = xml.formatted("together='old' spread='web' maintenance=' Restart'");

        assertThat(DomainXml.profile(live, stored, List.of(), new Mounts(List.of()))
                        .policy())
                .isEqualTo(read("priority='1'"));
        assertThat(DomainXml.policyParts(live, stored))
                .allMatch(part -> part.isRequirement())
                .extracting(part -> part.need() + " " + part.ids())
                .containsExactly(
                        "policy together [shop]",
                        "policy spread [web]",
                        "policy prefer [h2, h1]",
                        "policy maintenance [restart]");
    }

    @ParameterizedTest
    @CsvSource({
        "priority, high, it must be a whole number",
        "priority, 1001, priority must be from -1000 to 1000",
        "hosts, h/1, field 'hosts' must be a host id",
        "ready, soon, ready must be agent or a time",
        "maintenance, pause, maintenance must be migrate",
        "prefer, h/1, field 'prefer' must be a host id",
        "colour, red, known are restart"
    })
    void reportsABadAttributeAndKeepsTheOthers(String name, String value, String why) throws Exception {
        assertThat(read("restart='no' " + name + "='" + value + "'")).isEqualTo(read("restart='no'"));
        assertThat(warnings).singleElement().asString().contains(name + " is ignored: " + why);
    }

    private VmPolicy read(String attributes) throws Exception {
        var document = DocumentBuilderFactory.newNSInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader("<policy " + attributes + "/>")));
        return PolicyMetadata.read(document.getDocumentElement(), warnings::add);
    }
}
