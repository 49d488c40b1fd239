package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.recovery.GuestStates.Reply;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.libvirt.Error.ErrorNumber;

class LibvirtGuestsTest {
    private static final long LONG_NS = TimeUnit.SECONDS.toNanos(5);

    @Test
    void onlyAConnectedGuestAgentThatLetsTheTimePassIsSilent() {
        assertThat(LibvirtGuests.replyOf(ErrorNumber.VIR_ERR_AGENT_UNRESPONSIVE, LONG_NS))
                .contains(Reply.SILENT);
        assertThat(LibvirtGuests.replyOf(ErrorNumber.VIR_ERR_AGENT_UNRESPONSIVE, 1))
                .contains(Reply.ABSENT);
        assertThat(LibvirtGuests.replyOf(ErrorNumber.VIR_ERR_OPERATION_TIMEOUT, 6 * LONG_NS))
                .contains(Reply.BUSY);
        assertThat(LibvirtGuests.replyOf(ErrorNumber.VIR_ERR_INTERNAL_ERROR, LONG_NS))
                .isEmpty();
    }

    @Test
    void aGuestThatAResetWouldShutOffIsNotReset() throws IOException {
        assertThat(LibvirtGuests.survivesReset(Xml.parse("<domain><on_reboot>restart</on_reboot></domain>")))
                .isTrue();
        assertThat(LibvirtGuests.survivesReset(Xml.parse("<domain><on_reboot>destroy</on_reboot></domain>")))
                .isFalse();
        assertThat(LibvirtGuests.survivesReset(Xml.parse("<domain><launchSecurity type='sev'/></domain>")))
                .isFalse();
    }
}
