package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.xml.TrialXml;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.w3c.dom.Element;

/**
 * Asks libvirt whether it would refuse definitions, by having it convert them to command lines. That runs the checks
 * of a definition and most of those of a start, and stores nothing. Calls block. One thread at a time.
 */
public final class LibvirtTrials {
    private static final int TRIALS_AT_ONCE = 20;
    private static final long EQUIPMENT_NS = TimeUnit.SECONDS.toNanos(5);

    /** For what the equipment does not show, such as an edit of qemu.conf. libvirt logs each refusal. */
    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(10);

    /** When libvirt is asked about a qemu whose program or modules have changed, it writes a new file here. */
    private static final File CAPABILITIES = new File("/var/cache/libvirt/qemu/capabilities");

    private record Qemu(String type, String arch, String emulator) {}

    private record Trial(String xml, Qemu qemu) {}

    private record Verdict(Optional<String> refusal, int equipment, long atNs) {}

    private final Libvirt libvirt;

    /** By definition. VMs with the same hardware have equal trials. */
    private final Map<String, Trial> trials = new HashMap<>();

    private final Map<Trial, Verdict> verdicts = new HashMap<>();
    private final Map<Qemu, Integer> equipment = new HashMap<>();
    private long equipmentNs;

    public LibvirtTrials(String uri) {
        libvirt = new Libvirt(uri);
    }

    /** libvirt's reasons, by definition. Each call asks about some of them, so the answer fills up over a few calls. */
    public Map<String, String> refusals(Set<String> definitions, long nowNs) throws IOException {
        trials.keySet().retainAll(definitions);
        for (String xml : definitions.stream()
                .filter(xml -> !trials.containsKey(xml))
                .limit(TRIALS_AT_ONCE)
                .toList()) {
            // Equal trials are one object, so that comparing them reads no text.
            Trial made = trial(xml);
            trials.put(
                    xml, trials.values().stream().filter(made::equals).findAny().orElse(made));
        }
        Set<Trial> all = Set.copyOf(trials.values());
        verdicts.keySet().retainAll(all);
        readEquipment(all.stream().map(Trial::qemu).collect(Collectors.toSet()), nowNs);
        for (Trial trial : due(all, nowNs)) {
            Optional<String> refusal = libvirt.call(client -> client.refusal(trial.xml));
            verdicts.put(trial, new Verdict(refusal, equipment.getOrDefault(trial.qemu, 0), nowNs));
        }
        Map<String, String> refused = new HashMap<>();
        trials.forEach(
                (xml, trial) -> current(trial).flatMap(Verdict::refusal).ifPresent(why -> refused.put(xml, why)));
        return refused;
    }

    private static Trial trial(String definition) throws IOException {
        String xml = TrialXml.of(definition);
        Element domain = Xml.parse(xml);
        String arch = Xml.first(domain, "os", "type")
                .map(os -> os.getAttribute("arch"))
                .orElse("");
        return new Trial(xml, new Qemu(domain.getAttribute("type"), arch, Xml.text(domain, "devices", "emulator")));
    }

    /** It precedes the trials, so that a package which is installed during one makes that one due again. */
    private void readEquipment(Set<Qemu> qemus, long nowNs) throws IOException {
        if (equipment.keySet().equals(qemus) && nowNs - equipmentNs < EQUIPMENT_NS) {
            return;
        }
        Map<Qemu, Integer> found = new HashMap<>();
        for (Qemu qemu : qemus) {
            found.put(
                    qemu,
                    libvirt.call(client -> client.capabilities(qemu.type, qemu.arch, null, qemu.emulator))
                            .hashCode());
        }
        int probed = Long.hashCode(CAPABILITIES.lastModified());
        equipment.clear();
        found.forEach((qemu, digest) -> equipment.put(qemu, 31 * digest + probed));
        equipmentNs = nowNs;
    }

    /** Those without a current verdict, the refused ones first, and one whose verdict is merely old. */
    private List<Trial> due(Set<Trial> all, long nowNs) {
        List<Trial> due = new ArrayList<>(all.stream()
                .filter(trial -> current(trial).isEmpty())
                .sorted(Comparator.comparing(trial -> Optional.ofNullable(verdicts.get(trial))
                        .flatMap(Verdict::refusal)
                        .isEmpty()))
                .limit(TRIALS_AT_ONCE)
                .toList());
        all.stream()
                .filter(trial -> current(trial)
                        .filter(verdict -> nowNs - verdict.atNs >= KEPT_NS)
                        .isPresent())
                .findAny()
                .ifPresent(due::add);
        return due;
    }

    private Optional<Verdict> current(Trial trial) {
        return Optional.ofNullable(verdicts.get(trial))
                .filter(verdict -> verdict.equipment == equipment.getOrDefault(trial.qemu, 0));
    }
}
