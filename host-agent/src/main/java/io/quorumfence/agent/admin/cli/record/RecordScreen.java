package io.quorumfence.agent.admin.cli.record;

import io.quorumfence.agent.storage.StorageReading;
import io.quorumfence.model.Claim;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Words the findings of {@code qf record} for an operator who checks the quorum storages, the verdict first. */
record RecordScreen(RecordPicture picture) {

    String verdict() {
        Optional<CellRecord> record = picture.record();
        int read = picture.ofTheCell().size();
        if (record.isEmpty()) {
            return "UNKNOWN  no record could be read from " + picture.readings().size() + " storages";
        }
        CellRecord known = record.get();
        String where = "cell " + known.cell() + ", record version " + known.version() + ", read from " + read + " of "
                + StorageList.of(known).current().size() + " storages";
        if (!picture.hasMajority()) {
            return "UNKNOWN  " + where + ": no majority, so the others may hold a newer version";
        }
        return (picture.findings().isEmpty() ? "FINE  " : "FINDINGS  ")
                + where
                + picture.next()
                        .map(next -> ", version " + next + " is accepted and may be decided")
                        .orElse("");
    }

    List<String> verify() {
        List<String> lines = new ArrayList<>(List.of(verdict()));
        picture.findings().forEach(finding -> lines.add("  ! " + text(finding)));
        return lines;
    }

    static String text(RecordPicture.Finding finding) {
        String place = finding.offset() < 0 ? "" : ", " + finding.block() + ", offset " + finding.offset();
        return (finding.storage().equals("cell") ? "cell" : "storage " + finding.storage()) + place + ": "
                + finding.detail();
    }

    List<String> show() {
        List<String> lines = verify();
        picture.record().ifPresent(record -> {
            lines.addAll(hosts(record));
            lines.addAll(claims(record));
            lines.addAll(permits(record));
            lines.addAll(classes(record));
        });
        lines.addAll(storages());
        return lines;
    }

    static String state(CellRecord record, HostId host) {
        Optional<HostEntry> entry = record.host(host);
        if (record.retired().contains(host) || record.isNewcomer(host)) {
            return record.standing(host);
        }
        if (entry.isEmpty()) {
            return "never joined";
        }
        if (entry.get().gone()) {
            return "gone";
        }
        return record.standingClaimOn(host, entry.get().incarnation())
                .map(claim -> claim.isProven() ? "proven" : "claimed")
                .orElse("joined");
    }

    private static List<String> hosts(CellRecord record) {
        List<List<Object>> rows = new ArrayList<>();
        for (HostId host : record.members()) {
            Optional<HostEntry> entry = record.host(host);
            rows.add(List.of(
                    host.value(),
                    state(record, host),
                    entry.map(e -> Long.toString(e.incarnation().counter())).orElse("-"),
                    entry.map(e -> e.incarnation().bootId().toString()).orElse("-")));
        }
        return table(rows, "HOST", "STATE", "INCARNATION", "KERNEL BOOT");
    }

    private static List<String> claims(CellRecord record) {
        if (record.claims().isEmpty()) {
            return List.of("no claims");
        }
        List<List<Object>> rows = new ArrayList<>();
        for (Claim claim : record.claims()) {
            rows.add(List.of(
                    claim.token().toString(),
                    claim.suspect().value(),
                    claim.incarnation().counter(),
                    claim.claimer().value(),
                    claim.stage().name(),
                    claim.proof()
                            .map(proof ->
                                    proof.rung().code() + ", " + Phrases.words(proof.level()) + ": " + proof.evidence())
                            .orElse("-")));
        }
        return table(rows, "TOKEN", "SUSPECT", "INCARNATION", "BY", "STAGE", "PROOF");
    }

    private static List<String> permits(CellRecord record) {
        if (record.permits().isEmpty()) {
            return List.of("no permits");
        }
        List<List<Object>> rows = new ArrayList<>();
        for (Permit permit : record.permits()) {
            rows.add(List.of(
                    permit.id(),
                    permit.vm(),
                    permit.lastHost(),
                    permit.destination(),
                    permit.stage(),
                    permit.requestId()));
        }
        return table(rows, "PERMIT", "VM", "FROM", "TO", "STAGE", "REQUEST");
    }

    /** The class of a VM, as {@code qf vms} names it too. */
    static String classOf(Exemption entry) {
        return entry.leaving() ? "leaving" : "ignore";
    }

    private static List<String> classes(CellRecord record) {
        if (record.exemptions().isEmpty()) {
            return List.of("no VM is ignored");
        }
        List<List<Object>> rows = new ArrayList<>();
        for (Exemption entry : record.exemptions()) {
            rows.add(List.of(
                    entry.vm().toString(),
                    classOf(entry),
                    entry.by(),
                    awaited(record, entry).isEmpty() ? "-" : String.join(",", awaited(record, entry)),
                    entry.why()));
        }
        return table(rows, "VM", "CLASS", "BY", "AWAITED", "WHY");
    }

    /** The hosts that may still leave alone a VM that is becoming protected again. */
    static List<String> awaited(CellRecord record, Exemption entry) {
        return entry.leaving()
                ? record.awaitedFor(entry).stream().map(HostId::value).toList()
                : List.of();
    }

    private List<String> storages() {
        long newest = picture.record().map(CellRecord::version).orElse(0L);
        List<List<Object>> rows = new ArrayList<>();
        for (StorageReading reading : picture.readings()) {
            Optional<CellRecord> here = reading.newest();
            rows.add(List.of(
                    reading.found().map(header -> header.storage().value()).orElse("-"),
                    here.map(record -> Long.toString(record.version())).orElse("-"),
                    here.map(record -> Long.toString(newest - record.version())).orElse("-"),
                    reading.beats().size() + " hosts",
                    reading.found()
                            .map(header -> Long.toString(header.initEpoch()))
                            .orElse("-"),
                    reading.storage().path()));
        }
        return table(rows, "STORAGE", "VERSION", "BEHIND", "BEATS OF", "INIT EPOCH", "PATH");
    }

    private static List<String> table(List<List<Object>> body, String... headings) {
        List<List<?>> rows = new ArrayList<>(body);
        rows.add(0, List.of(headings));
        int[] widths = new int[headings.length];
        rows.forEach(row -> Arrays.setAll(
                widths, i -> Math.max(widths[i], row.get(i).toString().length())));
        return rows.stream()
                .map(row -> {
                    StringBuilder line = new StringBuilder("  ");
                    for (int i = 0; i < widths.length; i++) {
                        line.append(("%-" + (widths[i] + 2) + "s").formatted(row.get(i)));
                    }
                    return line.toString().stripTrailing();
                })
                .toList();
    }
}
