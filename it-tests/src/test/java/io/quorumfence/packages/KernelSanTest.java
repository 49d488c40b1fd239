package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Volumes on iSCSI with multipath and LVM. */
@Nightly
class KernelSanTest {
    private static final String VOLUME = "/dev/san/grown";

    private KernelCell cell;

    @BeforeEach
    void findTheCell() throws IOException {
        cell = KernelCell.shared();
    }

    @AfterEach
    void repair() {
        cell.repair();
        cell.onEach("vgchange -an san");
        cell.host(1).attempt("lvremove -y " + VOLUME);
    }

    @Test
    void aVmGetsItsWholeDiskOrIsNamedWithTheRemedy() {
        SystemdHost home = cell.host(2);
        SystemdHost spare = cell.host(1);
        home.run("lvcreate -y -L 8M -n grown san");
        cell.start(home, "on-lv", VOLUME);
        cell.start(home, "on-lun", KernelCell.LUN);
        followTheRemedy("on-lv", "lvchange -ay " + VOLUME, spare);

        home.run("lvextend -L 16M " + VOLUME);
        followTheRemedy("on-lv", "lvchange --refresh [\\w/-]+", spare);

        cell.nas().run("truncate -s +8M /srv/lun1");
        // The target refuses the deletion while it serves a request.
        cell.nas().await("""
                tgtadm --mode logicalunit --op delete --tid 1 --lun 1 &&
                tgtadm --mode logicalunit --op new --tid 1 --lun 1 --backing-store /srv/lun1""");
        home.run("iscsiadm -m session --rescan; multipathd resize map lun");
        followTheRemedy("on-lun", "for p in .*? resize map lun", spare);

        String sizes = "blockdev --getsize64 " + VOLUME + " " + KernelCell.LUN;
        String whole = home.run(sizes);
        cell.failOver(home, spare, "on-lv", "on-lun");

        assertThat(spare.run(sizes)).isEqualTo(whole);
        assertThat(cell.counts(spare, VOLUME).boots()).isEqualTo(2);
        assertThat(cell.counts(spare, KernelCell.LUN).boots()).isEqualTo(2);
        cell.host(3).run("iscsiadm -m session --rescan; multipathd resize map lun");
    }

    /** Runs the command as recovery prints it. */
    private void followTheRemedy(String vm, String command, SystemdHost host) {
        cell.awaitRecovery(vm, command.substring(0, "for p in".length()));
        Matcher remedy =
                Pattern.compile(host.name() + ".*?run there: (" + command + ")").matcher(cell.recovery(vm));
        assertThat(remedy.find()).isTrue();
        host.run(remedy.group(1));
        cell.awaitProtected(vm);
    }
}
