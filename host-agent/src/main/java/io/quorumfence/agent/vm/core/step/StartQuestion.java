package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.LeftImages;
import io.quorumfence.agent.vm.core.step.HostInput.Admission;
import io.quorumfence.agent.vm.host.port.FirmwareToStart;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Answers one question of the hook: may libvirt start this VM here, with the definition and disks that it has? A start
 * by {@link VmStarter} passes, because that has judged both. Its methods run in the order in which they stand.
 */
final class StartQuestion {

    private final Agenda agenda;
    private final RecoveryCore core;
    private final HostInput.StartAsked asked;
    private final VmId vm;
    private final BooleanSupplier keepsCatalog;

    StartQuestion(Agenda agenda, RecoveryCore core, HostInput.StartAsked asked, BooleanSupplier keepsCatalog) {
        this.agenda = agenda;
        this.core = core;
        this.asked = asked;
        this.keepsCatalog = keepsCatalog;
        vm = asked.vm();
    }

    /** Waits for the other hosts' catalogs only if the answer depends on them. */
    void begin(BooleanSupplier hasPeersNews, long limitNs) {
        boolean dependsOnPeers = !core.jobs.starting.contains(vm)
                && (core.stored.find(vm).isPresent() || (core.disksOfStart(vm).isPresent() && core.stored.mayHave(vm)));
        agenda.serve(asked.caller(), hasPeersNews, dependsOnPeers ? limitNs : 0, this::lookAtImages);
    }

    private void lookAtImages() {
        LeftImages images = core.stored.leftImages();
        Consumer<LeftImages.Question> look = question -> agenda.issue(
                new HostCommand.LookAtImages(question),
                found -> {
                    images.answered(question, found);
                    checkReplicas();
                },
                agenda.failing(asked.caller()));
        disksInQuestion()
                .flatMap(disks -> images.question(vm, disks))
                .filter(any -> !asked.incoming())
                .ifPresentOrElse(look, this::checkReplicas);
    }

    private void checkReplicas() {
        List<Part> parts = asked.incoming() ? List.of() : replicatedDisks();
        if (parts.isEmpty()) {
            answer(Map.of());
        } else {
            agenda.issue(
                    new HostCommand.CheckStart(parts, List.of(), Set.of(), Optional.empty()),
                    found -> answer(found.views()),
                    agenda.failing(asked.caller()));
        }
    }

    private void answer(Map<String, Part.View> replicas) {
        Scan.Cell cell = agenda.cell();
        Optional<String> outdated = core.startRefusal(vm, asked.incoming(), cell)
                .or(() -> replicas.isEmpty() || cell.ignores(vm) ? Optional.empty() : replicaRefusal(replicas));
        if (outdated.isEmpty() && staysOffWithCell(cell)) {
            String why = "the cell was shut down; power its other hosts on, run qf cell shutdown --cancel,"
                    + " or use qf vm start";
            agenda.reply(
                    asked.caller(),
                    new Admission(Optional.of(why), FirmwareToStart.NONE, RecoveryRefusal.CELL_OFF.code()));
        } else {
            agenda.reply(asked.caller(), new Admission(outdated, core.firmwareFor(vm, cell)));
        }
    }

    /** @param views of {@link #replicatedDisks}, by need */
    private Optional<String> replicaRefusal(Map<String, Part.View> views) {
        Catalog entries = core.catalog.entries();
        String remedy =
                "; to accept the loss, run qf vm " + (entries.isStopped(vm) ? "start " : "retry ") + vm + " --force";
        return entries.vm(vm)
                .flatMap(last -> replicatedDisks().stream()
                        .flatMap(part -> {
                            Part.View view = views.getOrDefault(part.need(), Part.View.of(Part.Flaw.HUNG));
                            return VolumeFact.unproven(part, view, last.at().host(), core.self).stream()
                                    .map(why -> core.self + " cannot use " + part.need() + ": " + why + remedy);
                        })
                        .findFirst());
    }

    /** The hook cannot tell libvirt's autostart from an owner's start. */
    private boolean staysOffWithCell(Scan.Cell cell) {
        return keepsCatalog.getAsBoolean()
                && !asked.incoming()
                && !core.jobs.starting.contains(vm)
                && !cell.ignores(vm)
                && core.cellShutdown.binding().observe(cell);
    }

    private List<Part> replicatedDisks() {
        List<String> written = disksInQuestion().orElse(List.of());
        return core.catalog.entries().described(vm).stream()
                .flatMap(RecoveryCore::replicated)
                .filter(part -> written.contains(part.need()))
                .toList();
    }

    private Optional<List<String>> disksInQuestion() {
        return core.disksOfStart(vm).filter(any -> !core.jobs.starting.contains(vm));
    }
}
