package io.quorumfence.agent.vm.core.run;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns what a scan found about a VM into its catalog entry, from which the VM is placed and restarted elsewhere. */
public final class Descriptions {
    private static final int LEFTOVERS_MAX = 16;

    private Descriptions() {}

    /** @param before what the catalog said so far */
    public static Machine machine(
            HostId home, Scan.Described found, Definition.Extras extras, @Nullable Machine before) {
        List<Part> earlier = before != null && before.home().equals(home) ? before.parts() : List.of();
        Map<String, Machine.Leftover> leftovers = new LinkedHashMap<>();
        Stream.concat(before == null ? Stream.empty() : before.leftovers().stream(), found.leftovers().stream())
                .forEach(image -> {
                    leftovers.remove(image.path());
                    leftovers.put(image.path(), image);
                });
        String job = found.description().blockJob();
        return new Machine(
                home,
                found.description().stored(),
                found.description().parts().stream()
                        .map(part -> identified(part, found.views().get(part.need()), earlier))
                        .map(part -> withFacts(part, found.views().get(part.need()), before))
                        .toList(),
                !extras.firmware().isEmpty(),
                extras.hasHistory(),
                job.isEmpty()
                        ? null
                        : new Machine.Hold(Machine.Hold.BLOCK_JOB, job + " may switch the disk at any moment"),
                false,
                leftovers.values().stream()
                        .skip(Math.max(
                                0,
                                leftovers.size()
                                        - Math.max(
                                                LEFTOVERS_MAX, found.leftovers().size())))
                        .toList());
    }

    /** Only a host that runs the VM knows the size and the current replicas of its disks. */
    public static Scan.Described whileInactive(Scan.Described found) {
        Map<String, Part.View> views = new HashMap<>(found.views());
        views.replaceAll((need, view) -> view.with(Map.of()));
        return new Scan.Described(found.description(), views, found.leftovers());
    }

    /** The profile with what ties the VM to its host. */
    public static VmProfile profile(VmProfile described, Machine machine) {
        return new VmProfile(
                described.name(),
                described.memoryMiB(),
                described.needs(),
                described.policy(),
                described.bestEffort(),
                machine.tie().orElse(""),
                described.startsAtBoot(),
                described.warnings());
    }

    private static Part withFacts(Part part, Part.@Nullable View view, @Nullable Machine before) {
        return VolumeFact.published(
                part, view == null ? Map.of() : view.facts(), before == null ? List.of() : before.parts());
    }

    /** A mount that hangs or is gone for the moment does not change what a part is. */
    private static Part identified(Part part, Part.@Nullable View view, List<Part> earlier) {
        if (view == null || !part.ids().isEmpty()) {
            return part;
        }
        Optional<Part.Flaw> flaw = view.flaw().filter(any -> any != Part.Flaw.SLOW);
        if (part.use() == Part.Use.AS_AT_HOME && flaw.equals(Optional.of(Part.Flaw.MISSING))) {
            return Part.of(part.need(), Part.Use.OPTIONAL);
        }
        if (GuestCpu.isFeatures(part)) {
            // The view has no features while libvirt does not answer.
            return earlier.stream()
                    .filter(old -> view.ids().isEmpty() && old.need().equals(part.need()))
                    .findFirst()
                    .orElse(new Part(part.need(), part.use(), view.ids()));
        }
        if (!part.use().needsIdentity()) {
            return part;
        }
        List<String> ids = earlier.stream()
                .filter(old -> flaw.isPresent() && old.need().equals(part.need()))
                .map(Part::ids)
                .findFirst()
                .orElse(view.ids());
        // A copy of a file is the same only as long as nobody writes it.
        return new Part(
                part.need(),
                part.use(),
                ids.stream()
                        .filter(id -> part.use() == Part.Use.BACKING || !id.startsWith(Part.CHECKSUM))
                        .toList());
    }
}
