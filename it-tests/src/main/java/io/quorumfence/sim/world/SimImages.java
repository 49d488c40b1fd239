package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.run.LeftImages;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The disk images of a cell with their backing chains, and every definition that was written for them. */
public final class SimImages {
    static final int SHARED = -1;
    private static final String SHARE = "/shared/";

    /**
     * A file. Local files of different hosts have the same names.
     *
     * @param place the index of its host, or {@link #SHARED}
     */
    public record Image(String path, int place) {
        String need() {
            return Part.PATH + path;
        }

        boolean isOn(SimHost host) {
            return place == SHARED || place == host.index;
        }
    }

    private final Map<Integer, Integer> counts = new HashMap<>();
    private final Map<Image, Image> backing = new LinkedHashMap<>();
    private final List<VmSpec> specs = new ArrayList<>();
    /** The images in the order in which they were last written. */
    private final Map<Image, Long> modified = new HashMap<>();

    private long writes;

    SimImages() {}

    Image create(int place) {
        return new Image((place == SHARED ? SHARE : "/local/") + counts.merge(place, 1, Integer::sum), place);
    }

    Image overlay(Image below) {
        Image top = create(below.place());
        backing.put(top, below);
        return top;
    }

    /** The image and its backing files, the top one first. */
    List<Image> chain(Image top) {
        return Stream.iterate(top, Objects::nonNull, backing::get).toList();
    }

    void modify(Image image) {
        modified.put(image, ++writes);
    }

    LeftImages.Look look(SimHost host, LeftImages.Question question) {
        Map<String, LeftImages.Image> found = new HashMap<>();
        Stream.concat(question.disks().stream(), question.ranOn().stream())
                .map(need -> need.substring(Part.PATH.length()))
                .flatMap(path -> chain(new Image(path, path.startsWith(SHARE) ? SHARED : host.index)).stream())
                .forEach(image -> found.put(
                        image.need(),
                        new LeftImages.Image(
                                false,
                                false,
                                Optional.ofNullable(modified.get(image)),
                                view(Part.of(image.need(), Part.Use.DISK), false)
                                        .ids(),
                                chain(image).stream().skip(1).map(Image::need).toList())));
        return new LeftImages.Look(found, false);
    }

    boolean hasOverlay(Image image) {
        return backing.containsValue(image);
    }

    VmSpec write(VmId vm, Image disk, boolean persistent) {
        VmSpec spec = new VmSpec(vm, specs.size(), disk, persistent);
        specs.add(spec);
        return spec;
    }

    VmSpec read(String text) {
        return specs.get(Integer.parseInt(text));
    }

    List<Part> parts(VmSpec spec) {
        return chain(spec.disk()).stream()
                .map(image -> Part.of(image.need(), image.equals(spec.disk()) ? Part.Use.DISK : Part.Use.BACKING))
                .toList();
    }

    /** Every host has a file of each name. Only one on the share has an id. */
    static Part.View view(Part part, boolean hasOtherExport) {
        String path = part.need().substring(Part.PATH.length());
        String export = Part.EXPORT + (hasOtherExport ? "nas:/other" : "nas:/vms");
        return Part.View.present(path.startsWith(SHARE) ? List.of(export + path) : List.of());
    }

    /** An image that the host sees on top of a disk among the parts, and that is neither known nor left over. */
    Optional<String> overlayOn(SimHost host, List<Part> parts, List<Machine.Leftover> leftovers, Set<String> known) {
        return backing.entrySet().stream()
                .filter(layer -> layer.getKey().isOn(host)
                        && parts.stream()
                                .anyMatch(part -> part.use().writesDisk()
                                        && part.need().equals(layer.getValue().need())))
                .map(Map.Entry::getKey)
                .filter(top -> !known.contains(top.need()) && !leftovers.contains(new Machine.Leftover(top.path(), 0)))
                .map(Image::path)
                .findFirst();
    }
}
