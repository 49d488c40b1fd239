package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.StateFile;
import io.quorumfence.model.AgedClaim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.observation.LocalObservation.AgedClaimsLoaded;
import io.quorumfence.model.observation.Observation;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Keeps the fence claims that have left the storm guard's window on the local disk, one a line, so that a restarted
 * agent does not count them as recent and refuse to fence. Any thread; nothing blocks.
 */
public final class AgedClaimsFile {
    static final String NAME = "aged-claims";
    private static final Pattern LINE = Pattern.compile(
            "(?m)^([1-9]\\d{0,17}) ([1-9]\\d{0,17}) (\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})$");

    private final StateFile file;

    public AgedClaimsFile(Path directory) {
        file = new StateFile(directory.resolve(NAME));
    }

    /** Tells the core what the file holds, if there is one. Damaged lines are left out. */
    public void load(Consumer<Observation> inbox) {
        file.load(
                text -> inbox.accept(new AgedClaimsLoaded(LINE.matcher(text)
                        .results()
                        .map(line -> new AgedClaim(
                                new FenceToken(Long.parseLong(line.group(1))),
                                new Incarnation(Long.parseLong(line.group(2)), UUID.fromString(line.group(3)))))
                        .toList())),
                "old fence claims count for one storm.window");
    }

    public void store(List<AgedClaim> claims) {
        file.store(claims.stream()
                .map(claim -> claim.token() + " " + claim.life().counter() + " "
                        + claim.life().bootId() + "\n")
                .collect(Collectors.joining()));
    }
}
