package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.config.CoordinatorList;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The coordinators that {@code qf} tries, in order.
 *
 * @param advice what to tell the user when none answers
 * @param further the same coordinators on the cell's other networks
 */
record Coordinators(List<URI> addresses, String advice, List<URI> further) {
    private static final URI DEFAULT = URI.create("http://127.0.0.1:8080");
    private static final String BY_HAND = "name one with --coordinator or QF_COORDINATOR";
    private static final String CHECK = "check the service quorumfence-coordinator there, or " + BY_HAND;

    Coordinators {
        addresses = List.copyOf(addresses);
    }

    /** Exactly those that an option or a variable names. */
    static Coordinators named(String source, String text) {
        return new Coordinators(parse(source, text), CHECK, List.of());
    }

    /** The user's saved addresses, else the cell's. If one of the saved is in the cell, the cell's others follow. */
    static Coordinators found(Credentials files) {
        List<URI> saved = files.savedCoordinators();
        List<URI> cell = files.cellCoordinators();
        if (!saved.isEmpty() && saved.stream().noneMatch(cell::contains) && !cell.isEmpty()) {
            return new Coordinators(saved, CHECK, List.of());
        }
        List<URI> all = Stream.concat(saved.stream(), cell.stream()).distinct().toList();
        String advice = all.isEmpty() ? BY_HAND : CHECK;
        if (cell.isEmpty() && files.isOnCellHost()) {
            advice = "this host has no list of its cell's coordinators: run qf cell apply CELL-FILE, or " + BY_HAND;
        }
        return new Coordinators(all.isEmpty() ? List.of(DEFAULT) : all, advice, files.furtherCellCoordinators());
    }

    static List<URI> read(Optional<Path> file) {
        return file.map(path -> parse(path.toString(), Credentials.text(path))).orElse(List.of());
    }

    private static List<URI> parse(String source, String text) {
        List<URI> addresses;
        try {
            addresses = CoordinatorList.addresses(text);
        } catch (IllegalArgumentException e) {
            throw new CliFault(Exit.USAGE, source + ": '" + e.getMessage() + "' must be like " + DEFAULT);
        }
        if (addresses.isEmpty()) {
            throw new CliFault(Exit.USAGE, source + " names no coordinator; it must be like " + DEFAULT);
        }
        return addresses;
    }
}
