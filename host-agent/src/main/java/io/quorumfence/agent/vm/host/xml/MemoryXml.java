package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.w3c.dom.Element;

/**
 * Reads how much of a domain's memory is in huge pages of each size, so that the VM is placed only on a host that has
 * enough of them. The result is a list of {@link Part}s, the things that a host must have to run the VM. A VM's home is
 * the host that has described it. libvirt prints all sizes in KiB.
 */
public final class MemoryXml {
    private static final Pattern RANGE = Pattern.compile("(\\^?)(\\d{1,6})(?:-(\\d{1,6}))?");

    private MemoryXml() {}

    public static List<Part> parts(Element domain) {
        Optional<Element> backing = Xml.first(domain, "memoryBacking", "hugepages");
        if (backing.isEmpty()) {
            return List.of();
        }
        List<Element> pages = Xml.all(backing.get(), "page").toList();
        List<Part> parts = new ArrayList<>(List.of(Part.of(HugePages.NEED, Part.Use.AS_AT_HOME)));
        pages.forEach(page ->
                parts.add(Part.of(HugePages.NEED + " of " + page.getAttribute("size") + "kB", Part.Use.AS_AT_HOME)));
        bySize(domain, pages).forEach((pageKiB, kiB) -> {
            if (pageKiB != HugePages.ORDINARY_KIB && kiB > 0) {
                parts.add(HugePages.amount(pageKiB, (kiB + 1023) / 1024));
            }
        });
        return parts;
    }

    /** The domain's memory is the sum of its NUMA nodes and its memory modules. */
    private static Map<Long, Long> bySize(Element domain, List<Element> pages) {
        Map<Long, Long> kiB = new TreeMap<>();
        Xml.all(domain, "cpu", "numa", "cell")
                .forEach(cell -> kiB.merge(
                        pageKiB(pages, cell.getAttribute("id")), number(cell.getAttribute("memory")), Long::sum));
        Xml.all(domain, "devices", "memory").forEach(module -> {
            long ownKiB = number(Xml.text(module, "source", "pagesize"));
            boolean isFile = Xml.first(module, "source", "path").isPresent();
            long pageKiB = ownKiB > 0 ? ownKiB : pageKiB(pages, Xml.text(module, "target", "node"));
            kiB.merge(isFile ? HugePages.ORDINARY_KIB : pageKiB, number(Xml.text(module, "target", "size")), Long::sum);
        });
        long restKiB = number(Xml.text(domain, "memory"))
                - kiB.values().stream().mapToLong(Long::longValue).sum();
        kiB.merge(pageKiB(pages, "0"), Math.max(0, restKiB), Long::sum);
        return kiB;
    }

    /** A page element without a nodeset is for the nodes that no other one names. */
    private static long pageKiB(List<Element> pages, String node) {
        return pages.stream()
                .filter(page -> includes(page.getAttribute("nodeset"), number(node)))
                .findFirst()
                .or(() -> pages.stream()
                        .filter(page -> !page.hasAttribute("nodeset"))
                        .findFirst())
                .map(page -> number(page.getAttribute("size")))
                .orElse(pages.isEmpty() ? HugePages.DEFAULT_SIZE : HugePages.ORDINARY_KIB);
    }

    /** In sets such as {@code 0-3,^2,8}. */
    private static boolean includes(String nodeset, long node) {
        boolean isIncluded = false;
        Matcher range = RANGE.matcher(nodeset);
        while (range.find()) {
            long first = number(range.group(2));
            if (node >= first && node <= (range.group(3) == null ? first : number(range.group(3)))) {
                isIncluded = range.group(1).isEmpty();
            }
        }
        return isIncluded;
    }

    private static long number(String text) {
        return text.strip().matches("\\d{1,15}") ? Long.parseLong(text.strip()) : 0;
    }
}
