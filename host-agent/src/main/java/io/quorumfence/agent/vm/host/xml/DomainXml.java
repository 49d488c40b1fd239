package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Reads a domain's XML as libvirt prints it, and adapts it for a start. */
public final class DomainXml {
    private static final Pattern ARRIVAL =
            Pattern.compile("\\s*<(qf:arrival xmlns:qf=\"urn:quorumfence:hook:1\"|qfh:handover )[^>]*/>");
    private static final Pattern EMPTY_METADATA = Pattern.compile("\\s*<metadata>\\s*</metadata>");
    /** The needs that a host can look for by their names alone. */
    private static final Pattern NAMED_NEED = Pattern.compile("(path|network|interface|pool) .*|secret \\S+");

    private DomainXml() {}

    /** Removes what the hook and a handover have added for one incoming migration: no other start may carry it. */
    public static String withoutArrivalMark(String xml) {
        return EMPTY_METADATA.matcher(ARRIVAL.matcher(xml).replaceAll("")).replaceAll("");
    }

    public static VmProfile profile(DomainDefinition live, String persistent, List<Part> parts, Mounts mounts)
            throws IOException {
        List<String> warnings = new ArrayList<>();
        VmPolicy policy = policy(live, persistent, warnings).withoutAddedFields();
        parts.stream()
                .filter(part -> part.use().writesDisk() && part.need().startsWith(Part.PATH))
                .map(part -> mounts.of(part.need().substring(Part.PATH.length())))
                .filter(Mounts.Mount::keepsLocksOfDeadHosts)
                .forEach(mount -> warnings.add(
                        mount.point() + " is NFSv3 with locks: a dead host's image lock stays until that host boots"));
        return new VmProfile(
                live.name(),
                live.memoryMiB(),
                parts.stream()
                        .map(Part::need)
                        .filter(NAMED_NEED.asMatchPredicate())
                        .distinct()
                        .sorted()
                        .toList(),
                policy,
                live.declared() == DeclaredClass.BEST_EFFORT,
                "",
                false,
                warnings.stream().distinct().toList());
    }

    public static String named(String xml, String name) throws IOException {
        Element domain = Xml.parse(xml);
        Xml.first(domain, "name").ifPresent(element -> element.setTextContent(name));
        return Xml.print(domain);
    }

    /** The XML with these removable media ejected, and without their drives if those cannot be empty. */
    public static String without(String xml, Set<String> media) throws IOException {
        if (media.isEmpty()) {
            return xml;
        }
        DomainDefinition domain = DomainDefinition.parse(xml);
        for (DomainDisk drive : domain.disks()) {
            if (drive.isRemovable()
                    && drive.chain().stream().limit(1).flatMap(DiskXml::need).anyMatch(media::contains)) {
                Element disk = drive.xml();
                Stream.concat(Xml.all(disk, "source"), Xml.all(disk, "backingStore"))
                        .toList()
                        .forEach(disk::removeChild);
                disk.setAttribute("type", "file");
                if (drive.mustHaveMedium()) {
                    disk.getParentNode().removeChild(disk);
                }
            }
        }
        return Xml.print(domain.xml());
    }

    /** libvirt may show a running host-model CPU as this host's model, but an owner's start adapts to any host. */
    public static String withStoredCpuMode(String live, String stored) throws IOException {
        Optional<Element> wanted =
                stored.contains("host-model") ? Xml.first(Xml.parse(stored), "cpu") : Optional.empty();
        if (wanted.isEmpty() || !wanted.get().getAttribute("mode").equals("host-model")) {
            return live;
        }
        Element domain = Xml.parse(live);
        Element cpu = Xml.first(domain, "cpu").orElse(null);
        if (cpu == null || !cpu.getAttribute("mode").equals("custom")) {
            return live;
        }
        Set<String> ofModel = Set.of("model", "vendor", "feature");
        Xml.children(cpu)
                .filter(item -> ofModel.contains(item.getTagName()))
                .toList()
                .forEach(cpu::removeChild);
        Xml.all(wanted.get(), "feature")
                .forEach(item -> cpu.appendChild(domain.getOwnerDocument().importNode(item, true)));
        cpu.setAttribute("mode", "host-model");
        cpu.removeAttribute("match");
        cpu.removeAttribute("check");
        return Xml.print(domain);
    }

    /** Otherwise libvirt deletes the TPM's state with the domain, also after a failed start or migration. */
    public static String keepingTpmState(String xml) throws IOException {
        if (!xml.contains("<tpm")) {
            return xml;
        }
        Element domain = Xml.parse(xml);
        emulatedTpms(domain).forEach(backend -> backend.setAttribute("persistent_state", "yes"));
        return Xml.print(domain);
    }

    /** The XML for the destination of a migration, which may lack removable media. */
    public static String forMigration(String xml, boolean sharesTpm, HandoverXml handover) throws IOException {
        DomainDefinition domain = DomainDefinition.parse(sharesTpm ? keepingTpmState(xml) : xml);
        domain.disks().stream()
                .filter(disk -> DiskXml.use(domain, disk) == Part.Use.OPTIONAL)
                .flatMap(disk -> Xml.all(disk.xml(), "source"))
                .filter(source -> source.hasAttribute("file") || source.hasAttribute("volume"))
                .forEach(source -> source.setAttribute("startupPolicy", "optional"));
        handover.addTo(domain.xml());
        return Xml.print(domain.xml());
    }

    public static Stream<Element> emulatedTpms(Element domain) {
        return Xml.all(domain, "devices", "tpm", "backend")
                .filter(backend -> backend.getAttribute("type").equals("emulator"));
    }

    /** The fields of the metadata's policy that the catalog stores as parts, and not in the {@link #profile}. */
    public static List<Part> policyParts(DomainDefinition live, String persistent) throws IOException {
        return policy(live, persistent, new ArrayList<>()).addedFieldsAsParts();
    }

    private static VmPolicy policy(DomainDefinition live, String persistent, List<String> warnings) throws IOException {
        VmPolicy policy = policy(live, warnings);
        return persistent.contains(PolicyMetadata.NAMESPACE)
                ? policy.over(policy(DomainDefinition.parse(persistent), warnings))
                : policy;
    }

    private static VmPolicy policy(DomainDefinition domain, List<String> warnings) {
        return domain.metadata(PolicyMetadata.NAMESPACE, "*")
                .map(element -> PolicyMetadata.read(element, warnings::add))
                .orElse(VmPolicy.UNSET);
    }
}
