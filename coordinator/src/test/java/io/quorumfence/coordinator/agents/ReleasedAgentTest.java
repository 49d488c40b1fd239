package io.quorumfence.coordinator.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.core.Basis;
import io.quorumfence.coordinator.core.HostAnswer;
import io.quorumfence.coordinator.core.PermitAnswer;
import io.quorumfence.coordinator.core.StartQuestion;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.coordinator.fake.FakeCell;
import io.quorumfence.coordinator.fake.TestAuthority;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Rung;
import io.quorumfence.model.VmId;
import io.quorumfence.testkit.Released;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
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
                    new HttpAgentCalls(vertx, authority.files("coordinator"), limits, System::nanoTime),
                    cell.address("h1"));
        }

        Released.assertSameLines("requests.txt", requests);
        assertThat(answers)
                .containsExactly(
                        new HostAnswer.Said(H1, 4, BOOT, HostAnswer.Word.ABSENT, "not here"),
                        granted("r1", "time"),
                        List.of(granted("r2", "reborn"), granted("r3", "time")),
                        new PermitAnswer.Rejected("no-majority", "host h1: VM " + VM, true),
                        new PermitAnswer.Rejected("permit-redeemed", "host h1: permit 7", false),
                        new PermitAnswer.Rejected("permit-redeemed", "host h1: permit 7", true),
                        new ReactionAnswer(H1, true, "in force: disarmed"),
                        Optional.empty(),
                        new ReleaseAnswer(200, "", ""),
                        new ConfirmAnswer(H1, "", ""),
                        new ClassAnswer(200, "", "", "leaving", List.of("h2")),
                        new MemberAnswer(200, "", "", "expected", 3),
                        new MemberAnswer(200, "", "", "removed", 3),
                        HoldAnswer.ACCEPTED,
                        new ConfirmAnswer(H1, "", ""),
                        new TrustAnswer(H1, true, "", ""));
    }

    private void callAll(HttpAgentCalls calls, AgentAddress agent) {
        StartQuestion question = new StartQuestion(VM, H2, H1, List.of(), null);
        Basis proven = new Basis.Proven(new FenceToken(5));
        Basis reborn = new Basis.HostWord(H2, 4, BOOT, Rung.REBORN);
        call(() -> calls.absence(agent, "r1", VM));
        call(() -> calls.permit(agent, "r1", question, proven, 60_000));
        call(() -> Future.all(
                        calls.permit(agent, "r2", question, reborn, 1), calls.permit(agent, "r3", question, proven, 2))
                .map(all -> all.list()));
        call(() -> calls.redeem(agent, 7, VM));
        call(() -> calls.end(agent, 7, "", false));
        call(() -> calls.end(agent, 7, "start failed", true));
        call(() -> calls.reaction(agent, false, "ops"));
        call(() -> calls.siblings(agent, H2, List.of(H1)));
        call(() -> calls.release(agent, "ops", "\"Gerät\" replaced"));
        call(() -> calls.confirmDead(agent, new OperatorSays(H2, 4, BOOT, "ops", "no power", false)));
        call(() -> calls.vmClass(agent, VM, "protected", "ops", "in use"));
        call(() -> calls.member(agent, new MemberWish(H2, true, false, "ops", "new")));
        call(() -> calls.member(agent, new MemberWish(H2, false, true, "ops", "sold")));
        call(() -> calls.hold(agent, 90_000, "ops"));
        call(() -> calls.fence(agent, H2, "ops", "no agent"));
        call(() -> calls.trustDevices(agent, H2, "ops", "new BMC"));
    }

    private <T> void call(Supplier<Future<T>> call) {
        Promise<T> done = Promise.promise();
        vertx.runOnContext(now -> call.get().onComplete(done));
        answers.add(Waits.on(done.future()));
    }

    private static PermitAnswer granted(String requestId, String rung) {
        return new PermitAnswer.Decided(new PermitView(7, requestId, VM, H2, H1, 4, PermitStage.GRANTED, rung));
    }
}
