package io.quorumfence.lab.chaos;

import java.util.Locale;

/** Names and UUIDs that follow from a round's seed, so that rounds do not meet and a replay has the same commands. */
record RoundNames(long seed) {
    String prefix() {
        return "s" + seed;
    }

    /** On the shared storage, as the hosts see it. */
    String directory() {
        return "/qf/vm/" + prefix();
    }

    String vm(int command) {
        return prefix() + "-vm" + command;
    }

    String uuid(int command) {
        return String.format(Locale.ROOT, "%08d-0000-4000-8000-%012d", command, seed);
    }
}
