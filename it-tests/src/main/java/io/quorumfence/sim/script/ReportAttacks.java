package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.Permit;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmList;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimDiskPaths.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Rule 20: h1 has lost every quorum storage and a VM's disk, and reports the end of that VM through its peers. */
final class ReportAttacks {
    private ReportAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "report-moves", "the VM of a host that has only its peers moves twice", ReportAttacks::moves),
                new Attack("report-late", "the report arrives after the next agent has begun", ReportAttacks::late),
                new Attack("report-old", "a report arrives that is older than a beat", ReportAttacks::old),
                new Attack("report-foreign", "a report names another host's permit", ReportAttacks::foreign));
    }

    private static Stage stage(boolean enforcing) {
        List<CellConfig> configs =
                Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, 3, false);
        Stage stage = enforcing ? Stage.enforcing(configs) : new Stage(configs, 42);
        stage.cell.disks.turnOn(Optional.of(DiskAttacks.LOST));
        return stage;
    }

    private static void loseAll(Stage stage) {
        stage.cell.faults.fail(0, 0, 1);
        DiskAttacks.disks(stage, 1).set(Path.FAILS);
        stage.must(stage.await(30_000, () -> !stage.vmRunsOn(1)), "LOST", "the VM was not stopped");
    }

    /** On the word of {@code from}, decided by {@code to}. */
    static Optional<Permit> grant(Stage stage, int from, int to) {
        PermitBasis basis = new PermitBasis.HostSays(
                stage.h(from).id, Objects.requireNonNull(stage.h(from).tmpfs.incarnation), FencingMethod.HOST_SAYS);
        ReplyCommand reply = stage.ask(
                to,
                id -> new RequestObservation.GrantAsked(
                        id, "to-" + to, Stage.VM, stage.h(from).id, stage.h(to).id, basis, 60_000));
        return reply instanceof ReplyCommand.ReplyPermit yes ? Optional.of(yes.permit()) : Optional.empty();
    }

    static boolean redeem(Stage stage, int host, Permit permit) {
        return stage.ask(host, id -> new RequestObservation.RedeemAsked(id, permit.id(), Stage.VM))
                instanceof ReplyCommand.ReplyPermit;
    }

    private static void move(Stage stage, int from, int to) {
        boolean isRedeemed = grant(stage, from, to)
                .filter(permit -> redeem(stage, to, permit))
                .isPresent();
        stage.must(isRedeemed, "I7", "the VM gets no permit for h" + to);
        if (isRedeemed) {
            stage.h(to).vms.start(Stage.VM, 0, 0);
            stage.must(stage.await(5_000, () -> stage.vmRunsOn(to)), "I7", "the VM does not start on h" + to);
            stage.run(4_000);
        }
    }

    private static String moves() {
        Stage stage = stage(true).vmOn(1);
        stage.hangStorages(1, 1); // so that not even a failed write of a beat lands
        loseAll(stage);
        stage.must(stage.await(10_000, () -> StorageAttacks.isAbsent(stage)), "I7", "h1 does not call it absent");
        stage.run(5_000);
        move(stage, 1, 2);
        stage.h(2).vms.crash(Stage.VM);
        stage.run(5_000);
        move(stage, 2, 3);
        stage.must(stage.leaseLives(1) && !stage.isClaimed(1), "I5", "h1 lost its lease");
        return stage.verdict();
    }

    /** A caller repeats its redemption, and the report would then end the permit under which the VM starts. */
    private static String late() {
        Stage stage = stage(false);
        Optional<Permit> permit = grant(stage, 2, 1).filter(given -> redeem(stage, 1, given));
        stage.must(permit.isPresent(), "SCRIPT", "the VM gets no first permit");
        stage.h(1).vms.start(Stage.VM, 0, 0);
        stage.run(4_000);
        stage.cell.disks.reportDelayNs = 30_000 * SimCell.MILLI;
        loseAll(stage);
        stage.run(8_000);
        stage.h(1).agent.stop();
        stage.cell.faults.fail(0, 0, -1);
        DiskAttacks.disks(stage, 1).set(Path.WELL);
        stage.h(1).vms.libvirtHangs = true;
        stage.h(1).agent.start();
        stage.run(4_000);
        stage.h(1).vms.libvirtHangs = false;
        stage.must(isRefused(stage, permit.orElseThrow()), "I2", "h1 takes a permit again that it has given up");
        stage.must(
                stage.await(10_000, () -> stage.record().openPermits(Stage.VM).isEmpty()),
                "I7",
                "the next agent does not end the permit");
        return stage.verdict();
    }

    private static boolean isRefused(Stage stage, Permit permit) {
        return stage.ask(1, id -> new RequestObservation.RedeemAsked(id, permit.id(), Stage.VM))
                        instanceof ReplyCommand.ReplyRefused no
                && no.code().equals("permit-ended");
    }

    private static PeerObservation.VmsReported report(Stage stage, int host, List<Long> ended) {
        return new PeerObservation.VmsReported(
                stage.h(host).id,
                Objects.requireNonNull(stage.h(host).tmpfs.incarnation),
                1,
                new VmList(List.of(), true),
                ended);
    }

    private static String old() {
        Stage stage = stage(false).vmOn(1);
        stage.h(3).agent.offer(report(stage, 1, List.of()));
        stage.must(grant(stage, 2, 3).isEmpty(), "I2", "a VM that runs on h1 gets a permit");
        return stage.verdict();
    }

    private static String foreign() {
        Stage stage = stage(true).vmOn(1);
        List<Long> held =
                stage.record().openPermits(Stage.VM).stream().map(Permit::id).toList();
        stage.must(!held.isEmpty(), "SCRIPT", "h1 does not own the VM");
        stage.h(3).agent.offer(report(stage, 2, held));
        stage.run(3_000);
        stage.must(
                stage.record().permit(held.get(0)).filter(Permit::isOpen).isPresent(),
                "I2",
                "the permit of a running VM has ended");
        return stage.verdict();
    }
}
