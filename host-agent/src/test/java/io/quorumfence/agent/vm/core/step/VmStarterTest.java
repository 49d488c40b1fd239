package io.quorumfence.agent.vm.core.step;

import static io.quorumfence.agent.vm.core.CoreHost.H1;
import static io.quorumfence.agent.vm.core.CoreHost.MINUTE_NS;
import static io.quorumfence.agent.vm.core.CoreHost.PERMIT;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.CoreHost;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand.ReplyRefused;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.record.PermitBasis;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One start by recovery, from the order to the end of its permit. */
class VmStarterTest {
    private static final HostCommand.EndPermit IDLE = new HostCommand.EndPermit(PERMIT, true);
    private static final HostCommand.EndPermit GIVEN_BACK = new HostCommand.EndPermit(PERMIT, false);

    private static final PermitBasis.ProvenClaim PROOF = new PermitBasis.ProvenClaim(new FenceToken(1));

    private final CoreHost host = CoreHost.runningTheVm();
    private final Operations operations = host.operations;

    private List<HostCommand.EndPermit> endedPermitsAfter(long waitNs) {
        host.scanAfter(waitNs);
        return operations.issued(HostCommand.EndPermit.class);
    }

    private void assertFailed(String why) {
        assertThat(operations.log())
                .last()
                .asString()
                .startsWith("Recovery could not start")
                .endsWith(": " + why);
        assertThat(operations.issued(HostCommand.Launch.class)).isEmpty();
        assertThat(operations.issued(HostCommand.Disconnect.class)).hasSize(1);
        assertThat(operations.issued(HostCommand.EndPermit.class)).containsExactly(GIVEN_BACK);
    }

    private RecoveryCalls.Start crashAndOrder() {
        host.crash();
        RecoveryCalls.Start order = host.order();
        assertThat(operations.start(order)).isTrue();
        assertThat(operations.check(Map.of())).isTrue();
        return order;
    }

    @Test
    void startsTheCurrentDefinitionOnce() {
        host.definition = new Definition("<domain><disk/></domain>", "", false, Definition.Extras.NONE);
        host.scan();
        RecoveryCalls.Start order = crashAndOrder();
        host.redeemed();
        assertThat(operations.issued(HostCommand.Launch.class).get(0).launch().definition())
                .isEqualTo(host.definition);
        assertThat(operations.start(order)).isTrue();
        host.started();
        assertThat(operations.start(order)).isFalse();
        assertThat(operations.issued(HostCommand.Connect.class)).isEmpty();
        assertThat(operations.log()).last().asString().startsWith("Recovery started VM v1");
        assertThat(host.core.starting()).isEmpty();
    }

    private void queueBehindOthers() {
        host.crash();
        IntStream.range(0, VmStarter.JOBS_MAX).forEach(i -> host.core.jobs.starting.add(new VmId(new UUID(5, i))));
        operations.step(() -> operations.turns.take(new RecoveryCalls.StartList(List.of(host.order()), List.of(), 1)));
    }

    @Test
    void aStartThatWaitsIsReportedButGetsNoFavourFromTheHook() {
        queueBehindOthers();
        assertThat(host.core.starting()).contains(VM);
        assertThat(host.core.jobs.starting).doesNotContain(VM);
        assertThat(operations.ask(() -> operations.turns.order(host.order())).accepted())
                .isTrue();
        assertThat(operations.issued(HostCommand.Connect.class)).isEmpty();

        operations.step(host.core.jobs.starting::clear);
        assertThat(operations.issued(HostCommand.Connect.class)).hasSize(1);
    }

    @Test
    void aRecalledStartGivesItsPermitBackAndALateListDoesNotBeginIt() {
        queueBehindOthers();
        operations.step(() -> operations.turns.take(new RecoveryCalls.StartList(List.of(), List.of(PERMIT), 1)));
        assertThat(operations.issued(HostCommand.EndPermit.class)).containsExactly(IDLE);

        host.core.jobs.starting.clear();
        operations.step(() -> operations.turns.take(new RecoveryCalls.StartList(List.of(host.order()), List.of(), 1)));
        assertThat(host.core.starting()).isEmpty();
    }

    @Test
    void looksAtTheImagesOfASuspectOnceForAWhile() {
        operations.step(new SuspectsImages(operations.agenda, host.core.catalog.entries())::watch);
        assertThat(operations.issued(HostCommand.LookAhead.class)).isEmpty();
        host.suspects = Set.of(CoreHost.H1);
        operations.tick();
        operations.end(HostCommand.LookAhead.class, HostCommand.Done.DONE);
        assertThat(operations.issued(HostCommand.LookAhead.class)).isEmpty();
        host.scanAfter(TimeUnit.SECONDS.toNanos(21));
        assertThat(operations.issued(HostCommand.LookAhead.class)).hasSize(1);
    }

    @Test
    void aDisabledHostRefusesARestartThatNoOperatorHasAskedFor() {
        host.crash();
        host.isDisabled = true;

        assertThat(operations.start(host.order())).isFalse();
    }

    @Test
    void refusesAnOrderThatNamesAnEditWhichThisHostLacks() {
        host.crash();
        var order = new RecoveryCalls.Start(
                CoreHost.VM, host.entry().run(), PERMIT, host.entry().edit() + 1, null);

        assertThat(operations.start(order)).isFalse();
        assertThat(operations.start(host.order())).isTrue();
    }

    /** The proof of each check that has begun. The record's permit names none, so a late check has none. */
    private List<Optional<FenceToken>> checks(PermitBasis basis, Runnable meanwhile) {
        host.crash();
        String request = RecoveryCalls.REQUEST_PREFIX + "1" + RecoveryCalls.DIRECT_SUFFIX;
        GrantAsked asked = new GrantAsked(new ReplyId(1), request, CoreHost.VM, CoreHost.H1, CoreHost.H1, basis, 1_000);
        operations.step(() -> operations.starter.permitAsked(asked));
        meanwhile.run();
        operations.start(host.order());
        operations.end(HostCommand.Connect.class, 1L);
        return operations.issued(HostCommand.CheckStart.class).stream()
                .map(HostCommand.CheckStart::proof)
                .toList();
    }

    @Test
    void usesTheCheckThatBeganWithTheRequestForThePermit() {
        assertThat(checks(PROOF, () -> {})).containsExactly(Optional.of(PROOF.token()));
        operations.end(HostCommand.CheckStart.class, new HostCommand.Checked(Map.of(), Optional.empty()));
        operations.fail(HostCommand.Redeem.class, Call.Failure.of("no answer"));

        operations.start(new RecoveryCalls.Start(VM, host.entry().run(), PERMIT + 1, 0, null));
        operations.end(HostCommand.Connect.class, 2L);
        assertThat(operations.issued(HostCommand.CheckStart.class))
                .as("a second start")
                .hasSize(1);
    }

    @Test
    void checksNothingEarlyWithoutAProof() {
        PermitBasis word =
                new PermitBasis.HostSays(CoreHost.H1, new Incarnation(1, CoreHost.BOOT), FencingMethod.HOST_SAYS);
        assertThat(checks(word, () -> {})).containsExactly(Optional.empty());
    }

    @Test
    void checksAgainIfTheEarlyCheckIsOld() {
        assertThat(checks(PROOF, () -> host.scanAfter(CoreHost.MINUTE_NS)))
                .containsExactly(Optional.of(PROOF.token()), Optional.empty());
    }

    @Test
    void checksAgainIfTheVmHasChangedSince() {
        assertThat(checks(
                        PROOF,
                        () -> host.core.catalog.count(
                                host.entry(), entry -> entry.failed(CoreHost.H2, VmFailure.Kind.START, "no"))))
                .containsExactly(Optional.of(PROOF.token()), Optional.empty());
    }

    @Test
    void startsNothingWithoutARedeemedPermit() {
        crashAndOrder();
        ReplyRefused refusal = new ReplyRefused(new ReplyId(1), "proof-void", "it is back", false);
        operations.end(HostCommand.Redeem.class, Optional.of(refusal));
        assertFailed("proof-void: it is back");
    }

    @Test
    void startsNothingThatItsOwnerStoppedMeanwhile() {
        crashAndOrder();
        host.core.catalog.merge(Bundle.of(List.of(new Bundle.Vm(host.entry().ended(VmEntry.State.STOPPED), null))));
        host.redeemed();
        assertFailed("it has changed since the order to start it");
    }

    @ParameterizedTest
    @CsvSource({
        "Failed to get \"write\" lock, IMAGE_LOCK",
        "Failed to get shared \"write\" lock, IMAGE_LOCK",
        "resource busy: Failed to acquire lock: error -243, IMAGE_LOCK",
        "quorumfence: VM v1 does not start here, REFUSED",
        "no such CPU, START"
    })
    void reportsAFailedStartAndEndsItsPermit(String error, VmFailure.Kind kind) {
        crashAndOrder();
        host.redeemed();
        operations.fail(HostCommand.Launch.class, Call.Failure.of(error));
        assertFailed(error);
        assertThat(host.entry().failures()).containsExactly(new VmFailure(H1, kind, 1, error));
        assertThat(endedPermitsAfter(1)).containsExactly(GIVEN_BACK, IDLE);
    }

    @Test
    void keepsThePermitOfAStartUnderWay() {
        crashAndOrder();
        host.redeemed();
        assertThat(endedPermitsAfter(MINUTE_NS)).isEmpty();
        assertThat(host.core.startRefusal(VM, false, host.cell())).isEmpty();
    }

    @Test
    void endsAnEarlierProcesssPermitOnlyAfterLibvirtHasCaughtUp() {
        host.crash();
        host.redeem();
        assertThat(operations.start(host.order())).isFalse();
        assertThat(endedPermitsAfter(1)).isEmpty();
        assertThat(endedPermitsAfter(TimeUnit.SECONDS.toNanos(5))).isEmpty();
        assertThat(endedPermitsAfter(TimeUnit.SECONDS.toNanos(5))).containsExactly(IDLE);
    }
}
