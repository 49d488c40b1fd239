package io.quorumfence.bench;

import io.quorumfence.config.CellConfig;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Many agents in one process: their real cores, codecs and workers on a real file. Simulated are the clock, the
 * network, the keeper, tmpfs and libvirt. Every operation is carried out at once and answered after a fixed simulated
 * delay.
 */
final class ScaleCell implements AutoCloseable {
    static final long STORAGE_NS = 5_000_000;
    private static final long TICK_NS = 100_000_000;
    private static final long NETWORK_NS = 200_000;

    final List<ScaleHost> hosts = new ArrayList<>();
    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNs).thenComparingLong(Event::order));
    private final Map<ReplyId, Consumer<ReplyCommand>> waiting = new HashMap<>();
    private final CellConfig config;
    private long order;
    private long nowNs = Duration.ofHours(1000).toNanos();

    private record Event(long atNs, long order, Runnable action) {}

    /** @param record what the storage holds: every host has joined, and its permits are the VMs that it runs */
    ScaleCell(CellConfig config, CellRecord record, Path directory) throws IOException, InterruptedException {
        this.config = config;
        for (HostId host : config.hosts()) {
            hosts.add(new ScaleHost(config, host, record, directory, nowNs));
            ScaleHost added = hosts.get(hosts.size() - 1);
            added.opening().forEach(observation -> send(added, observation));
            after(TICK_NS * hosts.size() / config.hosts().size(), () -> tick(added));
        }
    }

    long nowNs() {
        return nowNs;
    }

    private void after(long delayNs, Runnable action) {
        events.add(new Event(nowNs + delayNs, ++order, action));
    }

    private void tick(ScaleHost host) {
        step(host, new LocalObservation.Ticked());
        after(TICK_NS, () -> tick(host));
    }

    void runUntil(BooleanSupplier done, Duration limit, String what) {
        long endNs = nowNs + limit.toNanos();
        while (!done.getAsBoolean()) {
            Event next = events.remove();
            nowNs = next.atNs;
            if (nowNs > endNs) {
                throw new LabException("not within " + limit.toSeconds() + " simulated seconds: " + what);
            }
            next.action.run();
        }
    }

    void run(Duration span) {
        long endNs = nowNs + span.toNanos();
        runUntil(() -> nowNs >= endNs, span.plusSeconds(1), "the end of a pause");
    }

    void ask(ScaleHost host, Function<ReplyId, Observation> question, Consumer<ReplyCommand> answer) {
        ReplyId id = new ReplyId(++order);
        waiting.put(id, answer);
        send(host, question.apply(id));
    }

    void send(ScaleHost host, Observation observation) {
        after(NETWORK_NS, () -> step(host, observation));
    }

    private ScaleHost host(HostId id) {
        return hosts.get(config.indexOf(id));
    }

    private void step(ScaleHost host, Observation observation) {
        for (Command command : host.step(observation, nowNs)) {
            if (command instanceof StorageCommand storage) {
                Observation answer = host.execute(storage, nowNs, nowNs + STORAGE_NS);
                after(STORAGE_NS, () -> step(host, answer));
            } else if (command instanceof LocalCommand local) {
                host.answer(local).ifPresent(answer -> send(host, answer));
            } else if (command instanceof PeerCommand peer) {
                carry(host, peer);
            } else if (command instanceof ReplyCommand reply) {
                Optional.ofNullable(waiting.remove(reply.reply())).ifPresent(asker -> asker.accept(reply));
            }
        }
    }

    private void carry(ScaleHost from, PeerCommand command) {
        if (command instanceof PeerCommand.SendAckRequest c) {
            send(
                    host(c.request().to()),
                    new PeerObservation.AckRequestArrived(config.planes().get(0), c.request()));
        } else if (command instanceof PeerCommand.SendAck c) {
            send(host(c.ack().to()), new PeerObservation.AckArrived(c.plane(), c.ack()));
        } else if (command instanceof PeerCommand.AskOpinion c) {
            ask(
                    host(c.peer()),
                    id -> new RequestObservation.OpinionAsked(id, from.id, c.suspect(), c.life()),
                    reply -> {
                        if (reply instanceof ReplyCommand.ReplyOpinion said) {
                            send(from, new PeerObservation.OpinionGiven(c.peer(), c.work(), said.opinion(), false));
                        }
                    });
        } else if (command instanceof PeerCommand.AskPromise c) {
            ask(
                    host(c.peer()),
                    id -> new RequestObservation.PromiseAsked(id, from.id, c.claim(), c.recordVersion(), c.record()),
                    reply -> {
                        if (reply instanceof ReplyCommand.ReplyPromise said) {
                            send(from, new PeerObservation.PromiseGiven(c.peer(), c.work(), said.answer()));
                        }
                    });
        }
    }

    @Override
    public void close() {
        hosts.forEach(ScaleHost::powerOff);
    }
}
