package io.quorumfence.agent.vm.host.xml;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A restart boots as the stored definition says. */
class BootXmlTest {

    private static final String FIRST = "<boot order=\"1\"/>";

    private static String domain(String os, String action, String devices) {
        return "<domain><os><type/>" + os + "</os><devices><hub/>" + devices + "</devices><on_reboot>" + action
                + "</on_reboot></domain>";
    }

    private static String disk(String target, String boot) {
        return "<disk><target dev=\"" + target + "\"/>" + boot + "</disk>";
    }

    @Test
    void dropsTheKernelOrderAndActionOfAnInstaller() throws IOException {
        String installer = "<kernel>/k</kernel><initrd>/i</initrd><cmdline>ks</cmdline><boot dev='cdrom'/>";
        String stored = domain("<boot dev=\"hd\"/>", "restart", "");

        assertThat(BootXml.asStored(domain(installer, "destroy", ""), stored)).isEqualTo(stored);
    }

    @Test
    void takesTheOrderOfDevicesAndKeepsAHotPluggedOne() throws IOException {
        String live = domain("", "restart", disk("vda", "") + disk("sda", FIRST) + disk("vdb", ""));

        assertThat(BootXml.asStored(live, domain("", "restart", disk("vda", FIRST) + disk("sda", ""))))
                .isEqualTo(domain("", "restart", disk("vda", FIRST) + disk("sda", "") + disk("vdb", "")));
    }

    @Test
    void keepsItsOrderIfTheStoredOneNamesADeviceThatItLacks() throws IOException {
        String live = domain("", "restart", disk("vda", FIRST));

        assertThat(BootXml.asStored(live, domain("", "restart", disk("vda", "") + disk("vdb", FIRST))))
                .isSameAs(live);
    }

    @Test
    void leavesATransientVmAsItIs() throws IOException {
        String live = domain("<kernel>/k</kernel>", "destroy", "");

        assertThat(BootXml.asStored(live, "")).isSameAs(live);
    }
}
