package io.quorumfence.agent.vm.host.xml;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A host's x86 processor as its kernel shows it, which does not depend on qemu. It helps to decide whether a running
 * guest can migrate to a host whose qemu reports other CPU features.
 *
 * @param model vendor, family, model and stepping; empty if unknown
 * @param features those of libvirt's names that the kernel lists too
 */
public record Processor(String model, long microcode, Set<String> features) {
    private static final List<String> MODEL = List.of("vendor_id", "cpu family", "model", "stepping");

    /** An option of KVM switches nested virtualization off, and the kernel's flags do not show that. */
    private static final Set<String> NESTED = Set.of("vmx", "svm");

    /** Describes the first processor in this copy of /proc/cpuinfo in one line; empty if it is not an x86. */
    public static String describe(Path cpuinfo, Set<String> names) throws IOException {
        try (Stream<String> lines = Files.lines(cpuinfo)) {
            Map<String, String> fields = lines.takeWhile(line -> !line.isBlank())
                    .map(line -> line.split(":", 2))
                    .filter(pair -> pair.length == 2)
                    .collect(Collectors.toMap(pair -> pair[0].strip(), pair -> pair[1].strip(), (one, other) -> one));
            if (names.isEmpty() || !fields.keySet().containsAll(MODEL)) {
                return "";
            }
            List<String> flags = List.of(bare(fields.getOrDefault("flags", "")).split(" "));
            String model = MODEL.stream().map(fields::get).collect(Collectors.joining("/"));
            return Stream.concat(
                            Stream.of(model.replace(" ", ""), fields.getOrDefault("microcode", "0x0")),
                            names.stream()
                                    .filter(name -> flags.contains(bare(name)))
                                    .sorted())
                    .collect(Collectors.joining(" "));
        }
    }

    static Processor of(String description) {
        List<String> words = List.of(description.split(" "));
        return words.size() < 3 || !words.get(1).matches("0x\\p{XDigit}{1,15}")
                ? new Processor("", 0, Set.of())
                : new Processor(words.get(0), Long.decode(words.get(1)), Set.copyOf(words.subList(2, words.size())));
    }

    /** Whether this one supports the feature for a guest as well as the other does. */
    boolean replaces(Processor other, String feature) {
        return !model.isEmpty()
                && model.equals(other.model)
                && microcode >= other.microcode
                && (features.contains(feature) || !other.features.contains(feature))
                && !NESTED.contains(feature);
    }

    /** The kernel writes sse4_1 for libvirt's sse4.1. */
    private static String bare(String name) {
        return name.replaceAll("[-_.]", "");
    }
}
