package io.quorumfence.coordinator.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.Basis;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.fake.FakeCell;
import io.quorumfence.coordinator.fake.TestAuthority;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.testkit.Released;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The coordinator sends byte for byte what 0.6.0 did, and understands the responses of that release's agent. */
class ReleasedAgentTest {
    private static final VmId VM = new VmId(new UUID(1, 2));
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final UUID BOOT = new UUID(8, 9);

    private final Vertx vertx = Vertx.vertx();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Object> answers = new ArrayList<>();

    @AfterEach
    void close() {
        Waits.on(vertx.close());
    }

    @Test
    void everyCallKeepsItsWireForm(@TempDir Path directory) throws IOException {
        List<String> responses = Released.lines("responses.txt");
        TestAuthority authority = new TestAuthority(directory);
        try (FakeCell cell = FakeCell.start(vertx, authority, "h1")) {
            cell.agent("h1").override = request -> request.body().onSuccess(body -> {
                String[] response = responses.get(requests.size()).split(" ", 2);
                requests.add(request.path() + " " + body);
                request.response().setStatusCode(Integer.parseInt(response[0])).end(response[1]);
            });
            AgentLimits limits = new AgentLimits(30_000, 30_000, 30_000, 4);
            callAll(
                    new AgentCalls(vertx, authority.files("coordinator"), limits, System::nanoTime),
                    cell.address("h1"));
        }

        Released.assertSameLines("requests.txt", requests);
        assertThat(answers)
                .containsExactly(
                        new HostAnswer.Said(H1, 4, BOOT, HostAnswer.Word.ABSENT, "not here"),
                        granted("r1", "time", 5L, 60_000),
                        List.of(granted("r2", "reborn", null, 1), granted("r3", "time", 5L, 2)),
                        new PermitAnswer.Rejected("no-majority", "host h1: VM " + VM, true),
                        new PermitAnswer.Rejected("permit-redeemed", "host h1: permit 7", false),
                        new PermitAnswer.Rejected("permit-redeemed", "host h1: permit 7", true),
                        new AgentResponses.Reaction(false, "disarmed", false, true),
                        new AgentResponses.Siblings(H2),
                        new AgentResponses.Released(H1, true),
                        new AgentResponses.Confirmed(H2, 4),
                        new AgentResponses.VmClass(VM, "leaving", List.of(H2)),
                        new AgentResponses.Member(H2, "expected", 3),
                        new AgentResponses.Member(H2, "removed", 3),
                        new AgentResponses.Hold(true),
                        new AgentResponses.Confirmed(H2, 4),
                        new AgentResponses.DeviceTrust(H2, true));
    }

    private void callAll(AgentCalls calls, AgentAddress agent) {
        StartQuestion question = new StartQuestion(VM, H2, H1, List.of(), null);
        Basis proven = new Basis.Proven(new FenceToken(5));
        Basis reborn = new Basis.HostWord(H2, 4, BOOT, FencingMethod.REBORN);
        call(() -> calls.absence(agent, "r1", VM));
        call(() -> calls.permit(agent, "r1", question, proven, 60_000));
        call(() -> Future.all(
                        calls.permit(agent, "r2", question, reborn, 1), calls.permit(agent, "r3", question, proven, 2))
                .map(all -> all.list()));
        call(() -> calls.redeem(agent, 7, VM));
        call(() -> calls.end(agent, 7, "", false));
        call(() -> calls.end(agent, 7, "start failed", true));
        call(() -> calls.order(agent, AgentRequests.REACTION, new AgentRequests.Reaction(false, "ops"))
                .map(AgentReply::body));
        call(() -> calls.order(agent, AgentRequests.SIBLINGS.about(H2), new AgentRequests.Siblings(H2, List.of(H1)))
                .map(AgentReply::body));
        call(() -> calls.order(agent, AgentRequests.RELEASE, new AgentRequests.Release("ops", "\"Gerät\" replaced"))
                .map(AgentReply::body));
        call(() -> calls.order(
                        agent,
                        AgentRequests.CONFIRM_DEAD.about(H2),
                        new AgentRequests.ConfirmDead(H2, 4, BOOT, "ops", "no power", false))
                .map(AgentReply::body));
        call(() -> calls.order(
                        agent,
                        AgentRequests.VM_CLASS.about(VM),
                        new AgentRequests.VmClass("protected", "ops", "in use"))
                .map(AgentReply::body));
        call(() -> calls.order(
                        agent, AgentRequests.MEMBER.about(H2), new AgentRequests.Member("add", "ops", "new", null))
                .map(AgentReply::body));
        call(() -> calls.order(
                        agent, AgentRequests.MEMBER.about(H2), new AgentRequests.Member("remove", "ops", "sold", true))
                .map(AgentReply::body));
        call(() -> calls.order(agent, AgentRequests.HOLD, new AgentRequests.Hold(90_000, "ops"))
                .map(AgentReply::body));
        call(() -> calls.order(agent, AgentRequests.FENCE.about(H2), new AgentRequests.Fence(H2, "ops", "no agent"))
                .map(AgentReply::body));
        call(() -> calls.order(
                        agent, AgentRequests.DEVICE_TRUST.about(H2), new AgentRequests.DeviceTrust("ops", "new BMC"))
                .map(AgentReply::body));
    }

    private <T> void call(Supplier<Future<T>> call) {
        Promise<T> done = Promise.promise();
        vertx.runOnContext(now -> call.get().onComplete(done));
        answers.add(Waits.on(done.future()));
    }

    private static PermitAnswer granted(String requestId, String method, @Nullable Long claim, long ttlMs) {
        return new PermitAnswer.Decided(
                new PermitView(7, requestId, VM, H2, H1, 4, PermitStage.GRANTED, method, claim, ttlMs));
    }
}
