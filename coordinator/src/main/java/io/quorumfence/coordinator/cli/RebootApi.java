package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.core.reboot.RebootRound;
import io.quorumfence.coordinator.core.reboot.RebootSight;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.HostDetail;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Recovery;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.coordinator.view.Status;
import io.quorumfence.coordinator.view.VmListing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The coordinators' part of a rolling reboot. Blocks; every failure is a {@link CliFault}. */
record RebootApi(Qf qf, String cell) {

    static RebootApi of(Qf qf, @Nullable String named) {
        List<Recovery.CellRecovery> cells = CellPages.some(
                Received.get(qf, "/v1/recovery" + Text.inCell(named), Recovery.class)
                        .value()
                        .cells(),
                named);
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

    RebootSight look() {
        return new RebootSight(
                get("/v1/status", Status.class).cells().get(0),
                get("/v1/vms", VmListing.class).cells().get(0).vms(),
                get("/v1/recovery", Recovery.class).cells().get(0));
    }

    /** Where the host's VMs would migrate. */
    Recovery.LossPlan plan(String host) {
        return Received.get(qf, "/v1/plan" + Text.inCell(cell) + "&drain=" + host, Recovery.LossPlan.class)
                .value();
    }

    /** Of the host's newest incarnation; empty if it has none. */
    String bootId(String host) {
        return Optional.ofNullable(get("/v1/hosts/" + host, HostDetail.class).life())
                .map(HostDetail.Incarnation::bootId)
                .orElse("");
    }

    void drain(String host) {
        change(host + "/drain", new Requests.DrainChange(user(), RebootRound.WHY));
    }

    void resume(String host) {
        change(host + "/resume", new Requests.DrainChange(user(), RebootRound.WHY, true));
    }

    RebootReporter reporter() {
        return new RebootReporter((host, report) -> qf.client()
                .post(
                        "/v1/hosts/" + host + "/reboot-report" + Text.inCell(cell),
                        ApiJson.object(report),
                        Duration.ZERO));
    }

    private void change(String path, Requests.DrainChange body) {
        Received.change(qf, "/v1/hosts/" + path + Text.inCell(cell), body, Receipts.DrainState.class, "");
    }

    private <T extends Record> T get(String path, Class<T> type) {
        return Received.get(qf, path + Text.inCell(cell), type).value();
    }

    private static String user() {
        return System.getProperty("user.name", "unknown");
    }
}
