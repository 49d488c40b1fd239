package io.quorumfence.agent.fencing.local;

import io.quorumfence.config.CellConfig;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.RecordImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Lets commands and checks use the agent's files on tmpfs without starting a keeper or taking anything over. */
public record RunDirectory(Path path) {
    private static final String CONFIG = "config";
    /** A test pauses the keeper within this time. */
    private static final long TEST_NS = TimeUnit.SECONDS.toNanos(90);

    /** The keeper's words, if a keeper or an agent has run in this boot. */
    public Optional<KeeperWords> keeper() throws IOException {
        Path page = path.resolve("keeper");
        return Files.exists(page) ? Optional.of(KeeperPage.map(page).read()) : Optional.empty();
    }

    /** Whether the watchdog resets this host unless an agent renews its lease. */
    public boolean isArmed() throws IOException {
        return keeper().filter(words -> words.expiryNs() != LocalCommand.NO_EXPIRY)
                .isPresent();
    }

    /** Whether an agent has run in this boot. */
    public boolean hadAgent() {
        return Files.exists(path.resolve(TmpfsState.TERMS));
    }

    /** Whether the last agent of this boot kept other deadlines, action or watchdog, because the host was armed. */
    public boolean holdsOtherTerms(CellConfig configured) throws IOException {
        return hadAgent()
                && !Files.readString(path.resolve(TmpfsState.TERMS))
                        .equals(IncarnationTerms.of(configured).text());
    }

    /** Whether a stand-in runs, and has what it needs to renew the lease. */
    public boolean hasBriefedStandIn() throws IOException {
        return StandInPage.isReady(path.resolve("stand-in"));
    }

    /** Makes an idle watchdog run for some seconds, and waits for that. Returns the keeper's words. */
    public Optional<KeeperWords> wakeWatchdog() throws IOException, InterruptedException {
        Optional<KeeperWords> words = keeper();
        if (words.isEmpty()) {
            return words;
        }
        KeeperPage page = KeeperPage.map(path.resolve("keeper"));
        page.store(KeeperPage.TESTED_UNTIL_NS, words.get().tickNs() + TEST_NS);
        for (int looks = 0; looks < 30 && page.has(KeeperPage.FLAG_IDLE); looks++) {
            Thread.sleep(100);
        }
        return Optional.of(page.read());
    }

    /** The keeper obeys only while the host is not armed. */
    public void requestKeeperStop() throws IOException {
        KeeperPage.map(path.resolve("keeper")).store(KeeperPage.STOP_REQUEST, 1);
    }

    /** The cell record that an agent of this boot last knew. */
    public Optional<CellRecord> record(UUID bootId) throws IOException {
        Path file = path.resolve(TmpfsState.RECORD);
        return Files.exists(file) ? RecordImage.read(Files.readString(file), bootId) : Optional.empty();
    }

    /** What {@link #keepConfig} stored in this boot. */
    public Optional<String> config() throws IOException {
        Path file = path.resolve(CONFIG);
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    /** Stores the text atomically, readable by its owner only. */
    public void keepConfig(String text) throws IOException {
        TmpfsFiles.in(path).write(CONFIG, text);
    }
}
