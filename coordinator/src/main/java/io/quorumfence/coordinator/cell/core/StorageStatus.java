package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.StorageAnswer;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the loss of a host would do to the storages that run on the hosts, by the agents' latest reports. A host that
 * runs none has no answer and stands in nobody's way. Immutable.
 */
public final class StorageStatus {

    /** How many more hosts may fail before a storage stops, and why no more. */
    record Limit(int hosts, String why) {}

    private record Report(HostId host, String storage, Optional<Integer> spare, String why, Redundancy own) {
        boolean isNeeded() {
            return spare.equals(Optional.of(0));
        }
    }

    private final CellView view;
    private final Map<String, List<Report>> byStorage = new TreeMap<>();

    private StorageStatus(CellView view) {
        this.view = view;
        List<Report> reports = new ArrayList<>();
        for (HostId host : view.hosts()) {
            view.recent(host).stream()
                    .flatMap(status -> status.redundancy().stream())
                    .forEach(own -> reports.add(
                            new Report(host, own.storage(), Optional.ofNullable(own.spare()), own.why(), own)));
        }
        reports.forEach(report -> byStorage
                .computeIfAbsent(report.storage(), name -> new ArrayList<>())
                .add(withPeersWord(report, reports)));
    }

    public static StorageStatus of(CellView view) {
        return new StorageStatus(view);
    }

    /** A host does not see a broken link between two of its peers. */
    private static Report withPeersWord(Report report, List<Report> all) {
        List<HostId> dependents = all.stream()
                .filter(peer -> peer.storage().equals(report.storage())
                        && peer.own().needs().contains(report.own().node()))
                .map(Report::host)
                .toList();
        return dependents.isEmpty() || report.isNeeded()
                ? report
                : new Report(
                        report.host(),
                        report.storage(),
                        Optional.of(0),
                        "a volume would stop on " + Phrases.some(dependents),
                        report.own());
    }

    public List<StorageAnswer> answers() {
        return byStorage.values().stream()
                .flatMap(List::stream)
                .map(StorageStatus::answer)
                .toList();
    }

    public List<StorageAnswer> answers(HostId host) {
        return answers().stream()
                .filter(answer -> answer.host().equals(host.value()))
                .toList();
    }

    private static StorageAnswer answer(Report report) {
        Redundancy.Resync resync = report.own().resync();
        return new StorageAnswer(
                report.host().value(),
                report.storage(),
                report.spare().isEmpty()
                        ? StorageAnswer.UNKNOWN
                        : report.isNeeded() ? StorageAnswer.NO : StorageAnswer.YES,
                sentence(List.of(report)),
                resync == null ? null : new StorageAnswer.Resync(resync.left(), resync.unit()));
    }

    /** @param alike of one storage, and with the same verdict */
    private static String sentence(List<Report> alike) {
        Report first = alike.get(0);
        String hosts = Phrases.some(alike.stream().map(Report::host).toList()).replace(" and ", " or ");
        if (first.spare().isEmpty()) {
            return "It is not known whether " + first.storage() + " can do without " + hosts + ": "
                    + (first.why().isEmpty() ? "the agent is still asking" : first.why()) + ".";
        }
        return first.isNeeded()
                ? Phrases.ended(first.storage() + " cannot do without " + hosts + " now: " + first.why())
                : first.storage() + " can do without " + hosts + ".";
    }

    /** One for each storage. While a host is down, that is the news, and the count of failures says the rest. */
    List<Alert> alerts() {
        List<Alert> alerts = new ArrayList<>();
        if (byStorage.isEmpty()
                || view.assessments().stream().anyMatch(host -> host.state().hasFailed())) {
            return alerts;
        }
        for (List<Report> reports : byStorage.values()) {
            Map<Boolean, List<Report>> byKnown = reports.stream()
                    .filter(report -> report.isNeeded()
                            || (report.spare().isEmpty() && !report.why().isEmpty()))
                    .collect(Collectors.groupingBy(Report::isNeeded, TreeMap::new, Collectors.toList()));
            byKnown.forEach((isNeeded, alike) -> {
                AlertCode code = isNeeded ? AlertCode.STORAGE_NEEDS_HOST : AlertCode.STORAGE_UNCHECKED;
                alerts.add(new Alert(code.code(), sentence(alike), code.remedy(), null, List.of(), List.of()));
            });
        }
        return alerts;
    }

    /** Empty if every storage that failover needs would outlast all its hosts in this cell. */
    Optional<Limit> limit() {
        return byStorage.values().stream()
                .filter(this::isNeededForFailover)
                .flatMap(reports -> limit(reports).stream())
                .min(Comparator.comparingInt(Limit::hosts));
    }

    /** False if the storage holds no VM disks, and every host has a majority of the quorum storages without it. */
    private boolean isNeededForFailover(List<Report> reports) {
        List<String> ids = reports.stream()
                .flatMap(report -> Stream.ofNullable(report.own().quorumStorage()))
                .toList();
        return ids.size() < reports.size()
                || view.hosts().stream()
                        .flatMap(host -> view.recent(host).stream())
                        .anyMatch(status -> !hasMajorityWithout(status, ids));
    }

    /** A worker that hangs reports no error, so the agent's alert about a lost storage counts too. */
    private static boolean hasMajorityWithout(AgentStatus status, List<String> ids) {
        long others = status.storages().stream()
                .filter(worker -> StorageRound.works(worker) && !ids.contains(worker.id()))
                .count();
        return others > status.storages().size() / 2
                && status.hasStorageMajority()
                && status.alerts().stream().noneMatch(alert -> AlertCode.STORAGE_LOST.is(alert.code()));
    }

    private static Optional<Limit> limit(List<Report> reports) {
        String storage = reports.get(0).storage();
        List<HostId> needed =
                reports.stream().filter(Report::isNeeded).map(Report::host).toList();
        return reports.stream()
                .flatMap(report -> report.spare().stream())
                .min(Integer::compare)
                .filter(spare -> spare < reports.size())
                .map(spare -> new Limit(
                        spare,
                        spare == 0
                                ? storage + " would stop without "
                                        + Phrases.some(needed).replace(" and ", " or ")
                                : storage + " may stop while " + (spare + 1) + " of its hosts are down"));
    }
}
