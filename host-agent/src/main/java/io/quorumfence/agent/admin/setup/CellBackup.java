package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.vm.ArchivedVms;
import io.quorumfence.agent.vm.StoredCatalog;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.TokenLists;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.StatusMessage;
import io.quorumfence.yaml.SmallFile;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes a {@link CellArchive} from this host's files. It needs no ssh, so a timer can run it. Blocks; used once. */
public final class CellBackup {
    private static final String HISTORY = "/var/lib/quorumfence/coordinator/history.db";

    private final StoredCellFile stored = StoredCellFile.local();
    private final AgentConfig config = AgentConfigFile.read(Path.of(GeneratedFiles.AGENT));
    private final List<String> gaps = new ArrayList<>();
    private final List<String> reminders = new ArrayList<>();

    /** Returns whether the archive is complete and current. It says what is not. */
    public boolean write(Path file, Consumer<String> out) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new StartException(file + " exists; name a new file");
        }
        if (!Files.exists(Path.of(GeneratedFiles.COORDINATOR))) {
            throw new StartException("only a host with a coordinator has the tokens; run this on one of those");
        }
        checkAgent();
        ArchivedVms vms = vms();
        new CellArchive(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS) + " on "
                                + config.cell().host(),
                        TextFile.read(Path.of(AppliedFile.PATH)),
                        CellKeys.digest(config.security().macKey()),
                        SmallFile.text(config.security().tlsCa()),
                        StoredCatalog.firmwareKeys(Secrets.macKeys(config.security())).stream()
                                .map(Base64.getEncoder()::encodeToString)
                                .toList(),
                        tokens(),
                        files(stored.file()),
                        vms,
                        reminders)
                .write(file);
        gaps.forEach(gap -> out.accept("warning: " + gap));
        out.accept("Wrote " + file + " with " + Phrases.count(vms.names().size(), "VM")
                + ". Only the key directory opens it. Keep both off the hosts.");
        return gaps.isEmpty();
    }

    /** A cell that is down can still be saved. */
    private void checkAgent() throws IOException {
        try (AgentPages pages = AgentPages.ignoringExpiry(config)) {
            Optional<StatusMessage> status = pages.statusMessage();
            status.map(CellBackup::reminders).ifPresent(reminders::addAll);
            Optional<AgentView> view = status.map(AgentView::of);
            if (view.filter(AgentView::joined).isEmpty()) {
                gaps.add("the agent of this host has not joined the cell, so other hosts may know later changes");
            } else if (view.get().alerts().contains(AlertCode.CELL_FILE_OUTDATED.code())) {
                gaps.add("the hosts have different cell files; run qf cell apply");
            }
        }
    }

    /** The new cell has a new record, and believes every fence device. */
    private static List<String> reminders(StatusMessage status) {
        Stream<String> ignored = Stream.ofNullable(status.record())
                .flatMap(record -> Stream.ofNullable(record.exemptions()))
                .flatMap(List::stream)
                .filter(row -> row.vmClass().equals("ignore"))
                .map(row -> "If VM " + row.vm() + " should keep its class, run qf vm class " + row.vm()
                        + " ignore --why TEXT.");
        Stream<String> devices = status.alerts().stream()
                .filter(alert -> alert.code().equals(AlertCode.POWER_DEVICE.code()))
                .map(alert ->
                        "Before qf cell enforce, repair or remove the fence device of this old alert: " + alert.text());
        return Stream.concat(ignored, devices).toList();
    }

    private ArchivedVms vms() throws IOException {
        Path directory = StoredCatalog.directory(config);
        if (Files.isDirectory(directory)) {
            return ArchivedVms.read(directory, gaps::add);
        }
        if (MigrationSteps.placesVms(stored.file().wholeRecovery())) {
            gaps.add("recovery is on, but this host has no VM catalog; see qf recovery");
        }
        return new ArchivedVms(List.of(), List.of(), List.of());
    }

    /** A coordinator that was down during a revocation notes it beside its history, and not in its token file. */
    private static String tokens() throws IOException {
        Path revoked = Path.of(Settings.parse(TextFile.read(Path.of(GeneratedFiles.COORDINATOR)))
                        .flatMap(settings -> settings.get("history.path"))
                        .orElse(HISTORY)
                + "-revoked-tokens");
        List<String> hashes = Files.exists(revoked) ? Files.readAllLines(revoked) : List.of();
        return TextFile.read(Path.of(GeneratedFiles.TOKENS))
                .lines()
                .map(line -> TokenLists.revocation(line)
                        .filter(note -> TokenLists.revokedBy(note)
                                .filter(hashes::contains)
                                .isPresent())
                        .orElse(line))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private List<CellArchive.NamedFile> files(CellFile cell) {
        List<CellArchive.NamedFile> files = new ArrayList<>();
        // Of a receiver's file, the coordinator's copy counts.
        Stream<String> named = words(Settings.parse(stored.text()).orElseThrow().tree())
                .filter(path -> ReceiverFile.of(cell).stream()
                        .noneMatch(file -> file.source().toString().equals(path)));
        Stream.concat(ReceiverFile.of(cell).stream().map(ReceiverFile::copy), named)
                .filter(CellArchive.NamedFile::isKept)
                .distinct()
                .forEach(path -> {
                    try {
                        files.add(named(Path.of(path)));
                    } catch (IOException e) {
                        gaps.add("left out " + Causes.ofFile(Path.of(path), e));
                    }
                });
        return files;
    }

    private static Stream<String> words(Object value) {
        if (value instanceof Map<?, ?> map) {
            return words(map.values());
        }
        return value instanceof Collection<?> items
                ? items.stream().flatMap(CellBackup::words)
                : Stream.of(String.valueOf(value));
    }

    /** A restore makes every directory public, so a file in a closed one loses its rights for others. */
    private static CellArchive.NamedFile named(Path file) throws IOException {
        PosixFileAttributes found = Files.readAttributes(file, PosixFileAttributes.class);
        boolean isOpen = (mode(file.resolveSibling(".")) & 0001) != 0;
        return new CellArchive.NamedFile(
                file.toString(),
                found.owner().getName() + ":" + found.group().getName(),
                "%03o".formatted(mode(file) & (isOpen ? 0777 : 0770)),
                SmallFile.text(file));
    }

    private static int mode(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:mode");
    }
}
