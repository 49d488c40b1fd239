package io.quorumfence.agent.effect.local;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.AgedClaim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.observation.LocalObservation.AgedClaimsLoaded;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the claims that have left the storm window on the local disk, one a line. Any thread; nothing blocks. */
public final class AgedClaimsFile {
    static final String NAME = "aged-claims";
    private static final Logger LOG = LoggerFactory.getLogger(AgedClaimsFile.class);
    private static final Pattern LINE = Pattern.compile(
            "(?m)^([1-9]\\d{0,17}) ([1-9]\\d{0,17}) (\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})$");

    private final Path file;
    /** While the disk hangs, only the newest lists wait. */
    private final ThreadPoolExecutor lane = Threads.serial(NAME, 2);

    public AgedClaimsFile(Path directory) {
        file = directory.resolve(NAME);
        lane.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardOldestPolicy());
    }

    /** Tells the core what the file holds, if there is one. Damaged lines are left out. */
    public void load(Consumer<Observation> inbox) {
        lane.execute(() -> {
            try {
                inbox.accept(new AgedClaimsLoaded(LINE.matcher(SmallFile.text(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .map(line -> new AgedClaim(
                                new FenceToken(Long.parseLong(line.group(1))),
                                new Incarnation(Long.parseLong(line.group(2)), UUID.fromString(line.group(3)))))
                        .toList()));
            } catch (NoSuchFileException e) {
                LOG.debug("no fence claim has left the storm window yet");
            } catch (IOException e) {
                LOG.warn("cannot read {}: {}; old fence claims count for one storm.window", file, Causes.of(e));
            }
        });
    }

    public void store(List<AgedClaim> claims) {
        List<String> lines = claims.stream()
                .map(claim -> claim.token() + " " + claim.life().counter() + " "
                        + claim.life().bootId() + "\n")
                .toList();
        lane.execute(() -> {
            try {
                Files.createDirectories(file.toAbsolutePath().getParent());
                DurableFiles.replace(file, String.join("", lines));
            } catch (IOException e) {
                LOG.warn("cannot write {}: {}; old fence claims count again after a restart", file, Causes.of(e));
            }
        });
    }
}
