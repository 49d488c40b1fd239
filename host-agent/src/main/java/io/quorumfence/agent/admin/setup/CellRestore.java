package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.vm.StoredCatalog;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lets {@link CellInit} make a cell on blank hosts, with the contents of an archive. Blocks. */
public final class CellRestore {
    /** While it names this archive, what the hosts have is from an interrupted restore and not from a living cell. */
    private static final String UNFINISHED = GeneratedFiles.ETC + "restore-unfinished";

    private static final String SURVEY = """
            [ ! -e %1$s ] || echo "restores $(cat %1$s)"
            [ -z "$(ls -A %2$s 2>/dev/null)" ] || echo has catalog
            vms=$(timeout -s KILL 60 virsh -c %3$s list --all --uuid)
            for vm in $vms; do echo "vm $vm"; done
            """;

    private final CellArchive archive;
    private final CellFile before;
    private final CellFile cell;
    private final CellKeys keys;

    /**
     * @param changed the cell file for other hosts or storages; by default that of the archive
     * @param keysOf the key directory of a cell
     */
    public CellRestore(Path file, Optional<CellFile> changed, Function<CellId, CellKeys> keysOf) {
        archive = CellArchive.read(file, keysOf);
        before = StoredCellFile.of(archive.applied()).file();
        cell = changed.orElse(before);
        keys = keysOf.apply(before.cell());
    }

    /** @param off the archive's hosts that the cell file has dropped or moved, and that stay switched off */
    public void run(Set<String> off, RemoteShell shell, Steps steps) throws IOException {
        Steps.refuseIfAny(mismatches(KeyState.of(keys), off));
        steps.say("Restoring cell " + cell.cell() + " from " + archive + ".");
        List<HostSurvey> surveys = Parallel.map(cell.hosts(), host -> survey(host, shell));
        List<HostId> members = surveys.stream()
                .filter(survey -> survey.isConfigured() && !survey.has("restores", archive.made()))
                .map(survey -> survey.host().id())
                .toList();
        // The last step takes the marks away host by host, and may be interrupted too.
        boolean isInLastStep = surveys.stream().allMatch(HostSurvey::isConfigured) && members.size() < surveys.size();
        if (!members.isEmpty() && !isInLastStep) {
            Steps.refuseIfAny(List.of("there is an agent.yaml on " + Phrases.list(members) + ", so the cell may run."
                    + " A restore needs all hosts freshly installed. While one member is left, use qf cell rejoin"));
        }
        Contents contents = new Contents(surveys);
        new CellInit(cell, keys, shell, steps).run(Optional.of(contents));
        if (!steps.dryRun()) {
            cell.hosts().forEach(host -> shell.run(host, "rm -f " + UNFINISHED));
            contents.summarise(steps);
        }
    }

    /** Says which VMs ran at the backup, and ends with the command that starts them. */
    public List<String> whatRan() {
        Map<VmId, String> names = archive.vms().names();
        List<String> taken = Stream.concat(
                        names.values().stream(),
                        cell.hosts().stream().map(host -> host.id().value()))
                .toList();
        // qf vm start would take a host's name for the destination.
        List<String> words = archive.vms().ran().stream()
                .sorted(Comparator.comparing(vm -> names.getOrDefault(vm, "")))
                .map(vm -> {
                    String name = names.getOrDefault(vm, "");
                    return Phrases.isPlainWord(name) && Collections.frequency(taken, name) == 1 ? name : vm.toString();
                })
                .toList();
        String doubt = archive.vms().running() == null
                ? "An archive of 0.6.0 shows this only by the VMs' definitions, so check the list."
                : "";
        if (words.isEmpty()) {
            return List.of(Phrases.joined("No VM ran at the backup.", doubt));
        }
        return List.of(
                Phrases.joined(
                        Phrases.count(words.size(), "VM") + " of " + names.size() + " ran at the backup.",
                        doubt,
                        "After qf cell enforce, this command starts them in their start order:"),
                "  qf vm start " + String.join(" ", words));
    }

    private List<String> mismatches(KeyState keys, Set<String> off) {
        if (!cell.cell().equals(before.cell())) {
            return List.of("the archive is of cell " + before.cell() + ", and the cell file of " + cell.cell());
        }
        if (keys.macKey().isEmpty()) {
            return List.of("the cell's keys are not in " + keys.directory() + "; name their directory with --keys");
        }
        if (!archive.fits(keys)) {
            return List.of(
                    "the archive is of a cell " + before.cell() + " with other keys than those in " + keys.directory());
        }
        return before.hosts().stream()
                .filter(old -> cell.hosts().stream()
                        .noneMatch(host -> host.addresses().values().stream().anyMatch(old.addresses()::containsValue)))
                .map(old -> old.id().value())
                .filter(old -> !off.contains(old))
                .map(old -> "no host of the cell file has an address of the old " + old + ", which may still run VMs."
                        + " Switch it off for good, and confirm that with --off " + old)
                .toList();
    }

    private HostSurvey survey(CellFile.Host host, RemoteShell shell) {
        String uri = Scripts.quoted(configOf(host).vms().uri());
        return HostSurvey.of(host, cell, shell, SURVEY.formatted(UNFINISHED, Scripts.quoted(catalogOf(host)), uri));
    }

    private AgentConfig configOf(CellFile.Host host) {
        return new GeneratedFiles(cell).agentConfig(host);
    }

    private String catalogOf(CellFile.Host host) {
        return StoredCatalog.directory(configOf(host)).toString();
    }

    /** The archive's part in the plan, for these hosts. */
    private final class Contents implements CellInit.Archived {
        private final List<HostSurvey> surveys;
        private final Set<VmId> defined;

        Contents(List<HostSurvey> surveys) {
            this.surveys = surveys;
            defined = surveys.stream()
                    .flatMap(survey -> survey.values("vm").stream())
                    .map(VmId::of)
                    .collect(Collectors.toSet());
        }

        @Override
        public AppliedFile applied() {
            return archive.applied().after(cell.options().text(), List.of());
        }

        @Override
        public Map<ReceiverFile, String> receiverFiles() {
            Map<ReceiverFile, String> texts = new HashMap<>();
            for (ReceiverFile wanted : ReceiverFile.of(cell)) {
                archive.files().stream()
                        .filter(file -> file.path().equals(wanted.copy()))
                        .forEach(file -> texts.put(wanted, file.text()));
            }
            return texts;
        }

        @Override
        public void prepare(SurveyedCell state, Plan plan) {
            surveys.stream()
                    .filter(survey -> survey.has("has", "catalog")
                            && survey.values("restores").isEmpty())
                    .forEach(survey -> plan.refuse(survey.host().id() + " has a VM catalog, from which recovery would"
                            + " start VMs. Move " + catalogOf(survey.host()) + " away"));
            archive.vms().vms().stream()
                    .filter(vm ->
                            defined.contains(vm.vm()) && vm.copy().machine().hasFirmwareState())
                    .forEach(vm -> plan.loses(
                            "VM " + vm.copy().profile().name(),
                            "gets no UEFI variables or TPM state from the archive while a host has it defined"));
            for (SurveyedHost host : state.hosts()) {
                // Only the coordinator's package makes the user quorumfence.
                String script = archive.files().stream()
                        .filter(file -> !file.path().startsWith(ReceiverFile.DIRECTORY))
                        .filter(file -> state.file().coordinators().contains(host.host())
                                || !file.owner().contains("quorumfence"))
                        .map(CellArchive.NamedFile::creating)
                        .collect(Collectors.joining());
                if (!script.isEmpty()) {
                    plan.step(
                            "copy the files that the cell file names to " + host.name(),
                            CellInit.UNFINISHED,
                            tools -> tools.run(host, script));
                }
            }
        }

        @Override
        public void fill(SurveyedCell state, Plan plan) throws IOException {
            List<byte[]> firmwareKeys =
                    new ArrayList<>(StoredCatalog.firmwareKeys(Secrets.macKeyIn(keys.shared("mac.key"))));
            archive.firmwareKeys()
                    .forEach(key -> firmwareKeys.add(Base64.getDecoder().decode(key)));
            Map<String, String> catalog = archive.vms().files(defined, firmwareKeys);
            for (SurveyedHost host : state.hosts()) {
                String tokens = state.file().coordinators().contains(host.host())
                        ? Scripts.replace(GeneratedFiles.TOKENS, "644", archive.tokens())
                        : "";
                plan.step(
                        "copy the archive's VMs and tokens to " + host.name(),
                        CellInit.UNFINISHED,
                        tools -> tools.run(
                                host,
                                Scripts.replace(UNFINISHED, "600", archive.made())
                                        + tokens
                                        + storing(catalog, catalogOf(host.host()))));
            }
        }

        private String storing(Map<String, String> catalog, String directory) {
            StringBuilder script =
                    new StringBuilder("catalog=" + Scripts.quoted(directory) + "\nrm -rf \"$catalog\"\n");
            if (!catalog.isEmpty()) {
                script.append("mkdir -p \"$catalog\"\nchmod 700 \"$catalog\" \"${catalog%/*}\"\n");
                catalog.forEach((name, text) -> script.append(Scripts.replace(directory + "/" + name, "600", text)));
            }
            return script.toString();
        }

        void summarise(Steps steps) {
            Map<VmId, String> names = archive.vms().names();
            List<String> kept = defined.stream()
                    .filter(names::containsKey)
                    .map(names::remove)
                    .sorted()
                    .toList();
            archive.reminders().forEach(steps::say);
            if (!kept.isEmpty()) {
                steps.say("The hosts' own definitions stay for " + Phrases.named("VM", kept) + ".");
            }
            if (!names.isEmpty()) {
                steps.say("Restored " + Phrases.count(names.size(), "VM") + " and started none, because the disks may"
                        + " be newer than the archive. qf vm dumpxml VM --live shows the disks that a VM will use.");
            }
            if (!archive.vms().vms().isEmpty()) {
                whatRan().forEach(steps::say);
            }
        }
    }
}
