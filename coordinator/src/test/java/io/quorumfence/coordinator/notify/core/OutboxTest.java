package io.quorumfence.coordinator.notify.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.notify.core.Notifier.Result;
import io.quorumfence.coordinator.notify.core.Notifier.Retry;
import io.quorumfence.coordinator.notify.core.Notifier.Send;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** When one coordinator tries a receiver again, and with which message. */
class OutboxTest {
    private static final String OPS = "ops";
    private static final Result ACCEPTED = new Result(true, "");
    private static final Result REFUSED = new Result(false, "HTTP 400", new Retry(true, 0, List.of()));

    private final NoticeLog log = new NoticeLog("c");
    private final Outbox outbox = new Outbox(OPS);
    private final List<String> attempts = new ArrayList<>();
    private long nowS;

    private void write(String topic, int number) {
        String id = topic + number;
        log.merge(
                List.of(new Notice(
                        id,
                        number,
                        List.of(),
                        ++nowS * 1_000,
                        new Topic(topic, "", "critical"),
                        new Content(Phase.BEGUN, 0, List.of(), List.of(), id, List.of()),
                        List.of(OPS),
                        List.of(),
                        List.of())),
                nowS * 1_000);
    }

    private void pass(int seconds, Function<Send, Result> receiver) {
        for (long endS = nowS + seconds; nowS < endS; nowS++) {
            long nowNs = TimeUnit.SECONDS.toNanos(nowS);
            outbox.next(log, nowNs)
                    .or(() -> outbox.deferred(nowNs))
                    .filter(send -> outbox.isFree(nowNs))
                    .ifPresent(send -> {
                        Result result = receiver.apply(send);
                        attempts.add(id(send) + String.join("", send.only()));
                        outbox.end(send, result, log, nowS * 1_000, nowNs);
                        if (result.accepted() && send.only().isEmpty()) {
                            log.merge(List.of(send.notices().get(0).acceptedBy(OPS)), nowS * 1_000);
                        }
                    });
        }
    }

    private static String id(Send send) {
        return send.notices().get(0).id();
    }

    @Test
    void aRefusedMessageBlocksNoLaterOneAndKeepsNoAlertStanding() {
        write("a", 1);
        write("b", 1);
        pass(600, send -> id(send).equals("a1") ? REFUSED : ACCEPTED);
        assertThat(attempts).containsExactly("a1", "b1", "a1");
        assertThat(outbox.state().trouble()).isEmpty();

        pass(3_600, send -> ACCEPTED);
        assertThat(attempts).containsExactly("a1", "b1", "a1", "a1");
    }

    @Test
    void theOutcomePassesARefusedMessageOfItsTopic() {
        write("a", 1);
        write("a", 2);
        pass(7_200, send -> id(send).equals("a1") ? REFUSED : ACCEPTED);
        assertThat(attempts).containsExactly("a1", "a2");
    }

    @Test
    void aReceiverThatRefusesEverythingRaisesTheAlertAndLosesNothing() {
        write("a", 1);
        write("b", 1);
        pass(600, send -> REFUSED);
        assertThat(outbox.state().trouble()).isEqualTo("HTTP 400");

        attempts.clear();
        pass(35, send -> ACCEPTED);
        assertThat(attempts).containsExactlyInAnyOrder("a1", "b1");
    }

    @Test
    void retryAfterIsObeyedAndKeepsTheTurn() {
        write("a", 1);
        pass(90, send -> new Result(false, "HTTP 429", new Retry(false, 90_000, List.of())));
        assertThat(attempts).hasSize(1);
        assertThat(outbox.state().turn()).isZero();

        pass(1, send -> ACCEPTED);
        assertThat(attempts).hasSize(2);
    }

    @Test
    void aDeferredAddressIsRetriedAloneAndDelaysNothing() {
        Result deferred = new Result(true, "deferred", new Retry(false, 0, List.of("@grey")));
        write("a", 1);
        write("b", 1);
        pass(100, send -> id(send).equals("a1") ? deferred : ACCEPTED);
        pass(3_600, send -> ACCEPTED);
        assertThat(attempts).containsExactly("a1", "b1", "a1@grey", "a1@grey");
    }

    @Test
    void aReceiverIsProbedDailyAndAFailedProbeRaisesTheAlertUntilOneSucceeds() {
        NotifierWorld world = new NotifierWorld(1);
        Notifier notifier = Objects.requireNonNull(world.nodes.get(0).notifier);
        assertThat(notifier.probes()).containsExactly(NotifierWorld.PAGER, NotifierWorld.CHAT);
        notifier.probed(NotifierWorld.CHAT, ACCEPTED);
        notifier.probed(NotifierWorld.PAGER, new Result(false, "535 no login"));

        world.pass(25);
        assertThat(Objects.requireNonNull(world.nodes.get(1).notifier).alerts())
                .singleElement()
                .extracting(alert -> alert.text())
                .isEqualTo("Notifications to the receiver pager would fail on h0, whose probe failed: 535 no login.");
        assertThat(notifier.probes()).containsExactly(NotifierWorld.PAGER);
        notifier.probed(NotifierWorld.PAGER, ACCEPTED);
        assertThat(notifier.alerts()).isEmpty();

        ReceiverProbe probe = new ReceiverProbe();
        probe.end("", 0);
        assertThat(probe.begin(TimeUnit.HOURS.toNanos(23))).isFalse();
        assertThat(probe.begin(TimeUnit.HOURS.toNanos(24))).isTrue();
    }
}
