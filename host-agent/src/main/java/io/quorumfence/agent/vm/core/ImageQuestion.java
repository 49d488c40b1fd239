package io.quorumfence.agent.vm.core;

import io.quorumfence.model.recovery.Part;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks a host who else uses the images that a VM writes, and who writes those that it reads. The answer can refuse a
 * start or pause a guest, so that two VMs do not damage one disk. The lists hold the images' names and ids.
 */
public record ImageQuestion(List<String> written, List<String> read) {

    public static ImageQuestion about(List<Part> images) {
        Map<Boolean, List<String>> names = images.stream()
                .collect(Collectors.partitioningBy(
                        image -> image.use().writesDisk(),
                        Collectors.flatMapping(ImageQuestion::names, Collectors.toList())));
        return new ImageQuestion(names.getOrDefault(true, List.of()), names.getOrDefault(false, List.of()));
    }

    public boolean concerns(Part other) {
        return names(other)
                .anyMatch(name -> written.contains(name) || (other.use().writesDisk() && read.contains(name)));
    }

    private static Stream<String> names(Part image) {
        return Stream.concat(Stream.of(image.need()), image.ids().stream());
    }
}
