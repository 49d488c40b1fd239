package io.quorumfence.coordinator.notify.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Severity;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Which messages five coordinators send, and their words. */
class NotifierTest {
    private final NotifierWorld world = new NotifierWorld(1);
    private final NotifierWorld.Node sender = world.nodes.get(0);
    private final NotifierWorld.Node other = world.nodes.get(3);

    private List<String> pages() {
        return world.titles(NotifierWorld.PAGER);
    }

    @Test
    void theFailureOfTheSendersHostIsToldWithItsOutcomeEachChangeAndItsEnd() {
        sender.fail(false);
        world.raise(AlertCode.POWER_DEVICE, sender.host);
        world.pass(20);
        sender.fence(VmState.DOWN);
        world.pass(400);
        sender.vm(VmState.RESTARTING, sender.host);
        world.pass(20);
        sender.vm(VmState.RUNNING, "h1");
        world.pass(20);
        sender.boot();
        world.pass(30);

        assertThat(pages())
                .containsExactly(
                        "h0 failed with 1 VM",
                        "h0 failed, vm-h0 is down",
                        "h0 failed, 1 VM is running again",
                        "h0 is back");
        assertThat(world.inbox(NotifierWorld.PAGER).get(1).content().lines())
                .containsExactly(
                        "h0 failed at T. It is fenced.",
                        "vm-h0 is down: No host has room. Next step: Make room.",
                        "Next step: Look after h0.");
    }

    @Test
    void aForgottenVmIsToldAsStopped() {
        other.fail(false);
        world.pass(20);
        other.fence(VmState.DOWN);
        world.pass(60);
        other.forgetVm();
        world.pass(20);
        assertThat(pages()).endsWith("h3 failed, vm-h3 is down", "h3 failed, 1 VM stays stopped");
    }

    @Test
    void aFailoverThatDoesNotFinishIsReported() {
        other.fail(false);
        world.pass(600);
        assertThat(pages()).containsExactly("h3 failed with 1 VM", "h3 failed, vm-h3 is down");
    }

    @Test
    void aRebootPagesOnlyForAVmThatItLeavesDown() {
        sender.fail(true);
        world.raise(AlertCode.TOO_FEW_COORDINATORS, null);
        world.pass(30);
        sender.vm(VmState.RUNNING, "h1");
        world.pass(600);
        sender.boot();
        world.pass(20);
        assertThat(pages()).isEmpty();
        assertThat(world.titles(NotifierWorld.CHAT)).containsExactly("h0 was shut down", "h0 is back");

        other.fail(true);
        other.vm(VmState.DOWN, other.host);
        world.pass(20);
        other.vm(VmState.RUNNING, "h1");
        world.pass(20);
        assertThat(pages()).containsExactly("vm-h3 is down", "vms-down is over");
    }

    @Test
    void aShutdownPagesIfItsVmsKeepWaitingForFencing() {
        other.fail(true);
        other.state = HostState.SUSPECTED;
        other.vm(VmState.WAITING, other.host);
        world.pass(100);
        assertThat(pages()).isEmpty();
        world.pass(100);
        assertThat(pages()).containsExactly("vm-h3 is down");
    }

    @Test
    void coordinatorsThatToldDifferentThingsApartEndWithTheTruth() {
        other.side = 1;
        world.raise(AlertCode.TWO_WRITERS, null);
        other.missesAlerts = true;
        world.pass(20);
        world.alerts.clear();
        world.pass(60);
        world.nodes.forEach(node -> node.missesAlerts = !node.equals(other));
        world.raise(AlertCode.TWO_WRITERS, other.host);
        world.pass(10);
        other.side = 0;
        world.pass(60);
        assertThat(pages()).hasSize(4).endsWith("two-writers on h3", "two-writers is over on h3");
    }

    @Test
    void aVmWhoseStartsKeepFailingIsReported() {
        for (int i = 0; i < 60; i++) {
            other.vm(i % 2 == 0 ? VmState.DOWN : VmState.RESTARTING, other.host);
            world.pass(5);
        }
        assertThat(pages()).containsExactly("vm-h3 is down");
    }

    @Test
    void anAgentPagesOnlyIfItStaysAway() {
        other.state = HostState.AGENT_AWAY;
        world.raise(AlertCode.AGENT_AWAY, other.host);
        world.pass(120);
        assertThat(pages()).isEmpty();
        world.pass(200);
        assertThat(pages()).containsExactly("agent-away on h3");
    }

    @Test
    void aHoldSilencesAnOutageButNotTwoWriters() {
        world.raise(AlertCode.FAILOVER_SUSPENDED, null);
        world.raise(AlertCode.STORAGE_MAJORITY_LOST, other.host);
        world.nodes.forEach(node -> node.state = HostState.UNREACHABLE);
        world.pass(300);
        world.nodes.forEach(node -> node.state = HostState.UP);
        world.raise(AlertCode.TWO_WRITERS, null);
        world.pass(100);
        assertThat(pages()).containsExactly("two-writers");
    }

    @Test
    void anAlertOfManyHostsIsOneMessageAndIsNotOverWhileOneIsSilent() {
        world.raise(AlertCode.STORAGE_LOST, "h2");
        world.raise(AlertCode.STORAGE_LOST, "h3");
        world.pass(70);
        world.alerts.clear();
        other.state = HostState.UNREACHABLE;
        world.pass(70);
        assertThat(pages()).containsExactly("storage-lost on h2 and h3");
        other.state = HostState.UP;
        world.pass(40);
        assertThat(pages()).hasSize(2).endsWith("storage-lost is over on h2 and h3");
    }

    @Test
    void anotherCoordinatorSendsWhatTheFirstCannot() {
        sender.isFirewalled = true;
        world.receiversDown.add(NotifierWorld.CHAT);
        world.raise(AlertCode.TWO_WRITERS, null);
        world.pass(15);
        assertThat(pages()).containsExactly("two-writers");
        assertThat(world.nodes)
                .allSatisfy(
                        node -> assertThat(Objects.requireNonNull(node.notifier).alerts())
                                .extracting(Alert::text)
                                .containsExactly("Notifications to the receiver chat fail: refused."));
    }

    @Test
    void aCoordinatorThatWasCutOffDoesNotAnnounceTheLossOfTheCell() {
        sender.side = 1;
        sender.isBlind = true;
        sender.isFirewalled = true;
        world.pass(300);
        sender.side = 0;
        sender.isBlind = false;
        world.pass(60);
        assertThat(pages()).isEmpty();

        List.of(0, 1, 2).forEach(index -> world.nodes.get(index).fail(false));
        world.pass(30);
        assertThat(pages()).containsExactly("most hosts do not answer");
    }

    @Test
    void aQueueSurvivesTheRestartOfAllCoordinators() {
        world.receiversDown.add(NotifierWorld.PAGER);
        world.raise(AlertCode.TWO_WRITERS, null);
        world.pass(10);
        world.alerts.clear();
        world.nodes.forEach(NotifierWorld.Node::start);
        world.pass(60);
        world.receiversDown.clear();
        world.pass(60);
        assertThat(pages()).containsExactly("two-writers", "two-writers is over");
    }

    @Test
    void aCoordinatorThatSeesOtherwisePausesOrRestartsRepeatsNothing() {
        world.nodes.get(4).missesAlerts = true;
        world.nodes.get(2).kill();
        world.raise(AlertCode.TWO_WRITERS, null);
        world.receiversDown.add(NotifierWorld.PAGER);
        world.pass(4);
        world.receiversDown.clear();
        other.pause(60);
        world.pass(5);
        world.nodes.get(2).side = 1;
        world.nodes.get(2).start();
        world.pass(8);
        world.nodes.get(2).side = 0;
        world.pass(100);
        assertThat(pages()).containsExactly("two-writers");
    }

    @Test
    void aSenderThatReturnsDoesNotAnnounceAFailureAfterItsOutcome() {
        sender.isFirewalled = true;
        sender.side = 1;
        other.fail(false);
        world.pass(4);
        other.fence(VmState.RUNNING);
        world.pass(2);
        sender.kill();
        world.pass(60);
        sender.side = 0;
        sender.start();
        world.pass(60);
        assertThat(pages()).containsExactly("h3 failed, 1 VM is running again");
    }

    private void startNinetyVmsOneByOne(boolean planned) {
        for (int i = 0; i < 90; i++) {
            world.guests.add("guest" + i);
            other.vm("guest" + i, VmState.DOWN, other.host);
        }
        other.fail(planned);
        world.pass(8);
        other.fence(VmState.RUNNING);
        world.pass(20);
        for (String guest : world.guests) {
            other.vm(guest, VmState.RUNNING, "h1");
            world.pass(3);
        }
        world.pass(20);
    }

    @Test
    void aCloudThatRestartsVmsOneByOneCausesFewUpdatesAndTellsTheDowntime() {
        startNinetyVmsOneByOne(false);
        assertThat(pages()).hasSize(4);
        assertThat(world.inbox(NotifierWorld.PAGER).get(3).content().lines().get(1))
                .containsPattern("running again after [45] min");
    }

    @Test
    void vmsThatReturnOneByOneAfterAShutdownCauseFewUpdates() {
        startNinetyVmsOneByOne(true);
        assertThat(pages()).hasSize(3).endsWith("vms-down is over");
    }

    @Test
    void aHostThatIsBackWithoutItsVmsSaysSoInTheTitle() {
        other.fail(false);
        world.pass(10);
        other.boot();
        other.forgetVm();
        world.pass(10);
        assertThat(pages()).endsWith("h3 is back, 1 VM stays stopped");
    }

    @Test
    void restartsAfterABlackoutAreToldOnce() {
        world.nodes.forEach(node -> node.vm(VmState.RESTARTING, node.host));
        world.nodes.forEach(NotifierWorld.Node::start);
        for (NotifierWorld.Node node : world.nodes) {
            world.pass(3);
            node.vm(VmState.RUNNING, node.host);
        }
        world.pass(90);
        sender.kill();
        world.pass(450);
        assertThat(pages()).containsExactly("5 VMs were restarted", "no further VM was restarted");
    }

    @Test
    void aRestartThatOtherMessagesExplainIsNotToldAgain() {
        sender.vm(VmState.DOWN, sender.host);
        other.fail(true);
        world.pass(20);
        sender.vm(VmState.RESTARTING, sender.host);
        other.boot();
        world.pass(10);
        world.nodes.forEach(node -> node.vm(VmState.RUNNING, node.host));
        world.pass(100);
        assertThat(pages()).containsExactly("vm-h0 is down", "vms-down is over");
    }

    @Test
    void aNewReceiverAloneIsToldWhatIsOpen() {
        world.pagerLeast = Severity.CRITICAL;
        world.nodes.forEach(NotifierWorld.Node::start);
        world.raise(AlertCode.STORAGE_LOST, null);
        world.pass(80);
        world.pagerLeast = Severity.WARNING;
        world.nodes.forEach(NotifierWorld.Node::start);
        world.pass(80);
        world.alerts.clear();
        world.pass(40);
        assertThat(pages())
                .containsExactly("storage-lost", "storage-lost is over")
                .isEqualTo(world.titles(NotifierWorld.CHAT));
    }

    @Test
    void hostsThatShutDownTogetherPageOnlyIfTheyHadAVm() {
        for (NotifierWorld.Node node : world.nodes) {
            node.forgetVm();
            node.state = HostState.UNREACHABLE;
            world.shuttingDown.add(node.host);
        }
        world.pass(200);
        assertThat(pages()).isEmpty();
        other.vm(VmState.UNKNOWN, other.host);
        world.pass(200);
        assertThat(pages()).containsExactly("most hosts do not answer");
    }

    @Test
    void aNameCannotBeginALine() {
        world.alerts.add(new Alert("two-writers", "db\r\nBcc: x\u2028\u202ey", "", null, List.of(), List.of()));
        world.pass(5);
        assertThat(world.inbox(NotifierWorld.PAGER).get(0).content().lines()).containsExactly("db Bcc: x y");
    }
}
