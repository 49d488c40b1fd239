package io.quorumfence.agent.journal;

import static io.quorumfence.agent.journal.EventSentence.because;
import static io.quorumfence.agent.journal.EventSentence.debug;
import static io.quorumfence.agent.journal.EventSentence.error;
import static io.quorumfence.agent.journal.EventSentence.info;
import static io.quorumfence.agent.journal.EventSentence.warn;
import static io.quorumfence.model.message.Phrases.words;

import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.event.JournalEvent.ClassDecided;
import io.quorumfence.model.event.JournalEvent.HostSaid;
import io.quorumfence.model.event.JournalEvent.PermitDecided;
import io.quorumfence.model.event.JournalEvent.ProtectionHeard;
import io.quorumfence.model.event.JournalEvent.RunningClaimed;
import io.quorumfence.model.event.JournalEvent.StartAdmitted;
import io.quorumfence.model.event.JournalEvent.StartForced;
import io.quorumfence.model.event.JournalEvent.StartRefused;
import io.quorumfence.model.event.JournalEvent.StorageLossJudged;
import io.quorumfence.model.event.JournalEvent.VmsOfStorageEnded;
import io.quorumfence.model.message.Phrases;

/** The sentences in which the log tells an operator what this host decides about single VMs. */
final class VmSentences {
    private VmSentences() {}

    static void addTo(EventSentence.Table table) {
        starts(table);
        classesAndDisks(table);
    }

    private static void starts(EventSentence.Table table) {
        table.add(PermitDecided.class, VmSentences::permit);
        table.add(
                StartAdmitted.class,
                e -> info(
                        "The hook lets VM {} {} here (permit {}).",
                        e.vm(),
                        e.how().equals("migration") ? "arrive by migration" : "start",
                        e.claim()));
        table.add(
                StartRefused.class,
                e -> warn("The hook refuses to start VM {} here ({}): {}.", e.vm(), e.code(), e.detail()));
        table.add(StartForced.class, e -> warn("VM {} starts here through break-glass: {}.", e.vm(), e.what()));
        table.add(
                RunningClaimed.class,
                e -> debug("This host now owns the running VM {} (permit {}).", e.vm(), e.claim()));
        table.add(
                HostSaid.class,
                e -> debug("Reported VM {} as {} on this host: {}.", e.vm(), words(e.answer()), e.detail()));
    }

    private static void classesAndDisks(EventSentence.Table table) {
        table.add(
                ClassDecided.class,
                e -> info("{} set the class of VM {} to {}{}.", e.by(), e.vm(), e.vmClass(), because(e.why())));
        table.add(ProtectionHeard.class, e -> debug("This host treats VM {} as protected again.", e.vm()));
        table.add(
                StorageLossJudged.class,
                e -> warn(
                        "{} has lost storage {}, which holds disks of {}: {}.",
                        e.host(),
                        e.storage(),
                        Phrases.named("VM", e.vms()),
                        e.verdict()));
        table.add(VmsOfStorageEnded.class, VmSentences::stoppedForStorage);
    }

    private static EventSentence permit(PermitDecided e) {
        Permit permit = e.permit();
        return switch (permit.stage()) {
            // One change may both grant and redeem a permit (rule 23), so both stages name the last host and the proof.
            case GRANTED, REDEEMED ->
                info(
                        "VM {}, last on {}, may start on {} (permit {}{}, proof by {}).",
                        permit.vm(),
                        permit.lastHost(),
                        permit.destination(),
                        permit.id(),
                        permit.stage() == PermitStage.REDEEMED ? " is redeemed" : "",
                        permit.rung().code());
            case ENDED -> info("Permit {} for VM {} on {} has ended.", permit.id(), permit.vm(), permit.destination());
        };
    }

    private static EventSentence stoppedForStorage(VmsOfStorageEnded e) {
        return e.left().isEmpty()
                ? warn("{} has stopped its VMs with disks on storage {}.", e.host(), e.storage())
                : error(
                        "{} could not stop {} with disks on storage {}{}.",
                        e.host(),
                        Phrases.named("VM", e.left()),
                        e.storage(),
                        because(e.detail()));
    }
}
