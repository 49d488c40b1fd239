package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.port.Hypervisor.Place;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Part.View;
import io.quorumfence.model.recovery.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.libvirt.LibvirtException;
import org.w3c.dom.Element;

/**
 * What one CPU definition means on this host, so that no guest is migrated to a host that lacks its CPU features (see
 * {@link GuestCpu}). The sets hold libvirt's names of features.
 *
 * @param guest those of a guest that was started here. They are a subset of the host's, so an identical host has them
 * @param host those that this host can give to a guest; empty if libvirt cannot tell
 * @param known those for which this host's libvirt has a name; empty if that is not known
 * @param qemu the version of this host's qemu, as libvirt numbers it
 * @param processor a description of this host's {@link Processor}; empty if it is not known
 */
public record CpuFeatures(Set<String> guest, Set<String> host, Set<String> known, long qemu, String processor) {
    private static final Path NAMES = Path.of("/usr/share/libvirt/cpu_map/x86_features.xml");
    private static final Pattern NAME = Pattern.compile("<feature name=['\"]([^'\"]+)");

    /** These follow from the guest's topology or kernel. Releases of libvirt and qemu differ in reporting them. */
    private static final Set<String> NOT_OF_HOST = Set.of("ht", "cmp_legacy", "osxsave", "ospke");

    /**
     * The part of a running x86 guest, still without its features. libvirt shows a host-model CPU as it was expanded at
     * the start, and host-passthrough and maximum without a model.
     */
    public static Optional<Part> part(Element running) {
        String type = running.getAttribute("type");
        Element os = Xml.first(running, "os", "type").orElse(running);
        String arch = os.getAttribute("arch");
        if (!running.hasAttribute("id")
                || !Set.of("kvm", "qemu").contains(type)
                || !Set.of("x86_64", "i686").contains(arch)) {
            return Optional.empty();
        }
        return Xml.first(running, "cpu").map(cpu -> {
            String model = cpu.getAttribute("mode").equals("custom") ? Xml.text(cpu, "model") : "";
            return new Requirement.Cpu(
                            type,
                            arch,
                            os.getAttribute("machine"),
                            Xml.text(running, "devices", "emulator"),
                            model,
                            List.copyOf(listed(cpu, "require", "force")),
                            List.copyOf(listed(cpu, "disable", "forbid")))
                    .asPart();
        });
    }

    /** Asks libvirt about the need of a {@link #part}. */
    public static CpuFeatures of(String need, LibvirtClient libvirt) throws LibvirtException, IOException {
        Requirement.Cpu cpu = GuestCpu.named(need)
                .filter(named -> !named.arch().isEmpty())
                .orElseThrow(() -> new IOException("not a CPU definition: " + need));
        Set<String> host = ofHost(libvirt, cpu);
        Set<String> guest = new TreeSet<>(cpu.model().isEmpty() ? host : ofModel(libvirt, cpu.arch(), cpu.model()));
        guest.remove("invtsc"); // A guest that can migrate has it only if its definition asks for it.
        guest.addAll(cpu.required());
        guest.removeAll(cpu.disabled());
        guest.removeAll(NOT_OF_HOST);
        guest.retainAll(host);
        Set<String> names = names();
        return new CpuFeatures(
                guest, host, names, libvirt.getVersion(), Processor.describe(Path.of("/proc/cpuinfo"), names));
    }

    /** The features that this host can give to a guest, as qemu and the kernel report them; empty if unknown. */
    private static Set<String> ofHost(LibvirtClient libvirt, Requirement.Cpu cpu) throws LibvirtException, IOException {
        String xml = libvirt.capabilities(cpu.type(), cpu.arch(), cpu.machine(), cpu.emulator())
                .orElse("<none/>");
        Element host = Xml.all(Xml.parse(xml), "cpu", "mode")
                .filter(mode -> mode.getAttribute("name").equals("host-model")
                        && mode.getAttribute("supported").equals("yes"))
                .findFirst()
                .orElse(null);
        Set<String> features = host == null ? Set.of() : ofModel(libvirt, cpu.arch(), Xml.text(host, "model"));
        if (host != null && !features.isEmpty()) {
            features.addAll(listed(host, "require"));
            features.removeAll(listed(host, "disable"));
        }
        return features;
    }

    private static Set<String> ofModel(LibvirtClient libvirt, String arch, String model)
            throws LibvirtException, IOException {
        return listed(Xml.parse(libvirt.cpuModel(arch, model).orElse("<none/>")), "require");
    }

    /** The features to which a CPU's XML gives one of these policies, in alphabetical order. */
    private static Set<String> listed(Element cpu, String... policies) {
        return Xml.all(cpu, "feature")
                .filter(feature -> List.of(policies).contains(feature.getAttribute("policy")))
                .map(feature -> feature.getAttribute("name"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> names() throws IOException {
        return Files.isReadable(NAMES)
                ? NAME.matcher(Files.readString(NAMES))
                        .results()
                        .map(name -> name.group(1))
                        .collect(Collectors.toSet())
                : Set.of();
    }

    public Place asPlace() {
        return new Place("", List.of(joined(guest), joined(host), joined(known), String.valueOf(qemu), processor));
    }

    /**
     * For a part without features, those that it has here. Otherwise, whether this host has them. The only flaw is
     * MISSING, because a coordinator of any release refuses a restart for most others.
     */
    public static View view(Part part, Optional<Place> place) {
        Optional<List<String>> found = place.map(Place::ids).filter(ids -> ids.size() == 5);
        if (part.ids().isEmpty()) {
            return View.present(found.filter(ids -> !ids.get(0).isEmpty())
                    .map(ids -> new GuestCpu.Origin(ids.get(0), Long.parseLong(ids.get(3)), ids.get(4)).ids())
                    .orElse(List.of()));
        }
        View present = View.present(part.ids());
        return found.map(ids -> objection(GuestCpu.Origin.of(part), ids))
                .orElse(Optional.of("has not checked the guest's CPU features yet"))
                .map(why -> present.flawed(Part.Flaw.MISSING, why))
                .orElse(present);
    }

    /**
     * Two kinds of feature do not count, or identical hosts would differ in an upgrade: one that only a newer libvirt
     * can name, and one that a newer qemu has stopped listing for the same processor. qemu keeps the latter for the
     * machine types of running guests, but libvirt asks it without a machine type.
     */
    private static Optional<String> objection(GuestCpu.Origin origin, List<String> here) {
        String needed = origin.features();
        if (needed.equals(here.get(0))) {
            return Optional.empty();
        }
        Set<String> host = split(here.get(1));
        if (host.isEmpty()) {
            return Optional.of("gets no CPU features from libvirt (see virsh domcapabilities there)");
        }
        Set<String> known = split(here.get(2));
        boolean isNewerQemu = Long.parseLong(here.get(3)) > origin.qemu();
        Processor own = Processor.of(here.get(4));
        Processor source = Processor.of(origin.processor());
        List<String> missing = split(needed).stream()
                .filter(feature -> !host.contains(feature) && (known.isEmpty() || known.contains(feature)))
                .filter(feature -> !(isNewerQemu && own.replaces(source, feature)))
                // The message names only the first few, and the many details of nested virtualization say least.
                .sorted(Comparator.<String, Boolean>comparing(feature -> feature.startsWith("vmx-"))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        return missing.isEmpty() ? Optional.empty() : Optional.of(GuestCpu.lacking(missing));
    }

    private static String joined(Set<String> features) {
        return String.join(" ", new TreeSet<>(features));
    }

    private static Set<String> split(String features) {
        return Stream.of(features.split(" ")).filter(name -> !name.isEmpty()).collect(Collectors.toSet());
    }
}
