package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.RequestObservation.MemberAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Hosts are added to a running cell and taken out of it, at a bad moment or in a wrong way (decision 0120). */
final class MemberAttacks {
    private MemberAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("H13", "rolling from 3 to 5 hosts while one is cut off", MemberAttacks::h13),
                new Attack("NEWDEAD", "two hosts are added and never come; an old one dies", MemberAttacks::neverCame),
                new Attack(
                        "LISTEDONLY", "a host that never came is taken out; another dies", MemberAttacks::listedOnly),
                new Attack("SHORTLIST", "a host is restarted with the old list of members", MemberAttacks::shortList),
                new Attack("OTHERSTORAGE", "a host is restarted with storages of its own", MemberAttacks::otherStorage),
                new Attack("LEAVE", "a host is taken out in order, and another one dies", MemberAttacks::leaves),
                new Attack("LEAVEVM", "a VM starts on a host that is being taken out", MemberAttacks::leavesWithVm),
                new Attack("LEAVEDEAD", "a host dies, is taken out, and boots again", MemberAttacks::bootsAgain),
                new Attack("LEAVEIGNORED", "a host leaves beside a VM that it ignores", MemberAttacks::leavesIgnored),
                new Attack("LEAVECLAIM", "a host that leaves loses its lease and its VM", MemberAttacks::leavesLatched),
                new Attack("LEAVETWICE", "taken out, added, and taken out as it joins", MemberAttacks::leavesTwice),
                new Attack("LEAVELAST", "a host leaves as the only other one dies", MemberAttacks::leavesLast),
                new Attack(
                        "leaves-under-a-power-intent",
                        "a removed host boots and leaves while the holder of a power intent on it is dead",
                        MemberAttacks::leavesUnderIntent),
                new Attack("SHORTUNKEPT", "the old list again, by an agent that forgot", MemberAttacks::shortUnkept));
    }

    private static List<CellConfig> configs(int hosts) {
        return Schedule.configs(hosts, 1, 1, Profile.FAST.deadlines(), STOP_VMS, hosts, false);
    }

    /** The first ones make up the cell and know of nobody else; the others know of all, and wait. */
    static Stage growing(int old, int all) {
        List<CellConfig> configs = new ArrayList<>(configs(old));
        configs.addAll(configs(all).subList(old, all));
        return new Stage(configs, 42);
    }

    static void reload(Stage stage, int host, int members) {
        List<Member> list = configs(members).get(0).members();
        stage.h(host).listMembers(list, 200 * SimCell.MILLI);
        stage.run(1_500);
    }

    static String ask(Stage stage, int agent, int host, boolean add, boolean off) {
        ReplyCommand said = stage.ask(
                agent, id -> new MemberAsked(id, "coordinator", stage.h(host).id, add, off, "operator", "scripted"));
        if (said instanceof ReplyCommand.ReplyMember now) {
            return now.state();
        }
        return said instanceof ReplyCommand.ReplyRefused no ? no.code() : "silence";
    }

    private static boolean hasJoined(Stage stage, int host) {
        CellRecord record = stage.record();
        return record.host(stage.h(host).id).isPresent() && !stage.isGone(host);
    }

    /** A VM of a proven host may start on one that came later. */
    private static void mustAllow(Stage stage, int last, int destination) {
        if (!stage.isProven(last)) {
            return; // told before
        }
        PermitBasis proven =
                new PermitBasis.ProvenClaim(stage.claimOn(last).orElseThrow().token());
        ReplyCommand said = stage.ask(
                destination,
                id -> new RequestObservation.GrantAsked(
                        id, "scripted", Stage.VM, stage.h(last).id, stage.h(destination).id, proven, 60_000));
        stage.must(said instanceof ReplyCommand.ReplyPermit, "I7", "no permit: " + said);
    }

    /** S renews with 3 hosts in mind while others could count 5: they may not, before S has read of them or is over. */
    private static String h13() {
        Stage stage = growing(3, 5).vmOn(3);
        stage.must(ask(stage, 1, 4, true, false).equals("not-configured"), "I8", "h1 takes in whom it does not know");
        stage.hangStorages(3, 1);
        reload(stage, 1, 5);
        reload(stage, 2, 5);
        stage.must(ask(stage, 1, 5, true, false).equals("not-configured"), "I8", "h5 comes before h4");
        stage.must(ask(stage, 1, 4, true, false).equals("expected"), "I7", "h4 is not added");
        stage.must(ask(stage, 2, 5, true, false).equals("expected"), "I7", "h5 is not added");
        stage.run(8_000);
        stage.must(!hasJoined(stage, 4) && !hasJoined(stage, 5), "I8", "somebody joins of whom h3 cannot know");
        stage.must(stage.leaseLives(3) && stage.vmRunsOn(3), "I5", "h3 is seen by h1 and h2, and ends");
        stage.isolate(3, 1);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3 is dead and not proven");
        stage.must(stage.await(8_000, () -> hasJoined(stage, 4) && hasJoined(stage, 5)), "I7", "h4 and h5 do not join");
        stage.must(
                stage.record().counted().size() >= 4,
                "I7",
                "the cell counts " + stage.record().counted());
        stage.vmOn(1).powerOff(1);
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "I7", "h1 is dead and not proven by the new hosts");
        mustAllow(stage, 1, 5);
        return stage.verdict();
    }

    /** They are in no count, and nobody waits for what they might have acknowledged. */
    private static String neverCame() {
        Stage stage = growing(3, 5).vmOn(3);
        stage.powerOff(4);
        stage.powerOff(5);
        for (int host = 1; host <= 3; host++) {
            reload(stage, host, 5);
        }
        ask(stage, 1, 4, true, false);
        ask(stage, 1, 5, true, false);
        stage.run(3_000);
        stage.powerOff(3);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3 is dead and not proven");
        return stage.verdict();
    }

    /** It was counted from the first, and the one that dies has not read that this is over. */
    private static String listedOnly() {
        List<CellConfig> configs = new ArrayList<>(configs(3));
        CellConfig third = configs.get(2);
        configs.set(2, ConfigChange.among(third, third.members().subList(1, 3))); // with this list it does not join
        Stage stage = new Stage(configs, 42).vmOn(2);
        stage.powerOff(3);
        stage.hangStorages(2, 1);
        stage.must(ask(stage, 1, 3, false, true).equals("removed"), "I7", "h3 never came, and is not taken out");
        stage.powerOff(2);
        stage.must(stage.await(25_000, () -> stage.isProven(2)), "I7", "h2 is dead and not proven");
        return stage.verdict();
    }

    /** Its workers would not read the mail of h4, which may claim it: it may not renew there. */
    private static String shortList() {
        Stage stage = growing(3, 4);
        for (int host = 1; host <= 3; host++) {
            reload(stage, host, 4);
        }
        ask(stage, 1, 4, true, false);
        stage.must(stage.await(8_000, () -> hasJoined(stage, 4)), "I7", "h4 does not join");
        stage.vmOn(3);
        reload(stage, 3, 3);
        stage.run(10_000);
        stage.must(!stage.leaseLives(3), "I8", "h3 renews where h4 may have written to it");
        stage.must(!stage.vmRunsOn(3), "I3", "h3 keeps its VM without a lease");
        reload(stage, 3, 4);
        stage.must(
                stage.await(25_000, () -> stage.leaseLives(3)), "I7", "h3 has its list again and does not come back");
        return stage.verdict();
    }

    /** They were initialised for the cell, and nobody else looks there: it may not renew by them (rule 14). */
    private static String otherStorage() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        stage.h(3).moveTo(new StorageId("s9"), 200 * SimCell.MILLI);
        stage.run(2_000);
        reload(stage, 3, 3); // the next process finds the record of that storage on its tmpfs
        stage.cell.cutAll(stage.h(3), 1);
        stage.must(stage.await(40_000, () -> stage.isProven(3)), "I7", "h3 is cut off and not proven");
        stage.must(!stage.vmRunsOn(3), "I1", "h3 is proven, and its VM runs");
        return stage.verdict();
    }

    /** It takes no fence, and the two that are left count two. */
    private static String leaves() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(1);
        stage.must(ask(stage, 2, 1, false, false).equals("vms-present"), "I5", "h1 is taken out with its VM");
        stage.must(ask(stage, 2, 3, false, false).equals("leaving"), "I7", "h3 is not taken out");
        stage.must(stage.await(5_000, () -> stage.isGone(3)), "I7", "h3 does not leave");
        stage.must(!stage.isSuspectedBy(3, 1), "I5", "who leaves in order is suspected");
        stage.run(8_000);
        stage.must(!stage.leaseLives(3) && stage.isGone(3), "I8", "h3 came back, and nobody had asked it to");
        stage.powerOff(1);
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "I7", "h1 is dead and not proven by h2 alone");
        stage.must(ask(stage, 2, 3, true, false).equals("expected"), "I7", "h3 is not added again");
        stage.must(stage.await(8_000, () -> hasJoined(stage, 3)), "I7", "h3 does not come back");
        mustAllow(stage, 1, 3);
        return stage.verdict();
    }

    /** Nothing is stopped for an operator's wish: the host waits until the VM has gone elsewhere. */
    private static String leavesWithVm() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        stage.hangStorages(3, 1); // it reads of it later
        ask(stage, 1, 3, false, false);
        stage.vmOn(3);
        stage.hangStorages(3, -1);
        stage.run(10_000);
        stage.must(stage.vmRunsOn(3) && stage.leaseLives(3), "I5", "a VM was stopped because its host is to leave");
        stage.must(!stage.isGone(3), "I1", "h3 is out of the cell with a VM");
        stage.h(3).vms.stop(Stage.VM);
        stage.must(stage.await(15_000, () -> stage.isGone(3)), "I7", "h3 does not leave");
        return stage.verdict();
    }

    /** It wakes with its old configuration, and nobody acknowledges it or lets it take a VM. */
    private static String bootsAgain() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        stage.powerOff(3);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3 is dead and not proven");
        stage.run(1_000); // until h1 knows it, too
        stage.must(ask(stage, 1, 3, false, false).equals("not-proven-off"), "I8", "h3 leaves while it may have power");
        stage.must(ask(stage, 1, 3, false, true).equals("removed"), "I7", "h3 is not taken out");
        stage.h(3).powerOn();
        stage.run(10_000);
        stage.must(!stage.leaseLives(3) && stage.isGone(3), "I8", "h3 is back in a cell that it was taken out of");
        return stage.verdict();
    }

    /**
     * Its VM outlives the lease expiry. Once the VM is protected again, nobody would ask a host that is gone for it.
     */
    private static String leavesIgnored() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        stage.must(ClassAttacks.classed(stage, 2, true).equals("ignore"), "SCRIPT", "the VM is not ignored");
        stage.run(2_000);
        stage.hangStorages(3, 1);
        stage.must(ask(stage, 1, 3, false, false).equals("leaving"), "SCRIPT", "h3 is not taken out");
        stage.vmOn(3);
        stage.hangStorages(3, -1);
        stage.run(1_000);
        stage.isolate(3, 1);
        stage.must(stage.await(9_000, () -> !stage.leaseLives(3)), "I3", "h3 is cut off and keeps its lease");
        stage.isolate(3, -1);
        stage.run(10_000);
        stage.must(stage.vmRunsOn(3), "CLASS", "the ignored VM was stopped");
        stage.must(!stage.isGone(3), "I1", "h3 is out of the cell with a VM, which may start again");
        ClassAttacks.classed(stage, 2, false);
        stage.must(stage.await(15_000, () -> stage.isGone(3)), "I7", "h3 has stopped the VM and does not leave");
        stage.run(1_000);
        stage.must(ClassAttacks.started(stage, Stage.VM, 3).equals("started"), "I7", "h2 may not start it");
        return stage.verdict();
    }

    /** What it held ended with its VM; no later incarnation of it comes to say so. */
    private static String leavesLatched() {
        Stage stage = Stage.enforcing(configs(3));
        stage.h(3).vms.start(Stage.VM, SimCell.MILLI, SimCell.MILLI);
        stage.must(stage.await(5_000, () -> stage.vmRunsOn(3)), "SCRIPT", "the VM does not start");
        stage.must(ask(stage, 1, 3, false, false).equals("leaving"), "SCRIPT", "h3 is not taken out");
        stage.run(2_000);
        stage.isolate(3, 1);
        stage.must(stage.await(25_000, () -> stage.isProven(3)), "I7", "h3 is cut off and not proven");
        stage.isolate(3, -1);
        stage.must(stage.await(15_000, () -> stage.isGone(3)), "I7", "h3 has no VM and does not leave");
        return stage.verdict();
    }

    /** Its next incarnation is refused, and the one before has latched: that one leaves. */
    private static String leavesTwice() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        ask(stage, 1, 3, false, false);
        stage.must(stage.await(5_000, () -> !stage.leaseLives(3)), "SCRIPT", "h3 does not latch");
        stage.must(ask(stage, 2, 3, true, false).equals("member"), "SCRIPT", "h3 has left before it is added");
        long before = incarnation(stage, 3);
        stage.must(stage.await(5_000, () -> incarnation(stage, 3) > before), "SCRIPT", "h3 begins no new life");
        stage.hangStorages(3, 1);
        stage.must(ask(stage, 1, 3, false, false).equals("leaving"), "SCRIPT", "h3 is not taken out again");
        stage.hangStorages(3, -1);
        stage.must(stage.await(15_000, () -> stage.isGone(3)), "I7", "h3 has no life and does not leave");
        return stage.verdict();
    }

    /**
     * For one epoch nobody is counted. A claim on an incarnation that has shown no epoch looks back at that one, too.
     */
    private static String leavesLast() {
        Stage stage = Stage.of(2, 1, SelfFenceAction.REBOOT);
        VmId other = new VmId(new UUID(7, 8));
        stage.vmOn(1).hangStorages(2, 1); // it reads of it when it has a VM, and stays for that
        stage.must(ask(stage, 1, 2, false, false).equals("leaving"), "SCRIPT", "h2 is not taken out");
        stage.h(2).adopt(other);
        stage.run(3_000);
        stage.hangStorages(2, -1);
        stage.powerOff(1);
        stage.must(stage.await(25_000, () -> stage.isGone(1)), "I7", "h1 is dead and not proven");
        stage.h(2).vms.stop(other);
        stage.must(stage.await(15_000, () -> stage.record().counted().isEmpty()), "SCRIPT", "somebody is counted");
        stage.h(1).powerOn();
        stage.must(stage.await(10_000, () -> stage.leaseLives(1)), "I7", "h1 does not come back");
        ask(stage, 1, 2, true, false);
        stage.must(stage.await(10_000, () -> stage.leaseLives(2)), "I7", "h2 does not come back");
        stage.powerOff(1);
        stage.h(1).powerOn();
        OperatorAttacks.endAtItsJoin(stage, stage.h(1), 1);
        stage.run(20_000);
        stage.must(stage.isClaimed(1) && stage.leaseLives(2), "I7", "h2 does not work on h1, which is silent");
        return stage.verdict();
    }

    /** Nobody can end the intent, and the removed host never joins again. Its VM must not wait for either. */
    private static String leavesUnderIntent() {
        Stage stage = PowerAttacks.stage(5, STOP_VMS);
        stage.cell.hosts().forEach(host -> stage.cell.power.silent.add(host.id));
        stage.hangStorages(3, 1); // it reads of its removal when it has a VM, and stays for that
        stage.must(ask(stage, 1, 3, false, false).equals("leaving"), "SCRIPT", "h3 is not removed");
        stage.vmOn(3).hangStorages(3, -1);
        stage.run(2_000);
        stage.powerOff(3);
        SimHost holder = PowerAttacks.intended(stage);
        holder.powerOff("scripted");
        stage.h(3).powerOn();
        stage.must(stage.await(10_000, () -> stage.isGone(3)), "I7", "h3 has booted and does not leave");
        stage.must(stage.record().isBarred(stage.h(3).id), "POWER", "h3 has ended the intent by leaving");
        stage.must(stage.isProven(3), "I7", "h3 has left without a proof");
        stage.run(2_000);
        mustAllow(stage, 3, holder == stage.h(1) ? 2 : 1);
        return stage.verdict();
    }

    private static long incarnation(Stage stage, int host) {
        return Objects.requireNonNull(stage.h(host).tmpfs.incarnation).counter();
    }

    /** It had shown that it knows of h4, and its tmpfs had not. */
    private static String shortUnkept() {
        Stage stage = growing(3, 4);
        for (int host = 1; host <= 3; host++) {
            reload(stage, host, 4);
        }
        stage.vmOn(3);
        stage.h(3).tmpfsLagNs = 60_000 * SimCell.MILLI;
        ask(stage, 1, 4, true, false);
        stage.run(8_000);
        reload(stage, 3, 3);
        stage.run(3_000);
        stage.must(!hasJoined(stage, 4) || !stage.leaseLives(3), "I8", "h3 renews where h4 may have written to it");
        stage.h(3).tmpfsLagNs = 0;
        reload(stage, 3, 4);
        stage.must(stage.await(25_000, () -> hasJoined(stage, 4)), "I7", "h4 does not join");
        return stage.verdict();
    }
}
