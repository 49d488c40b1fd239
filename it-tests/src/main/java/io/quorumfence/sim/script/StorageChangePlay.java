package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.Alerts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.Profile;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimStorageChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** An operator who changes the quorum storages of a scripted cell (rule 22). */
final class StorageChangePlay {
    static final String ACCEPTED = "accepted";
    private static final int SPARE_STORAGES = 3;

    final Stage stage;
    final SimStorageChange change;

    /** @param next the storages that the cell is to have, by number; the spare ones follow the present ones */
    StorageChangePlay(Stage stage, int... next) {
        this.stage = stage;
        change = new SimStorageChange(
                stage.cell,
                IntStream.of(next).mapToObj(n -> new StorageId("s" + n)).toList());
    }

    static Stage stage(int hosts, int storages) {
        return new Stage(configs(hosts, storages), 42, true, SPARE_STORAGES);
    }

    /** The same with enforcing hooks. */
    static Stage hooked(int hosts, int storages) {
        Hook hook = new Hook(HookMode.ENFORCE, Duration.ofSeconds(2));
        return new Stage(
                configs(hosts, storages).stream().map(one -> one.hooked(hook)).toList(), 42, true, SPARE_STORAGES);
    }

    private static List<CellConfig> configs(int hosts, int storages) {
        return Schedule.configs(hosts, storages, 1, Profile.FAST.deadlines(), STOP_VMS, hosts, false);
    }

    /** Asks a host's agent to close the storages; gives {@link #ACCEPTED}, the refusal's code, or silence. */
    String close(int host) {
        return close(host, "here");
    }

    String close(int host, String places) {
        ReplyCommand said =
                stage.ask(host, id -> new RequestObservation.StoragesAsked(id, change.next(), new StorageId(places)));
        return said instanceof ReplyCommand.ReplyRecord
                ? ACCEPTED
                : said instanceof ReplyCommand.ReplyRefused no ? no.code() : "silence";
    }

    boolean fillOne(int host) {
        for (int attempt = 0; attempt < 1_000; attempt++) {
            if (change.isFilled() || change.fillOne(stage.h(host))) {
                return true;
            }
            stage.run(3);
        }
        return false;
    }

    boolean fill(int host) {
        return change.next().stream().allMatch(storage -> fillOne(host));
    }

    /** Gives the host the new list if it finds the cell there, as the command does, and waits for its agent. */
    boolean move(int number) {
        SimHost host = stage.h(number);
        if (!change.isUsedBy(host)) {
            Optional<CellRecord> found = change.foundBy(host);
            if (found.isPresent() && !change.isKnownTo(host)) {
                stage.ask(number, id -> new RequestObservation.RecordShown(id, found.get()));
            }
            if (found.isEmpty() || !stage.await(2_000, () -> change.isKnownTo(host))) {
                return false;
            }
            change.configure(host);
        }
        return stage.await(15_000, () -> isAtWork(number));
    }

    private boolean isAtWork(int number) {
        return stage.leaseLives(number)
                && isOpen()
                && !isAlerted(number)
                && stage.h(number).agent.isResponsive();
    }

    boolean isOpen() {
        return StorageList.of(stage.record()).isOpenOn(change.next());
    }

    boolean isAlerted(int number) {
        AgentState state = stage.h(number).agent.state();
        return state != null
                && Alerts.withSubjects(state, stage.h(number).nowNs()).stream()
                        .anyMatch(alert -> alert.code().equals(AlertCode.STORAGES_CHANGED.code()));
    }

    /** The whole command, on the hosts that are up; false when it stops at some trouble. */
    boolean apply() {
        List<Integer> living = IntStream.rangeClosed(1, stage.cell.size())
                .filter(number -> stage.h(number).agent.isUp())
                .boxed()
                .toList();
        boolean filled = change.isFilled()
                || (!living.isEmpty() && close(living.get(0)).equals(ACCEPTED) && fill(living.get(0)));
        return filled && living.stream().allMatch(this::move);
    }

    /** Repeats the command until it succeeds. */
    void finish() {
        boolean done = apply();
        for (int attempt = 0; attempt < 12 && !done; attempt++) {
            stage.run(5_000);
            done = apply();
        }
        stage.must(done, "I7", "repeating the command does not finish the change");
    }
}
