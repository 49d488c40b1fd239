package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Claim;
import io.quorumfence.coordinator.protocol.Host;
import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.status.core.HostSentences;
import io.quorumfence.terminal.Terminal;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that end in a host's fencing. They share the question before, and the wait for the proof. */
abstract class FencingCommand extends Subcommand.OnHost {
    private static final int ROUNDS_PER_PROOF = 48;
    private static final long LOOK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    @Mixin
    ByOption by = new ByOption();

    @Option(
            names = "--confirm",
            paramLabel = "HOST",
            description = "for scripts: the host's name, instead of typing it")
    private @Nullable String given;

    Received<HostDetail> look() {
        return qf.get(path(""), HostDetail.class);
    }

    /** Prints the statement, and asks for the host's name unless that was given. */
    void confirm(List<String> statement, String refusal) {
        if (!qf.wantsJson()) {
            statement.forEach(line -> qf.out().println(Text.printable(line)));
            qf.out().flush();
        }
        if (!host.equals(given == null ? typed(qf.wantsJson() ? qf.err() : qf.out(), "host") : given)) {
            throw new CliFault(Exit.USAGE, refusal + "the host's name was not given; nothing was changed");
        }
    }

    /** Asks for the name of a host or cell. Empty without an answer. */
    static String typed(PrintWriter prompt, String what) {
        return Terminal.answer(prompt, "Type the " + what + "'s name to confirm: ");
    }

    /** Waits for {@code limit} seconds, or without one for {@code usualMs} and longer on slow storage. */
    int awaitProof(long counter, @Nullable Integer limit, long usualMs) {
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
                List.of(proof.map(claim -> "FENCED: host " + host + ": "
                                + HostSentences.fencingMethod(String.valueOf(claim.rung())) + " ("
                                + claim.evidence() + ")")
                        .orElse("NOT FENCED yet: " + refusals(shown.value().summary()))));
        return proof.isEmpty() ? Exit.PENDING : Exit.OK;
    }

    private static Optional<Claim> proof(HostDetail shown, long counter) {
        return shown.claims().stream()
                .filter(claim -> claim.stage().equals("PROVEN") && claim.counter() == counter)
                .findFirst();
    }

    private static String refusals(Host shown) {
        List<String> said = shown.seenBy().stream()
                .filter(view -> view.lastRefusal() != null)
                .map(view -> view.who() + " reports " + view.lastRefusal())
                .toList();
        return said.isEmpty()
                ? "the agents are still fencing it; qf host show gives their progress"
                : String.join("; ", said);
    }

    /** Says what it will allow, asks for the host's name, and waits for the proof. */
    @Command(
            name = "confirm-dead",
            description =
                    "Confirms that a host is dead, so that its VMs may start elsewhere. First make sure that it is"
                            + " powered off. A host that is only cut off may be frozen or on hold, and write to"
                            + " the VMs' disks again when its link returns."
                            + " Exit code 0 fenced, 3 refused, 4 not fenced yet.")
    static final class ConfirmDead extends FencingCommand {
        @Option(
                names = "--why",
                required = true,
                paramLabel = "TEXT",
                description = "kept in the cell record and the journals")
        private String why;

        @Option(names = "--override-storm", description = "fence the host although the storm guard's limit is reached")
        private boolean overrideStorm;

        @Option(
                names = "--limit",
                paramLabel = "SECONDS",
                description = "how long to wait until it is fenced; default 45, more on slow storage")
        private @Nullable Integer limit;

        @Override
        int run() {
            HostDetail shown = look().value();
            HostDetail.Incarnation incarnation = shown.life();
            if (incarnation == null) {
                throw new CliFault(Exit.REFUSED, "NOT confirmed: " + host + " has never joined the cell");
            }
            confirm(statement(shown), "NOT confirmed: ");
            Requests.Confirmation body = new Requests.Confirmation(
                    host, incarnation.counter(), String.valueOf(incarnation.bootId()), by.name, why, overrideStorm);
            qf.client().post(path("/confirm-dead"), body).expect("NOT confirmed: ", 202);
            return awaitProof(incarnation.counter(), limit, 45_000);
        }

        private List<String> statement(HostDetail shown) {
            Host summary = shown.summary();
            List<String> lines = new ArrayList<>(List.of(summary.condition().text()));
            summary.seenBy().forEach(seen -> lines.add(Explanations.observer(summary, seen)));
            Map<String, String> names = new HashMap<>(Objects.requireNonNullElse(summary.lastVmNames(), Map.of()));
            Set<String> vms = new TreeSet<>(
                    shown.lost() == null ? List.of() : shown.lost().vms());
            for (VmCondition vm : Text.orNone(shown.vmConditions())) {
                names.put(vm.vm(), vm.name());
                vms.add(vm.vm());
            }
            Explanations.suspension(summary.condition()).ifPresent(lines::add);
            lines.add("A silent host that is on hold, or has the action freeze, may still have its VMs.");
            lines.add("");
            lines.add("You are confirming that " + host + " is powered off. These VMs may then start elsewhere:");
            vms.stream().map(vm -> "  " + Text.vm(vm, names.get(vm))).sorted().forEach(lines::add);
            if (vms.isEmpty() || shown.lost() == null || !shown.lost().code().isEmpty()) {
                lines.add("  any VM that it has; its list is empty or not known in full");
            }
            lines.add("If it is still running, they run twice and damage their disks."
                    + (overrideStorm ? " The storm guard is overridden." : ""));
            return lines;
        }
    }

    /** Names the VMs that it will stop, asks for the host's name, and waits for the proof. */
    @Command(
            name = "fence",
            description =
                    "Has a host fenced whose agent is away, or whose disks or libvirt hang. That stops its VMs, so"
                            + " that they may start elsewhere. Exit code 0 fenced, 3 refused, 4 not fenced yet.")
    static final class Fence extends FencingCommand {
        private static final String REFUSED = "NOT fenced: ";

        @Option(
                names = "--why",
                required = true,
                paramLabel = "TEXT",
                description = "kept in the history and the journals")
        private String why;

        @Option(
                names = "--limit",
                paramLabel = "SECONDS",
                description = "how long to wait until it is fenced; default 90, more on slow storage")
        private @Nullable Integer limit;

        @Override
        int run() {
            HostDetail shown = look().value();
            List<String> statement = new ArrayList<>(List.of(
                    shown.summary().condition().text(),
                    "",
                    "Fencing resets " + host + " or powers it off. All its VMs stop without a shutdown."));
            Text.orNone(shown.vmConditions()).forEach(vm -> statement.add("  " + Text.vm(vm.vm(), vm.name())));
            statement.add("qf plan --lose " + host + " shows whether other hosts can take them.");
            confirm(statement, REFUSED);
            CoordinatorClient.Answer answer = qf.client().post(path("/fence"), new Requests.HostFence(by.name, why));
            Receipts.Confirmed taken = answer.expect(REFUSED, 202).value(Receipts.Confirmed.class);
            if (!qf.wantsJson()) {
                taken.refusedBy()
                        .forEach(no -> qf.out()
                                .println(Text.printable(no.agent() + " refused, and may prevent the fencing: "
                                        + no.code() + ": " + no.detail())));
                qf.out().flush();
            }
            return awaitProof(taken.counter(), limit, 90_000);
        }
    }
}
