package io.quorumfence.agent.vm.survey;

import io.quorumfence.agent.disk.FileLooks;
import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.core.run.LeftImages;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.image.MountProbe;
import io.quorumfence.agent.vm.host.image.Qcow2;
import io.quorumfence.agent.vm.host.image.StartCheck;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.model.recovery.Part;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/** Answers the questions of {@link LeftImages} without libvirt, which may wait for the hook. Calls block. */
public final class ImageLooks {
    private static final Path DEFINITIONS = Path.of("/etc/libvirt/qemu");
    private static final Path SNAPSHOTS = Path.of("/var/lib/libvirt/qemu/snapshot");

    private ImageLooks() {}

    public static LeftImages.Look of(LeftImages.Question question, HostResources resources) throws IOException {
        Map<String, String> paths = new HashMap<>();
        Map<String, List<String>> backing = new HashMap<>();
        Consumer<String> locate = need -> resources.path(need).ifPresent(path -> paths.put(need, path));
        question.disks().forEach(locate);
        for (String disk : question.disks()) {
            List<String> below = paths.containsKey(disk) ? StartCheck.backingChain(paths.get(disk)) : List.of();
            below.forEach(path -> paths.put(Part.PATH + path, path));
            backing.put(disk, below.stream().map(path -> Part.PATH + path).toList());
        }
        if (backing.entrySet().stream().anyMatch(disk -> question.mayGoBack(disk.getKey(), disk.getValue()))) {
            question.ranOn().forEach(locate);
        }
        Map<String, MountProbe.Found> files =
                StartCheck.look(paths.values().stream().distinct());
        Identities identities = Identities.read();
        Map<String, LeftImages.Image> images = new HashMap<>();
        paths.forEach((need, path) -> {
            Optional<MountProbe.Found> found = Optional.ofNullable(files.get(path));
            // A volume that is not active looks like a deleted one, and so does a file in a closed directory.
            boolean isGone = found.isEmpty() && !path.startsWith("/dev/") && isGone(path);
            boolean wasUsed = question.ranOn().contains(need) || question.left().contains(need);
            boolean isEmpty = found.isPresent() && wasUsed && Qcow2.isEmpty(Path.of(path));
            images.put(
                    need,
                    new LeftImages.Image(
                            isGone,
                            isEmpty,
                            found.map(MountProbe.Found::look)
                                    .filter(FileLooks.Look::isFile)
                                    .map(FileLooks.Look::modifiedNs),
                            found.map(MountProbe.Found::ids).orElseGet(() -> identities.byName(path)),
                            backing.getOrDefault(need, List.of())));
        });
        return new LeftImages.Look(images, isRevert(question));
    }

    private static boolean isGone(String path) {
        try {
            return Qcow2.backingFiles(List.of(Path.of(path))).isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isRevert(LeftImages.Question question) {
        Predicate<Element> writesDisks =
                domain -> DiskXml.written(DomainDefinition.of(domain)).equals(question.disks());
        return Stream.ofNullable(new File(SNAPSHOTS.toFile(), question.name()).list())
                        .flatMap(Stream::of)
                        .flatMap(file -> Xml.read(SNAPSHOTS, question.name() + "/" + file).stream())
                        .filter(snapshot ->
                                Xml.attribute(snapshot, "memory", "snapshot").equals("internal"))
                        .flatMap(snapshot -> Xml.first(snapshot, "domain").stream())
                        .anyMatch(writesDisks)
                && Xml.read(DEFINITIONS, question.name() + ".xml")
                        .filter(writesDisks)
                        .isEmpty();
    }
}
