package io.quorumfence.coordinator.cloudstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.quorumfence.coordinator.cloudstack.core.CloudEvent;
import io.quorumfence.coordinator.cloudstack.core.CloudHost;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Guests;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Mark;
import io.quorumfence.coordinator.cloudstack.core.CloudVm;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** The client reads the replies of a real management server. */
class CloudStackCallsTest {
    private final RealReplies server = new RealReplies();
    private final CloudStackCalls calls = new CloudStackCalls(new ManagementApi(server));

    @Test
    void readsHostsThatAreUp() {
        server.hosts = "listHosts-up";
        assertThat(calls.hosts(any -> false).result())
                .extracting(host -> host.name() + " " + host.address() + " " + host.state())
                .containsExactly("h2 192.0.2.12 Up", "h3 192.0.2.13 Up", "h1 192.0.2.11 Up");
    }

    @Test
    void readsADegradedHostWithItsMarkAndDeclaration() {
        CloudHost host = calls.hosts(CloudHost::isDegraded).result().get(2);
        assertThat(host.hasJob()).isFalse();
        assertThat(host.marks()).extracting(Mark::incarnation).containsExactly(1L);
        assertThat(host.declarations()).extracting(CloudEvent::user).containsExactly("quorumfence");
        assertThat(host.guests()).isEqualTo(Guests.NONE);
    }

    @Test
    void aHostsStateIsNotOlderThanTheListOfItsVms() {
        server.hosts = "listHosts-up";
        Predicate<CloudHost> declaredMeanwhile = host -> {
            server.hosts = "listHosts-degraded";
            return true;
        };
        assertThat(calls.hosts(declaredMeanwhile).result().get(2).isDegraded()).isTrue();
    }

    @Test
    void readsAStoppedVmAndItsStarts() {
        CloudVm vm = calls.vm(RealReplies.VM, any -> true).result().orElseThrow();
        assertThat(vm)
                .extracting(CloudVm::isStoppedHa, CloudVm::name, CloudVm::host, CloudVm::hasJob)
                .containsExactly(true, "i-1-1-VM", "", false);
        assertThat(vm.events()).hasSize(7);
    }

    @Test
    void anUnknownVmIsNoError() {
        assertThat(calls.vm(new VmId(new UUID(1, 1)), any -> true).result()).isEmpty();
    }

    @Test
    void aJobHasEndedAlthoughItsResultShowsItAsPending() {
        assertThat(calls.send(new Call(Api.DECLARE, new HostId("h1"), null, "id", 1, ""))
                        .succeeded())
                .isTrue();
    }
}
