package io.quorumfence.agent.vm.survey;

import io.quorumfence.agent.disk.FileLooks;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Element;

/**
 * Finds the images that this host's qemu may not open, so that their VMs are not placed here. It asks the file system
 * as qemu's user, and opens nothing, which could disturb the VM. It never waits for a storage. One thread at a time.
 */
public final class ImageRights {

    private static final Logger LOG = LoggerFactory.getLogger(ImageRights.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_PER_VM_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** A line for each file as root, then the same as the user: whether it exists, is readable and is writable. */
    private static final String RIGHTS = """
            look='for file; do for right in e r w; do [ ! -$right "$file" ] || printf $right; done; echo; done'
            as() { setpriv --reuid "${0%:*}" --regid "${0#*:}" "$@"; }
            sh -c "$look" sh "$@"
            as --init-groups sh -c "$look" sh "$@" || as --clear-groups sh -c "$look" sh "$@"
            """;

    /**
     * @param user with its group; empty for that of the host
     * @param isRelabelled the definition lets libvirt give the image to that user
     */
    private record Image(String need, boolean isWritten, String user, boolean isRelabelled) {}

    /** One process checks its files, so a mount that hangs hides no other. */
    private record Batch(Path mount, String user) {}

    private record Use(String path, String user) {}

    private record Rights(String ofRoot, String ofUser) {}

    private final HostResources resources;
    private final Executor threads;
    private final Path qemuConf;
    private final Map<String, List<Image>> images = new HashMap<>();
    private final Map<Use, Rights> rights = new ConcurrentHashMap<>();
    private final Set<Batch> busy = ConcurrentHashMap.newKeySet();
    private long dueNs = Long.MIN_VALUE;
    private boolean changesOwners;

    public ImageRights(HostResources resources, Executor threads, Path qemuConf) {
        this.resources = resources;
        this.threads = threads;
        this.qemuConf = qemuConf;
    }

    /**
     * By definition, completes "the host ..." as far as the checks have come.
     *
     * @param qemuUser {@code USER:GROUP}
     * @param hasSiteHook such a hook may give qemu at the start whatever root has
     */
    public Map<String, String> denials(Set<String> definitions, String qemuUser, boolean hasSiteHook, long nowNs)
            throws IOException {
        images.keySet().retainAll(definitions);
        for (String xml : definitions) {
            if (!images.containsKey(xml)) {
                images.put(xml, images(DomainDefinition.parse(xml)));
            }
        }
        if (nowNs >= dueNs) {
            dueNs = nowNs + PAUSE_NS + definitions.size() * PAUSE_PER_VM_NS;
            check(qemuUser);
        }
        Map<String, String> denied = new HashMap<>();
        images.forEach((xml, all) -> all.forEach(image -> use(image, qemuUser)
                .filter(use -> isDenied(image, rights.get(use), hasSiteHook))
                .ifPresent(use -> denied.putIfAbsent(
                        xml,
                        "runs qemu as " + use.user + ", which may not " + (image.isWritten ? "write " : "read ")
                                + use.path))));
        return denied;
    }

    /** A missing file has its own finding. Where the server does not trust root, libvirt cannot change the owner. */
    private boolean isDenied(Image image, @Nullable Rights found, boolean hasSiteHook) {
        String right = image.isWritten ? "w" : "r";
        return found != null
                && found.ofRoot.contains("e")
                && !found.ofUser.contains(right)
                && !(hasSiteHook && found.ofRoot.contains(right))
                && !(changesOwners && image.isRelabelled && found.ofUser.contains("e") && found.ofRoot.contains(right));
    }

    private Optional<Use> use(Image image, String qemuUser) {
        return resources.path(image.need).map(path -> new Use(path, image.user.isEmpty() ? qemuUser : image.user));
    }

    private void check(String qemuUser) throws IOException {
        changesOwners = !Files.isReadable(qemuConf)
                || Files.readAllLines(qemuConf, StandardCharsets.ISO_8859_1).stream()
                        .noneMatch(line -> line.replaceAll("#.*|\\s", "").equals("dynamic_ownership=0"));
        Set<Use> uses = images.values().stream()
                .flatMap(List::stream)
                .flatMap(image -> use(image, qemuUser).stream())
                .collect(Collectors.toSet());
        rights.keySet().retainAll(uses);
        Mounts mounts = Mounts.read();
        uses.stream()
                .collect(Collectors.groupingBy(
                        use -> new Batch(mounts.of(use.path).point(), use.user),
                        Collectors.mapping(Use::path, Collectors.toList())))
                .forEach((batch, paths) -> {
                    if (busy.add(batch)) {
                        threads.execute(() -> check(batch, paths));
                    }
                });
    }

    private void check(Batch batch, List<String> paths) {
        try (InputStream out = FileLooks.shell(RIGHTS, batch.user, paths)) {
            List<String> lines = new String(out.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            for (int i = 0; i < paths.size() && lines.size() == 2 * paths.size(); i++) {
                rights.put(new Use(paths.get(i), batch.user), new Rights(lines.get(i), lines.get(paths.size() + i)));
            }
        } catch (IOException e) {
            LOG.warn("cannot check qemu's rights on {}: {}", batch.mount, e.getMessage());
        } finally {
            busy.remove(batch);
        }
    }

    private static List<Image> images(DomainDefinition domain) {
        String user = labels(domain.xml())
                .filter(label -> label.getAttribute("type").equals("static"))
                .map(label -> Xml.text(label, "label").replace("+", ""))
                .findFirst()
                .orElse("");
        List<Image> all = new ArrayList<>();
        for (DomainDisk disk : domain.disks()) {
            for (DomainDisk.Image image : disk.chain()) {
                boolean isRelabelled = Stream.concat(labels(domain.xml()), labels(image.xml()))
                        .noneMatch(label -> label.getAttribute("relabel").equals("no"));
                DiskXml.part(image, DiskXml.use(domain, disk))
                        .filter(part -> part.use() != Part.Use.OPTIONAL
                                && image.hostPath((pool, volume) -> Optional.of("/"))
                                        .isPresent())
                        .ifPresent(part -> all.add(
                                new Image(part.need(), disk.writes(image) && !disk.isTransient(), user, isRelabelled)));
            }
        }
        return all;
    }

    private static Stream<Element> labels(Element parent) {
        return Xml.all(parent, "seclabel")
                .filter(label -> label.getAttribute("model").equals("dac"));
    }
}
