package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.Basis.HostWord;
import io.quorumfence.coordinator.cell.core.Basis.Proven;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.HostAnswer.NoAnswer;
import io.quorumfence.coordinator.cell.core.HostAnswer.NotKnown;
import io.quorumfence.coordinator.cell.core.HostAnswer.Said;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Finding.AskHost;
import io.quorumfence.coordinator.gate.core.Finding.AskPermit;
import io.quorumfence.coordinator.gate.core.Finding.No;
import io.quorumfence.coordinator.gate.core.Finding.NotYet;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/** Checks that the VM has stopped on its last host, by a proven fence claim, that host's answer or its reboot. */
final class LastHost {
    private static final int WORD_TRIES = 3;

    private final GatePolicy policy;

    LastHost(GatePolicy policy) {
        this.policy = policy;
    }

    Finding judge(StartRequest request, CellView view, RecordMessage record) {
        HostId host = request.question().lastHost();
        VmId vm = request.question().vm();
        Optional<AgentStatus> own = view.answering(host);
        // Its own list speaks first: not even a proven claim is worth more than a VM that is there to see.
        Optional<StatusMessage.Vm> there = own.flatMap(status -> status.own().find(vm));
        if (there.isPresent()) {
            return vmPresent(host, vm, there.get());
        }
        Optional<ClaimView> proven = record.provenOnNewestIncarnation(host);
        if (proven.isPresent()) {
            return byClaim(request, view, proven.get());
        }
        if (own.isPresent()) {
            return byWord(request, view, own.get());
        }
        return Reborn.unheard(request, view, record)
                .orElseGet(() -> new SilentHost(policy).judge(request, view, record));
    }

    private static Finding vmPresent(HostId host, VmId vm, StatusMessage.Vm there) {
        return new No(
                Reason.HOST_ALIVE,
                "vm-present: host " + host + " lists VM " + vm + " itself",
                List.of(Evidence.of(host.value(), host, "lists the VM: " + there.state() + ", pid " + there.pid())));
    }

    private static Finding byClaim(StartRequest request, CellView view, ClaimView claim) {
        HostId host = request.question().lastHost();
        List<Evidence> evidence = new ArrayList<>();
        HostId claimer = claim.claimer();
        String by = Objects.requireNonNullElse(claim.rung(), "unknown");
        evidence.add(Evidence.of(
                claimer == null ? Evidence.RECORD : claimer.value(),
                host,
                "fence claim " + claim.token() + " on incarnation " + claim.counter() + " is proven, method " + by
                        + ": " + claim.evidenceText()));
        evidence.addAll(Signs.lastSeen(host, view));
        return new AskPermit(new Proven(claim.token()), grantors(request, view), evidence);
    }

    private Finding byWord(StartRequest request, CellView view, AgentStatus own) {
        HostId host = own.host();
        if (own.phase().isArriving()) {
            return new NotYet(
                    Awaited.JOIN,
                    "host " + host + " is up and has not rejoined yet",
                    request.notes().deadlineOf(Awaited.JOIN).orElse(view.nowNs() + policy.joinNs()),
                    List.of(Evidence.of(host.value(), host, "answers, and is " + Phrases.words(own.phase()))));
        }
        HostAnswer word = request.notes().word();
        if (word instanceof Said said
                && isOfThisIncarnation(said, own)
                && request.notes().hasFreshWord(policy, view.nowNs())) {
            return byWordSaid(request, view, own, said);
        }
        if (word instanceof NotKnown old) {
            return new No(
                    Reason.AGENT_TOO_OLD,
                    "the agent of host " + host + " is too old to report whether a VM is absent; upgrade it first",
                    List.of(Evidence.of(Evidence.COORDINATOR, host, old.why())));
        }
        if (word instanceof NoAnswer none && request.notes().wordFailures() >= WORD_TRIES) {
            return new No(
                    Reason.AMBIGUOUS,
                    "host " + host + " reports its status, but did not answer " + WORD_TRIES + " queries for the VM",
                    List.of(Evidence.of(Evidence.COORDINATOR, host, none.why())));
        }
        return new AskHost(host, List.of());
    }

    private static boolean isOfThisIncarnation(Said said, AgentStatus own) {
        return said.host().equals(own.host())
                && said.counter() == own.counter()
                && said.bootId().equals(own.bootId());
    }

    private static Finding byWordSaid(StartRequest request, CellView view, AgentStatus own, Said said) {
        HostId host = said.host();
        List<Evidence> evidence = List.of(Evidence.of(
                host.value(),
                host,
                "reports the VM as " + said.word().name().toLowerCase(Locale.ROOT) + ": " + said.reason()));
        return switch (said.word()) {
            case ABSENT -> {
                boolean before = Reborn.wasThereBefore(own.bootId(), request, view);
                FencingMethod method = before ? FencingMethod.REBORN : FencingMethod.HOST_SAYS;
                yield new AskPermit(
                        new HostWord(host, said.counter(), said.bootId(), method), grantors(request, view), evidence);
            }
            case PRESENT ->
                new No(
                        Reason.HOST_ALIVE,
                        "vm-present: host " + host + " says that VM "
                                + request.question().vm() + " is there",
                        evidence);
            case UNKNOWN ->
                new No(
                        Reason.AMBIGUOUS,
                        "host " + host + " cannot say whether VM "
                                + request.question().vm() + " is there: " + said.reason(),
                        evidence);
        };
    }

    /**
     * Who may have the permit decided: the destination first, then the caller's siblings, then any fit agent. Where the
     * destination's storage is slow, all requests go to the same agent: it decides them in one change of the record,
     * while several agents would take one change each and overtake each other's ballots. Only the destination
     * can redeem a direct permit in the change that grants it.
     */
    static List<HostId> grantors(StartRequest request, CellView view) {
        StartQuestion question = request.question();
        List<HostId> order = new ArrayList<>();
        if (view.isStorageSlow(question.destination()) && !RecoveryCalls.isDirect(request.id())) {
            view.hosts().stream()
                    .sorted(Comparator.comparing(view::isStorageSlow).thenComparing(host -> host))
                    .forEach(order::add);
        }
        order.add(question.destination());
        order.addAll(question.siblings());
        order.addAll(view.hosts());
        return order.stream()
                .distinct()
                .filter(host -> view.recent(host).filter(AgentStatus::isFit).isPresent())
                .sorted(Comparator.comparing(host -> view.writerInsteadOf(host).isPresent()))
                .toList();
    }
}
