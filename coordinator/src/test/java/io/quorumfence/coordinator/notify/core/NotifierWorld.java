package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notifications.Sender;
import io.quorumfence.coordinator.protocol.SelfFencing;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmCounts;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Severity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Five hosts with a VM and a coordinator each, and two receivers, in steps of one second. */
final class NotifierWorld {
    static final int SIZE = 5;
    static final String PAGER = "pager";
    static final String CHAT = "chat";

    final Map<String, List<Notice>> inboxes = Map.of(PAGER, new ArrayList<>(), CHAT, new ArrayList<>());
    final Set<String> receiversDown = new HashSet<>();
    final Set<String> shuttingDown = new HashSet<>();
    final List<Alert> alerts = new ArrayList<>();
    final List<Node> nodes = IntStream.range(0, SIZE).mapToObj(Node::new).toList();

    Severity pagerLeast = Severity.WARNING;
    /** Further VMs that fail with a host, by name. */
    final List<String> guests = new ArrayList<>();

    private final Random random;
    private final Map<String, Incident> incidents = new TreeMap<>();
    private final Map<String, VmCondition> vms = new TreeMap<>();
    private final List<CellReport> pictures = new ArrayList<>();
    private long nowS;

    final class Node {
        final String host;
        HostState state = HostState.UP;
        /** Coordinators hear each other only on the same side. */
        int side;

        boolean isBlind;
        boolean isFirewalled;
        boolean missesAlerts;
        long skewMs;

        @Nullable
        Notifier notifier;

        private int incarnation = 1;
        private int lagS;
        private List<Notice> saved = List.of();
        private final Map<Node, String> versions = new HashMap<>();
        private final Map<Notifier.Send, Boolean> inFlight = new LinkedHashMap<>();

        Node(int index) {
            host = "h" + index;
        }

        void start() {
            notifier = new Notifier(
                    new Notifier.Self("c", host, host + "@" + nowS, wallMs()),
                    List.of(
                            new Notifier.Route(PAGER, pagerLeast, false),
                            new Notifier.Route(CHAT, Severity.INFO, false)),
                    ms -> "T",
                    TimeUnit.SECONDS.toNanos(nowS));
            notifier.restore(saved, wallMs());
            versions.clear();
            inFlight.clear();
            lagS = random.nextInt(2);
        }

        /** Stops the process for that long, as a host that swaps does. */
        void pause(int seconds) {
            Notifier paused = notifier;
            notifier = null;
            pass(seconds);
            notifier = paused;
        }

        void kill() {
            notifier = null;
        }

        /** The host falls silent, and its coordinator with it. */
        void fail(boolean planned) {
            kill();
            state = planned ? HostState.SHUT_DOWN : HostState.SUSPECTED;
            vm(planned ? VmState.RESTARTING : VmState.WAITING, host);
            incidents.put(
                    host,
                    new Incident(
                            host,
                            3_000L,
                            "",
                            null,
                            VmCounts.of(List.of()),
                            0,
                            "Look after " + host + ".",
                            host + "-" + incarnation++,
                            planned,
                            Stream.concat(Stream.of("vm-" + host), guests.stream())
                                    .toList(),
                            270_000L,
                            host + (planned ? " was shut down" : " failed")));
        }

        void fence(VmState outcome) {
            state = HostState.FENCED;
            vm(outcome, outcome == VmState.RUNNING ? "spare" : host);
        }

        void boot() {
            state = HostState.UP;
            incidents.remove(host);
            start();
        }

        void vm(VmState now, String on) {
            vm("vm-" + host, now, on);
        }

        void forgetVm() {
            vms.remove("vm-" + host);
        }

        void vm(String name, VmState now, String on) {
            boolean isDown = now == VmState.DOWN;
            vms.put(
                    name,
                    new VmCondition(
                            name,
                            name,
                            now,
                            on,
                            null,
                            isDown ? "no-host" : "",
                            isDown ? "No host has room." : "",
                            isDown ? "Make room." : "",
                            List.of()));
        }

        private long wallMs() {
            return nowS * 1_000 + skewMs;
        }

        private void step(Notifier own) {
            // A result comes a step after the receiver has the message, so a sender can die in between.
            inFlight.forEach((send, ok) -> own.sent(send, new Notifier.Result(ok, ok ? "" : "refused"), wallMs()));
            inFlight.clear();
            CellReport all = pictures.get(Math.max(0, pictures.size() - 1 - lagS));
            if (missesAlerts) {
                all = new CellReport(
                        all.incidents(),
                        all.hosts(),
                        all.answering(),
                        all.vms(),
                        List.of(),
                        Set.of(),
                        Set.of(),
                        Set.of(),
                        Optional.empty(),
                        "",
                        "");
            }
            CellReport seen = isBlind
                    ? new CellReport(
                            all.incidents(),
                            all.hosts(),
                            Set.of(host),
                            List.of(),
                            List.of(),
                            Set.of(),
                            Set.of(),
                            Set.of(),
                            Optional.empty(),
                            "",
                            "")
                    : all;
            for (Notifier.Send send : own.step(seen, wallMs(), TimeUnit.SECONDS.toNanos(nowS))) {
                boolean ok = !isFirewalled && !receiversDown.contains(send.receiver());
                inFlight.put(send, ok);
                if (ok) {
                    inbox(send.receiver()).addAll(send.notices());
                }
            }
            for (Node other : nodes) {
                if (other.notifier != null && other.side == side && (nowS % 2 == 0 || random.nextBoolean())) {
                    Sender report = other.notifier.report(versions.getOrDefault(other, ""));
                    versions.put(other, report.version());
                    own.heard(report, wallMs());
                }
            }
            saved = nowS % 2 == 0 ? own.report("").notices() : saved;
        }
    }

    NotifierWorld(long seed) {
        random = new Random(seed);
        nodes.forEach(node -> node.vm(VmState.RUNNING, node.host));
        nodes.forEach(Node::start);
        pass(20);
    }

    void pass(int seconds) {
        CellReport picture = new CellReport(
                List.copyOf(incidents.values()),
                nodes.stream()
                        .map(node -> new HostCondition(
                                node.host,
                                node.state,
                                "It is " + node.state.word() + ".",
                                "",
                                SelfFencing.READY,
                                false,
                                1,
                                List.of(),
                                null,
                                false,
                                "",
                                List.of()))
                        .toList(),
                nodes.stream()
                        .filter(node -> node.state == HostState.UP)
                        .map(node -> node.host)
                        .collect(Collectors.toSet()),
                List.copyOf(vms.values()),
                List.copyOf(alerts),
                Set.copyOf(shuttingDown),
                Set.of(),
                Set.of(),
                Optional.empty(),
                "",
                "");
        for (int i = 0; i < seconds; i++) {
            nowS++;
            pictures.add(picture);
            List<Node> order = new ArrayList<>(nodes);
            Collections.shuffle(order, random);
            order.forEach(node -> Optional.ofNullable(node.notifier).ifPresent(node::step));
        }
    }

    void raise(AlertCode code, @Nullable String host) {
        alerts.add(new Alert(code.code(), code.sentence(), code.remedy(), host, List.of(), List.of()));
    }

    List<Notice> inbox(String receiver) {
        return Objects.requireNonNull(inboxes.get(receiver));
    }

    /** What a reader sees who skips an id that came before. */
    List<Notice> distinct(String receiver) {
        Set<String> ids = new HashSet<>();
        return inbox(receiver).stream().filter(notice -> ids.add(notice.id())).toList();
    }

    List<String> titles(String receiver) {
        return inbox(receiver).stream().map(notice -> notice.content().title()).toList();
    }
}
