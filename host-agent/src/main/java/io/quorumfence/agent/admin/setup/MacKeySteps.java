package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.message.Phrases;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Plans the rotation of the MAC key. Every host, and with it its stand-in, runs in one stage before any host enters the
 * next, so each reads what any other writes. The cell can stay in any stage for any time. A rotation lasts while the
 * key directory has a next key. Pure.
 */
record MacKeySteps(SurveyedCell state, ApplyOptions options) {
    static final String WRITING = "security.macKeyFile";
    static final String ACCEPTED = "security.acceptedMacKeyFiles";

    private static final String KEY = GeneratedFiles.ETC + "mac.key";
    private static final String NEXT = GeneratedFiles.ETC + CellKeys.NEXT_MAC_KEY;

    /** Agents rewrite their own blocks soon after their start. */
    private static final String REKEY = """
            for attempt in $(seq 20); do
                said=$(qf-agent record rekey 2>&1) && exit
                sleep 3
            done
            echo "$said" | grep -v 'no older key is needed' | tr '\\n' ' ' >&2
            exit 1
            """;

    /** Which keys a host's agent.yaml names. */
    enum Stage {
        OLD,
        ACCEPTS_NEW,
        WRITES_NEW,
        /** Nothing needs the old key any more, and the new one is about to take its file's name. */
        DROPPED_OLD,
        NEW
    }

    void plan(Plan plan) {
        boolean begun = !state.keys().nextMacKey().isEmpty();
        if (!begun && !options.rotateMacKey()) {
            if (state.staying().stream().anyMatch(host -> names(host, KEY, NEXT) || names(host, NEXT, KEY))) {
                plan.leave("A rotation of the MAC key is unfinished: name its key directory with --keys.");
            }
            return;
        }
        List<String> down = state.unreachable().stream().map(SurveyedHost::name).toList();
        if (!down.isEmpty()) {
            String why = "needs every member, because a host without the new key could not join again. Boot or remove "
                    + Phrases.list(down);
            if (begun) {
                plan.leave("The rotation of the MAC key waits. It " + why + ".");
            } else {
                plan.refuse("a rotation of the MAC key " + why);
            }
            return;
        }
        Reachability.requireCurrentAgents(state, "a rotation of the MAC key", plan);
        List<SurveyedHost> strange =
                state.staying().stream().filter(host -> stage(host).isEmpty()).toList();
        strange.forEach(host -> plan.refuse("to rotate the MAC key: "
                + (state.keys().fits(host)
                        ? host.name() + " must have " + WRITING + ": " + KEY + " and no further key"
                        : state.keys().advice())));
        if (strange.isEmpty()) {
            if (begun) {
                plan.differs(state.file().cell().value(), "the rotation of the MAC key is unfinished");
            } else {
                plan.step(
                        "make a new MAC key in " + state.keys().directory(),
                        tools -> tools.keys().makeNextMacKey());
            }
            rotate(plan);
        }
    }

    /** A host that has its stage's files but has not restarted has been restarted by {@link AgentSteps} by now. */
    private void rotate(Plan plan) {
        plan.note(AgentSteps.RESTART_NOTE);
        pass(Stage.ACCEPTS_NEW, "accept the new MAC key on ", plan, (host, tools) -> {
            String key = SmallFile.text(tools.keys().shared(CellKeys.NEXT_MAC_KEY));
            tools.run(host, Scripts.replace(NEXT, "600", key));
            name(host, tools, KEY, List.of(NEXT));
        });
        pass(
                Stage.WRITES_NEW,
                "write with the new MAC key on ",
                plan,
                (host, tools) -> name(host, tools, NEXT, List.of(KEY)));
        if (state.hosts().stream().allMatch(host -> planned(host).compareTo(Stage.DROPPED_OLD) < 0)) {
            plan.step("rewrite the storages with the new MAC key", tools -> tools.run(state.reference(), REKEY));
            plan.step(
                    "check that no VM catalog needs the old MAC key",
                    tools -> state.hosts().forEach(host -> tools.run(host, "qf-agent cell await-catalog")));
        }
        pass(Stage.NEW, "drop the old MAC key on ", plan, (host, tools) -> {
            // In three moves, so that the files are a valid configuration whenever the agent may start.
            name(host, tools, NEXT, List.of());
            tools.run(host, "cp -p %1$s %2$s.part\nsync %2$s.part\nmv %2$s.part %2$s".formatted(NEXT, KEY));
            name(host, tools, KEY, List.of());
        });
        plan.step("replace the old MAC key in " + state.keys().directory(), tools -> {
            state.hosts().forEach(host -> tools.run(host, "rm -f " + NEXT));
            tools.keys().adoptNextMacKey();
        });
    }

    private interface Change {
        void make(SurveyedHost host, Plan.Tools tools) throws IOException;
    }

    private void pass(Stage stage, String what, Plan plan, Change change) {
        state.hosts().stream()
                .filter(host -> planned(host).compareTo(stage) < 0)
                .forEach(host -> {
                    Plan.Action restart = AgentSteps.restart(state, host, plan);
                    plan.step(what + host.name() + ", and restart its agent", tools -> {
                        change.make(host, tools);
                        restart.run(tools);
                    });
                });
    }

    private static void name(SurveyedHost host, Plan.Tools tools, String writing, List<String> accepted) {
        new ConfigFile(tools.shell(), host.host(), "agent")
                .edit(agent -> agent.with(WRITING, writing).with(ACCEPTED, accepted.isEmpty() ? null : accepted));
    }

    /** A new host begins with the keys of the host that it is set up from. */
    private Stage planned(SurveyedHost host) {
        return stage(state.isNewcomer(host) ? state.reference() : host).orElse(Stage.OLD);
    }

    /** Empty if the host has other keys than a rotation from this key directory leaves. */
    private Optional<Stage> stage(SurveyedHost host) {
        KeyState keys = state.keys();
        boolean hasOld = host.survey().has("mac.key", keys.macKey());
        boolean hasNext = host.survey().has(CellKeys.NEXT_MAC_KEY, keys.nextMacKey());
        if (names(host, KEY)) {
            return hasOld ? Optional.of(Stage.OLD) : Optional.of(Stage.NEW).filter(any -> keys.fits(host));
        }
        if (hasNext && names(host, NEXT)) {
            return Optional.of(Stage.DROPPED_OLD);
        }
        if (hasOld && hasNext && names(host, KEY, NEXT)) {
            return Optional.of(Stage.ACCEPTS_NEW);
        }
        return Optional.of(Stage.WRITES_NEW).filter(any -> hasOld && hasNext && names(host, NEXT, KEY));
    }

    private static boolean names(SurveyedHost host, String writing, String... accepted) {
        return host.agent().text(WRITING).equals(writing)
                && host.agent().get(ACCEPTED).orElse(List.of()).equals(List.of(accepted));
    }
}
