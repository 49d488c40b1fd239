package io.quorumfence.coordinator.reboot.core;

import io.quorumfence.coordinator.protocol.StorageAnswer;
import io.quorumfence.coordinator.reboot.core.HostReboot.Action;
import io.quorumfence.coordinator.reboot.core.HostReboot.Step;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds one host's reboot up for the storages that run on the hosts. One thread owns it. */
final class StorageWait {

    /** A resync can take hours, and each new text is a line of output. */
    private static final long NEWS_NS = TimeUnit.SECONDS.toNanos(30);

    private final String host;
    private final RebootRound round;
    private final long patienceNs;

    /** By storage and host, as last seen. */
    private final Map<String, Long> left = new HashMap<>();

    /** What a storage could not do without before this reboot is not this reboot's doing. */
    private Set<String> neededBefore = Set.of();

    private String awaited = "";
    private long progressNs;
    private String shown = "";
    private long shownNs;

    StorageWait(String host, RebootRound round, long patienceNs) {
        this.host = host;
        this.round = round;
        this.patienceNs = patienceNs;
    }

    /** Why a round should not begin: the answers that no resync is about to change. */
    static List<String> refusals(RebootView cell, RebootRound round) {
        return answers(cell)
                .filter(answer -> round.hosts().contains(answer.host()) && objects(answer, round))
                .filter(answer -> answer.mayGo().equals(StorageAnswer.NO)
                        ? resyncs(cell, answer.storage()).isEmpty()
                        : isAlerted(cell, AlertCode.STORAGE_UNCHECKED) && answer.resync() == null)
                .map(StorageWait::withWayOn)
                .toList();
    }

    /** Empty if the host may go. */
    Optional<Step> beforeReboot(RebootView cell, long nowNs) {
        neededBefore = answers(cell)
                .filter(answer -> answer.mayGo().equals(StorageAnswer.NO))
                .map(StorageWait::key)
                .collect(Collectors.toSet());
        return await(answers(cell).filter(answer -> answer.host().equals(host)), cell, nowNs);
    }

    /** Empty once the storages have taken the host back. Its VMs may be unable to return before that. */
    Optional<Step> afterReboot(RebootView cell, long nowNs) {
        return await(
                answers(cell)
                        .filter(answer -> answer.mayGo().equals(StorageAnswer.NO)
                                ? !neededBefore.contains(key(answer))
                                : answer.host().equals(host)),
                cell,
                nowNs);
    }

    private Optional<Step> await(Stream<StorageAnswer> answers, RebootView cell, long nowNs) {
        Optional<StorageAnswer> first =
                answers.filter(answer -> objects(answer, round)).findFirst();
        String storage = first.map(StorageAnswer::storage).orElse("");
        List<StorageAnswer> resyncs = resyncs(cell, storage);
        if (hasAdvanced(resyncs) || !storage.equals(awaited)) {
            progressNs = nowNs;
            shown = storage.equals(awaited) ? shown : "";
            awaited = storage;
        }
        return first.map(answer -> {
            String progress = progress(resyncs);
            if (nowNs - progressNs >= patienceNs) {
                return new Step(
                        Action.HALT,
                        Phrases.joined(
                                "Waited " + Phrases.roughly(patienceNs / 1_000_000) + " for " + storage
                                        + (progress.isEmpty() ? "." : ", whose resync stands at " + progress + "."),
                                withWayOn(answer)));
            }
            if (shown.isEmpty() || nowNs - shownNs >= NEWS_NS) {
                shownNs = nowNs;
                shown = "waiting for " + storage
                        + (progress.isEmpty() ? ". " + answer.text() : " to resync: " + progress);
            }
            return new Step(Action.WAIT, shown);
        });
    }

    /** Any decrease counts, because the figure also rises when the resync of a further volume begins. */
    private boolean hasAdvanced(List<StorageAnswer> resyncs) {
        boolean hasAdvanced = false;
        for (StorageAnswer answer : resyncs) {
            long now = Objects.requireNonNull(answer.resync()).left();
            Long before = left.put(key(answer), now);
            hasAdvanced |= before != null && now < before;
        }
        return hasAdvanced;
    }

    private static String progress(List<StorageAnswer> resyncs) {
        return resyncs.stream()
                .flatMap(answer -> Stream.ofNullable(answer.resync()))
                .max(Comparator.comparingLong(StorageAnswer.Resync::left))
                .map(resync -> resync.left() + " " + resync.unit() + " left")
                .orElse("");
    }

    /** A resync objects too: the reboot would interrupt it, and leave fewer copies than the site has asked for. */
    private static boolean objects(StorageAnswer answer, RebootRound round) {
        return (!answer.mayGo().equals(StorageAnswer.YES) || answer.resync() != null)
                && !round.ignored().contains(code(answer));
    }

    private static String code(StorageAnswer answer) {
        return (answer.mayGo().equals(StorageAnswer.UNKNOWN)
                        ? AlertCode.STORAGE_UNCHECKED
                        : AlertCode.STORAGE_NEEDS_HOST)
                .code();
    }

    private static String withWayOn(StorageAnswer answer) {
        return answer.text().replaceFirst("\\.$", "") + RebootView.ignoring(code(answer));
    }

    private static boolean isAlerted(RebootView cell, AlertCode code) {
        return cell.status().alerts().stream().anyMatch(alert -> code.is(alert.code()));
    }

    private static List<StorageAnswer> resyncs(RebootView cell, String storage) {
        return answers(cell)
                .filter(answer -> answer.storage().equals(storage) && answer.resync() != null)
                .toList();
    }

    private static Stream<StorageAnswer> answers(RebootView cell) {
        return cell.recovery().storages().stream();
    }

    private static String key(StorageAnswer answer) {
        return answer.storage() + " " + answer.host();
    }
}
