package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Plans the rotation of the SSH fencing key. Every host accepts the new key before any uses it, and every agent uses it
 * before any host drops the others. After an interruption the rotation begins again with a further key. Pure.
 */
record SshKeySteps(SurveyedCell state, ApplyOptions options) {
    static final String AUTHORIZED = "fence/.ssh/authorized_keys";

    private static final String KEY = GeneratedFiles.ETC + "ssh.key";
    private static final String BEGUN = KEY + ".rotating";
    private static final String CHANGE = "a rotation of the SSH fencing key";
    private static final String MEANWHILE = "No VM was stopped, and SSH fencing works. The old key may still work too.";

    /** The group is the line's options, to which an operator may have added {@code from=}. */
    private static final Pattern LINE =
            Pattern.compile("(?m)^([^#\\n]*qf-fence-helper.*?\\h)(?:ssh|ecdsa)-\\S+\\h.*\\R?");

    void plan(Plan plan) {
        boolean begun = state.staying().stream().anyMatch(host -> host.survey().has("file", BEGUN));
        if (!begun && !options.rotateSshKey()) {
            return;
        }
        if (!state.unreachable().isEmpty()) {
            String why = "needs every member, because a host without the new key could not be fenced over SSH. Boot or"
                    + " remove " + Phrases.list(state.unreachable());
            if (begun) {
                plan.leave("The rotation of the SSH fencing key waits. It " + why + ".");
            } else {
                plan.refuse(CHANGE + " " + why);
            }
            return;
        }
        Reachability.requireCurrentAgents(state, CHANGE, plan);
        state.staying().stream()
                .filter(host -> !isUsual(host))
                .forEach(host -> plan.refuse(host.name() + " has its own ssh.keyFile, ssh.user or authorized_keys for"
                        + " SSH fencing; replace that key yourself"));
        if (begun) {
            plan.differs(state.file().cell().value(), "the rotation of the SSH fencing key is unfinished");
        }
        rotate(plan);
    }

    private static boolean isUsual(SurveyedHost host) {
        return host.agent().text("ssh.keyFile").equals(KEY)
                && LINE.matcher(host.text(AUTHORIZED)).find()
                && host.agent().list("members").stream()
                        .filter(member -> member.get("ssh").isPresent())
                        .allMatch(member -> member.text("ssh.user").equals("quorumfence-fence"));
    }

    private void rotate(Plan plan) {
        plan.note(AgentSteps.RESTART_NOTE);
        List<FencingKey> made = new ArrayList<>();
        plan.step("make a new SSH fencing key, and accept it on all hosts", MEANWHILE, tools -> {
            made.add(FencingKey.generate());
            state.hosts().forEach(host -> authorize(host, made.get(0), true, tools));
        });
        for (SurveyedHost host : state.hosts()) {
            Plan.Action restart = AgentSteps.restart(state, host, plan);
            plan.step("use the new SSH fencing key on " + host.name() + ", and restart its agent", MEANWHILE, tools -> {
                tools.run(host, Scripts.replace(KEY, "600", made.get(0).secret()));
                restart.run(tools);
            });
        }
        plan.step("drop the old SSH fencing key on all hosts", MEANWHILE, tools -> {
            if (state.keys().fits(state.reference())) {
                tools.keys().adopt(made.get(0));
            }
            state.hosts().forEach(host -> authorize(host, made.get(0), false, tools));
        });
    }

    private static void authorize(SurveyedHost host, FencingKey key, boolean keepOld, Plan.Tools tools) {
        String path = GeneratedFiles.ETC + AUTHORIZED;
        String text = tools.shell().read(host.host(), path);
        String lines = LINE.matcher(text)
                .results()
                .map(line -> line.group(1) + key.publicLine())
                .distinct()
                .collect(Collectors.joining());
        tools.run(
                host,
                keepOld
                        ? "touch " + BEGUN + "\n" + Scripts.replace(path, "644", lines + text)
                        : Scripts.replace(
                                        path, "644", lines + LINE.matcher(text).replaceAll("")) + "rm -f " + BEGUN);
    }
}
