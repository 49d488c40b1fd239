package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.Status;
import io.quorumfence.coordinator.protocol.VmListing;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.reboot.core.RebootView;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The coordinators' part of a rolling reboot. Blocks; every failure is a {@link CliFault}. */
record RebootApi(Qf qf, String cell) {

    static RebootApi of(Qf qf, @Nullable String named) {
        List<Recovery.CellRecovery> cells = Subcommand.InCell.some(
                qf.read("/v1/recovery" + Text.inCell(named), Recovery.class).cells(), named);
        if (cells.size() > 1) {
            throw new CliFault(Exit.USAGE, "this coordinator has several cells; name one with --cell");
        }
        if (cells.get(0).mode().equals("off")) {
            throw new CliFault(
                    Exit.REFUSED,
                    "recovery is off, so Quorumfence moves no VM. Use your cloud's maintenance mode, or set"
                            + " recovery.mode in the cell file and run qf cell apply");
        }
        return new RebootApi(qf, cells.get(0).cell());
    }

    RebootView look() {
        return new RebootView(
                get("/v1/status", Status.class).cells().get(0),
                get("/v1/vms", VmListing.class).cells().get(0).vms(),
                get("/v1/recovery", Recovery.class).cells().get(0));
    }

    /** Where the host's VMs would migrate. */
    Recovery.LossPlan plan(String host) {
        return qf.read("/v1/plan" + Text.inCell(cell) + "&drain=" + host, Recovery.LossPlan.class);
    }

    /** Of the host's newest incarnation; empty if it has none. */
    String bootId(String host) {
        return Optional.ofNullable(get("/v1/hosts/" + host, HostDetail.class).life())
                .map(HostDetail.Incarnation::bootId)
                .orElse("");
    }

    void drain(String host) {
        change(host + "/drain", new Requests.DrainChange(ByOption.USER, RebootRound.WHY, null));
    }

    void resume(String host) {
        change(host + "/resume", new Requests.DrainChange(ByOption.USER, RebootRound.WHY, true));
    }

    RebootReporter reporter() {
        return new RebootReporter(
                (host, report) -> qf.client().post("/v1/hosts/" + host + "/reboot-report" + Text.inCell(cell), report));
    }

    private void change(String path, Requests.DrainChange body) {
        qf.change("/v1/hosts/" + path + Text.inCell(cell), body, Receipts.DrainState.class, "");
    }

    private <T extends Record> T get(String path, Class<T> type) {
        return qf.read(path + Text.inCell(cell), type);
    }
}
