package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.image.MemoryReading;
import io.quorumfence.agent.vm.host.xml.MemoryXml;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.HugePages.Pool;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.libvirt.Domain;

/** The huge pages that a VM needs, and those that a host has. */
class HugePagesTest {
    private static final String NODES = """
            <cpu><numa><cell id='0' cpus='0' memory='1' unit='GiB'/><cell id='1' cpus='1' memory='2' unit='GiB'/>
            <cell id='2' cpus='2' memory='4' unit='GiB'/></numa></cpu>""";

    @TempDir
    Path root;

    /** Of the definition as libvirt's own formatter prints it. */
    private static String amounts(String pages, String more) throws IOException {
        String xml = """
                <domain type='test'><name>huge</name><memory unit='GiB'>7</memory><vcpu>3</vcpu>
                <os><type>hvm</type></os>
                <memoryBacking><hugepages>%s</hugepages></memoryBacking>%s</domain>""".formatted(pages, more);
        String printed = Libvirt.once(
                "test:///default",
                client -> Libvirt.using(client.domainDefineXML(xml), Domain::free, domain -> {
                    String text = domain.getXMLDesc(0);
                    domain.undefine();
                    return text;
                }));
        return MemoryXml.parts(Xml.parse(printed)).stream()
                .filter(Part::isRequirement)
                .map(part -> part.need().replace("huge-memory ", ""))
                .collect(Collectors.joining("; "));
    }

    @Test
    void aVmWithoutNodesHasOneSize() throws IOException {
        assertThat(amounts("", "")).isEqualTo("7168MiB in 0kB");
        assertThat(amounts("<page size='1' unit='G'/>", "")).isEqualTo("7168MiB in 1048576kB");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            <page size='2' unit='M'/>                                 | 7168MiB in 2048kB
            <page size='2' unit='M' nodeset='1'/>                     | 2048MiB in 2048kB
            <page size='2048'/><page size='4' nodeset='0'/>           | 6144MiB in 2048kB
            <page size='2048'/><page size='1048576' nodeset='0-2,^1'/> | 2048MiB in 2048kB; 5120MiB in 1048576kB
            """)
    void eachNodeHasTheSizeThatNamesItOrTheGeneralOne(String pages, String expected) throws IOException {
        assertThat(amounts(pages, NODES)).isEqualTo(expected);
    }

    @Test
    void aMemoryModuleHasItsOwnSizeOrThatOfItsNode() throws IOException {
        String module = "<memory model='dimm'>%s<target><size unit='GiB'>1</size><node>1</node></target></memory>";
        String modules = module.formatted("") + module.formatted("<source><pagesize unit='G'>1</pagesize></source>");
        assertThat(amounts(
                        "<page size='2048' nodeset='1'/>",
                        NODES + "<maxMemory slots='4' unit='GiB'>16</maxMemory><devices>" + modules + "</devices>"))
                .isEqualTo("3072MiB in 2048kB; 1024MiB in 1048576kB");
    }

    @Test
    void reservedPagesAreNotFreeAndEmptyPoolsAreLeftOut() throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("proc")).resolve("meminfo"), """
                MemTotal:       16777216 kB
                MemAvailable:    1048576 kB
                Hugepagesize:       2048 kB
                """);
        pool(2_048, "1024", "512", "256", "100", "36");
        pool(32_768, "0", "0", "0", "18446744073709551615", "0");
        pool(1_048_576, "0", "0", "0", "0", "0");
        MemoryReading memory = MemoryReading.below(root);
        assertThat(memory.availableMiB()).isEqualTo(1_024 + 512);
        assertThat(memory.hugePages())
                .isEqualTo(new HugePages(
                        2_048, List.of(new Pool(2_048, 2_048, 512, 128), new Pool(32_768, 0, 0, 32_000_000_000L))));
    }

    private void pool(long pageKiB, String... counts) throws IOException {
        Path pool = Files.createDirectories(root.resolve("sys/kernel/mm/hugepages/hugepages-" + pageKiB + "kB"));
        List<String> names = List.of("nr", "free", "resv", "nr_overcommit", "surplus");
        for (int i = 0; i < counts.length; i++) {
            Files.writeString(pool.resolve(names.get(i) + "_hugepages"), counts[i] + "\n");
        }
    }
}
