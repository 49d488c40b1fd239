package io.quorumfence.agent.recovery.core;

import static io.quorumfence.agent.recovery.core.CoreHost.H1;
import static io.quorumfence.agent.recovery.core.CoreHost.MINUTE_NS;
import static io.quorumfence.agent.recovery.core.CoreHost.PERMIT;
import static io.quorumfence.agent.recovery.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.Rung;
import io.quorumfence.model.command.ReplyCommand.ReplyRefused;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.record.PermitBasis;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One start by recovery, from the order to the end of its permit. */
class VmStarterTest {
    private static final HostAction END_PERMIT = new HostAction.EndPermit(PERMIT);

    private static final PermitBasis.ProvenClaim PROOF = new PermitBasis.ProvenClaim(new FenceToken(1));

    private final CoreHost host = CoreHost.runningTheVm();
    private final VmStarter starter = host.starter;

    private RecoveryCalls.Start crashAndOrder() {
        host.crash();
        RecoveryCalls.Start order = host.order();
        assertThat(starter.order(order, host.cell()).accepted()).isTrue();
        assertThat(host.check(order)).isEqualTo(new StartStep.Redeem(0));
        return order;
    }

    @Test
    void startsTheCurrentDefinitionOnce() {
        host.definition = new Definition("<domain><disk/></domain>", "", false, Definition.Extras.NONE);
        host.scan();
        RecoveryCalls.Start order = crashAndOrder();
        assertThat(host.redeemed(order))
                .isInstanceOfSatisfying(
                        StartStep.Start.class,
                        step -> assertThat(step.launch().definition()).isEqualTo(host.definition));

        assertThat(starter.isUnderWay(order)).isTrue();
        assertThat(starter.order(order, host.cell()).accepted()).isTrue();
        assertThat(host.started(order)).isEqualTo(new StartStep.Done(""));
        assertThat(starter.order(order, host.cell()).accepted()).isFalse();
        assertThat(starter.isUnderWay(order)).isFalse();
    }

    @Test
    void refusesAnOrderThatNamesAnEditWhichThisHostLacks() {
        host.crash();
        var order = new RecoveryCalls.Start(
                CoreHost.VM, host.entry().run(), PERMIT, host.entry().edit() + 1, null);

        assertThat(starter.order(order, host.cell()).accepted()).isFalse();
        assertThat(starter.order(host.order(), host.cell()).accepted()).isTrue();
    }

    private Optional<String> earlyCheck(PermitBasis basis, Runnable meanwhile) {
        host.crash();
        EarlyChecks<String> early = new EarlyChecks<>(CoreHost.H1);
        String request = RecoveryCalls.REQUEST_PREFIX + "1" + RecoveryCalls.DIRECT_SUFFIX;
        GrantAsked asked = new GrantAsked(new ReplyId(1), request, CoreHost.VM, CoreHost.H1, CoreHost.H1, basis, 1_000);
        early.asked(
                asked, starter, check -> "begun after claim " + check.proof().orElseThrow(), host.nowNs);
        meanwhile.run();
        RecoveryCalls.Start order = host.order();
        starter.order(order, host.cell());
        Optional<String> taken = early.take(order, starter, host.nowNs);
        assertThat(early.take(order, starter, host.nowNs)).as("a second time").isEmpty();
        return taken;
    }

    @Test
    void usesTheCheckThatBeganWithTheRequestForThePermit() {
        assertThat(earlyCheck(PROOF, () -> {})).contains("begun after claim " + PROOF.token());
    }

    @Test
    void checksNothingEarlyWithoutAProof() {
        PermitBasis word = new PermitBasis.HostSays(CoreHost.H1, new Incarnation(1, CoreHost.BOOT), Rung.HOST_SAYS);
        assertThat(earlyCheck(word, () -> {})).isEmpty();
    }

    @Test
    void checksAgainIfTheEarlyCheckIsOld() {
        assertThat(earlyCheck(PROOF, () -> host.scanAfter(CoreHost.MINUTE_NS))).isEmpty();
    }

    @Test
    void checksAgainIfTheVmHasChangedSince() {
        assertThat(earlyCheck(
                        PROOF,
                        () -> host.core
                                .catalog()
                                .count(host.entry(), entry -> entry.failed(CoreHost.H2, VmFailure.Kind.START, "no"))))
                .isEmpty();
    }

    @Test
    void startsNothingWithoutARedeemedPermit() {
        RecoveryCalls.Start order = crashAndOrder();
        ReplyRefused refusal = new ReplyRefused(new ReplyId(1), "proof-void", "it is back", false);
        assertThat(starter.redeemed(order, Optional.of(refusal), host.cell(), host.nowNs))
                .isEqualTo(new StartStep.Done("proof-void: it is back"));
    }

    @Test
    void startsNothingThatItsOwnerStoppedMeanwhile() {
        RecoveryCalls.Start order = crashAndOrder();
        host.core.catalog().merge(Bundle.of(List.of(new Bundle.Vm(host.entry().ended(VmEntry.State.STOPPED), null))));
        assertThat(host.redeemed(order)).isEqualTo(new StartStep.Done("it has changed since the order to start it"));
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
        RecoveryCalls.Start order = crashAndOrder();
        host.redeemed(order);
        assertThat(starter.failed(order, error, host.nowNs)).isEqualTo(new StartStep.Done(error));
        assertThat(host.entry().failures()).containsExactly(new VmFailure(H1, kind, 1, error));
        assertThat(host.scan()).containsExactly(END_PERMIT);
    }

    @Test
    void keepsThePermitOfAStartUnderWay() {
        host.redeemed(crashAndOrder());
        assertThat(host.scanAfter(MINUTE_NS)).isEmpty();
        assertThat(host.core.startRefusal(VM, false, host.cell())).isEmpty();
    }

    @Test
    void endsAnEarlierProcesssPermitOnlyAfterLibvirtHasCaughtUp() {
        host.crash();
        host.redeem();
        assertThat(starter.order(host.order(), host.cell()).accepted()).isFalse();
        assertThat(host.scan()).isEmpty();
        assertThat(host.scanAfter(TimeUnit.SECONDS.toNanos(5))).isEmpty();
        assertThat(host.scanAfter(TimeUnit.SECONDS.toNanos(5))).containsExactly(END_PERMIT);
    }
}
