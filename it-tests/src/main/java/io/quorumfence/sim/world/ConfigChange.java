package io.quorumfence.sim.world;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.Member;
import io.quorumfence.config.Reaction;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import java.util.List;
import java.util.Optional;

/** What an operator, or an upgrade, makes of a host's agent.yaml. Every one passes the agent's own checks. */
public enum ConfigChange {
    LONGER,
    SHORTER,
    REBOOT,
    STOP_VMS,
    LOG_ONLY,
    AS_BEFORE,
    /** Everything is computed, nothing is done. */
    SHADOW,
    /** {@code selfFence.reaction: off}. */
    OFF;

    /** So many the first plans draw from; the later ones come in {@link OperatorDraw}. */
    public static final int PLAIN = AS_BEFORE.ordinal() + 1;

    /** @param first the configuration the schedule began with */
    CellConfig of(CellConfig first) {
        Deadlines d = first.deadlines();
        return switch (this) {
            case LONGER ->
                with(
                        first,
                        new Deadlines(
                                d.beat(),
                                d.suspect().multipliedBy(3).dividedBy(2),
                                d.self().multipliedBy(3).dividedBy(2),
                                d.act().multipliedBy(2),
                                d.watchdog(),
                                d.margin()),
                        first.action());
            case SHORTER ->
                with(
                        first,
                        new Deadlines(
                                d.beat(),
                                d.suspect(),
                                d.self().multipliedBy(4).dividedBy(5),
                                d.act(),
                                d.watchdog(),
                                d.margin()),
                        first.action());
            case REBOOT -> with(first, d, SelfFenceAction.REBOOT);
            case STOP_VMS -> with(first, d, SelfFenceAction.STOP_VMS);
            case LOG_ONLY -> with(first, d, SelfFenceAction.LOG_ONLY);
            case AS_BEFORE -> first;
            case SHADOW ->
                first.reacting(new Reaction(true, true, first.reaction().cooldown()));
            case OFF ->
                first.reacting(new Reaction(false, false, first.reaction().cooldown()));
        };
    }

    /** The same host with another list of members. */
    public static CellConfig among(CellConfig config, List<Member> members) {
        return with(config, members, config.storages());
    }

    /** The same host with the action freeze. */
    public static CellConfig freezing(CellConfig config) {
        Reaction was = config.reaction();
        return with(config, config.deadlines(), SelfFenceAction.STOP_VMS)
                .reacting(new Reaction(was.on(), was.shadow(), was.cooldown(), was.standIn(), true, Optional.empty()));
    }

    /** The same host with other storages. */
    static CellConfig on(CellConfig config, List<StorageId> storages) {
        return with(
                config,
                config.members(),
                storages.stream()
                        .map(id -> new StorageSpec(id, "/none", Optional.empty()))
                        .toList());
    }

    private static CellConfig with(CellConfig config, List<Member> members, List<StorageSpec> storages) {
        return new CellConfig(
                        config.cell(),
                        config.host(),
                        members,
                        config.planes(),
                        storages,
                        config.deadlines(),
                        config.rhoPpm(),
                        config.flight(),
                        config.action(),
                        config.watchdog(),
                        config.stormLimit(),
                        config.stormWindow())
                .rejoining(config.rejoin())
                .reacting(config.reaction())
                .hooked(config.hook())
                .climbing(config.ladder());
    }

    /** The same cell under other terms. */
    public static CellConfig with(CellConfig config, Deadlines deadlines, SelfFenceAction action) {
        return config.under(deadlines, action, config.watchdog());
    }
}
