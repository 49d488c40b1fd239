package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Claim;
import io.quorumfence.coordinator.view.Host;
import io.quorumfence.coordinator.view.HostDetail;
import io.quorumfence.terminal.Terminal;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * What the commands that end in a host's fencing share: the question before, and the wait for the proof.
 *
 * @param usualMs how long to wait on fast storage
 */
record FencingDialog(Qf qf, NamedHost host, long usualMs) {
    private static final int ROUNDS_PER_PROOF = 48;
    private static final long LOOK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    Received<HostDetail> look() {
        return Received.get(qf, host.path(""), HostDetail.class);
    }

    /** Prints the statement, and asks for the host's name unless that was given. */
    void confirm(List<String> statement, @Nullable String given, String refusal) {
        if (!qf.wantsJson()) {
            statement.forEach(line -> qf.out().println(Text.printable(line)));
            qf.out().flush();
        }
        if (!host.name().equals(given == null ? typed(qf.out(), "host") : given)) {
            throw new CliFault(Exit.USAGE, refusal + "the host's name was not given; nothing was changed");
        }
    }

    /** Asks for the name of a host or cell. Empty without an answer. */
    static String typed(PrintWriter prompt, String what) {
        return Terminal.answer(prompt, "Type the " + what + "'s name to confirm: ");
    }

    /** @param limit in seconds; null for the default */
    int awaitProof(long counter, @Nullable Integer limit) {
        Received<HostDetail> shown = look();
        long roundMs = shown.value().failover().storageRoundMs();
        long limitMs = limit == null ? usualMs + ROUNDS_PER_PROOF * roundMs : TimeUnit.SECONDS.toMillis(limit);
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        while (proof(shown.value(), counter).isEmpty() && System.nanoTime() < endNs) {
            LockSupport.parkNanos(LOOK_AGAIN_NS);
            shown = look();
        }
        Optional<Claim> proof = proof(shown.value(), counter);
        shown.print(
                qf,
                List.of(proof.map(claim -> "PROVEN by " + claim.rung() + " (" + claim.level() + "), token "
                                + claim.token() + ": " + claim.evidence())
                        .orElse("NOT PROVEN yet: " + refusals(shown.value().summary()))));
        return proof.isEmpty() ? Exit.PENDING : Exit.OK;
    }

    private static Optional<Claim> proof(HostDetail shown, long counter) {
        return shown.claims().stream()
                .filter(claim -> claim.stage().equals("PROVEN") && claim.counter() == counter)
                .findFirst();
    }

    private static String refusals(Host shown) {
        List<String> said = shown.seenBy().stream()
                .filter(sight -> sight.lastRefusal() != null)
                .map(sight -> sight.who() + " reports " + sight.lastRefusal())
                .toList();
        return said.isEmpty()
                ? "the agents are still fencing it; qf host show gives their progress"
                : String.join("; ", said);
    }
}
