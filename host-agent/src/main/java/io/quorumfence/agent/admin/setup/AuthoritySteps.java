package io.quorumfence.agent.admin.setup;

import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Plans the replacement of the certificate authority, which needs nothing of the old one. Every host trusts both before
 * any shows a new certificate, and shows one before any drops the old authority. The cell can stay in any stage. A host
 * that was down passes through the stages later, by itself. Pure.
 */
record AuthoritySteps(SurveyedCell state) {
    private static final String CHANGE = "a new authority";
    private static final String CA = "tls/ca.pem";
    private static final String MEANWHILE = "No VM was stopped, and the hosts that are up accept each other. They may"
            + " still accept the old authority too. Keep the key directory.";

    private interface Script {
        String of(SurveyedHost host, CellKeys keys) throws IOException;
    }

    /** Whether the key directory has begun a replacement. One that was itself replaced since must not return. */
    boolean isUnfinished() {
        List<PublicKey> own = KeyState.publicKeys(state.keys().authority());
        List<PublicKey> others = state.staying().stream()
                .flatMap(host -> host.authorities().stream())
                .filter(key -> !own.contains(key))
                .toList();
        return !own.isEmpty()
                && !others.isEmpty()
                && KeyState.publicKeys(state.keys().retired()).containsAll(others);
    }

    /** For a run without the key directory that has begun it. */
    void checkFinished(Plan plan) {
        List<String> names = state.staying().stream()
                .flatMap(host -> KeyState.certificates(host.text(CA)).stream())
                .map(authority -> authority.getSubjectX500Principal().getName())
                .filter(name -> name.startsWith(CellKeyFiles.FIRST_AUTHORITY))
                .distinct()
                .toList();
        if (names.size() > 1) {
            plan.leave("The replacement of the authority is unfinished: name the new key directory with --keys, or"
                    + " begin again with --replace-authority.");
        }
    }

    void plan(Plan plan) {
        check(plan);
        boolean anew = !isUnfinished();
        if (anew) {
            plan.loses(
                    state.file().cell().value(),
                    "clouds, browsers and Prometheus cannot connect until they have"
                            + " the new ca.pem, and certificates that you made with qf-agent keys stop working");
            plan.step("make a new authority in " + state.keys().directory(), tools -> {
                tools.keys().replaceAuthority(kept(tools));
                tools.steps()
                        .say("  When this command has finished: " + tools.keys().reminder());
            });
        } else {
            plan.differs(state.file().cell().value(), "the replacement of the authority is unfinished");
        }
        plan.note(AgentSteps.RESTART_NOTE);
        List<PublicKey> own =
                anew ? List.of() : KeyState.publicKeys(state.keys().authority());
        // Files tell a host's stage only once its services have read them.
        pass(
                "load the present certificates",
                EtcdSteps.Stage.LOAD,
                AuthoritySteps::isRestartDue,
                (host, keys) -> "",
                plan);
        pass(
                "trust the new authority",
                EtcdSteps.Stage.TRUST_BOTH,
                host -> anew || !host.authorities().containsAll(own),
                (host, keys) -> keys.trusting(host.text(CA)),
                plan);
        pass(
                "use new certificates",
                EtcdSteps.Stage.NEW_CERTIFICATE,
                host -> anew || !hasNewCertificates(host),
                (host, keys) -> keys.certificates(host.host(), host.isCoordinator()),
                plan);
        pass(
                "drop the old authority",
                EtcdSteps.Stage.TRUST_NEW,
                host -> !own.containsAll(host.authorities()),
                (host, keys) -> keys.trusting(""),
                plan);
    }

    private void check(Plan plan) {
        Reachability.requireCurrentAgents(state, CHANGE, plan);
        if (!state.keys().macKey().isEmpty() && !state.keys().fits(state.reference())) {
            plan.refuse(
                    state.keys().directory() + " holds other keys than the cell's; name a new directory with --keys");
        }
        state.staying().stream()
                .filter(CertificateSteps::hasOwnPaths)
                .forEach(host ->
                        plan.refuse(host.name() + " has its own paths in security.tls; replace these files yourself"));
        state.leaving().stream()
                .filter(host -> Reachability.incarnation(state, host) == AgentView.MachineState.LIVING)
                .forEach(host -> plan.refuse(CHANGE + " would cut off " + host.name() + ", which is not in the cell"
                        + " file. Remove that host before or afterwards"));
    }

    private static boolean isRestartDue(SurveyedHost host) {
        return host.isRestartDue("agent") || (host.isCoordinator() && host.isRestartDue("coordinator"));
    }

    private boolean hasNewCertificates(SurveyedHost host) {
        X509Certificate authority =
                KeyState.certificates(state.keys().authority()).get(0);
        // The coordinator's is written last.
        return KeyState.certificates(host.text(host.isCoordinator() ? "tls/coordinator.pem" : "tls/host.pem")).stream()
                .anyMatch(own -> own.getIssuerX500Principal().equals(authority.getSubjectX500Principal()));
    }

    private void pass(String what, EtcdSteps.Stage stage, Predicate<SurveyedHost> needed, Script script, Plan plan) {
        for (SurveyedHost host : state.staying().stream().filter(needed).toList()) {
            Plan.Action restart = AgentSteps.restart(state, host, plan);
            plan.step(what + " on " + host.name() + ", and restart its services", MEANWHILE, tools -> {
                tools.run(
                        host,
                        CertificateSteps.restartsDue(host)
                                + new EtcdSteps(state).follow(stage, host, tools.keys())
                                + script.of(host, tools.keys()));
                restart.run(tools);
                if (host.isCoordinator()) {
                    CoordinatorSteps.setup(tools).restart(host.host());
                }
            });
        }
    }

    /** What the hosts have of a key directory. */
    private Map<String, String> kept(Plan.Tools tools) {
        // Near the end of a rotation, only some hosts have the old MAC key.
        SurveyedHost source = state.staying().stream()
                .filter(host ->
                        !host.survey().values("mac.key").equals(host.survey().values(CellKeys.NEXT_MAC_KEY)))
                .findFirst()
                .orElse(state.reference());
        Map<String, String> files = new LinkedHashMap<>();
        if (state.keys().macKey().isEmpty()) {
            String key = tools.run(source, "cat " + GeneratedFiles.ETC + "mac.key");
            String next = tools.shell().read(source.host(), GeneratedFiles.ETC + CellKeys.NEXT_MAC_KEY);
            if (!next.isEmpty() && !next.equals(key)) {
                files.put(CellKeys.NEXT_MAC_KEY, next);
            }
            files.put("mac.key", key);
        }
        files.put("ssh.key", tools.run(source, "cat " + GeneratedFiles.ETC + "ssh.key"));
        files.put("ssh.key.pub", tools.run(source, "ssh-keygen -y -f " + GeneratedFiles.ETC + "ssh.key"));
        for (SurveyedHost host : new CoordinatorSteps(state).existing()) {
            String token = tools.run(host, "cat ~/.config/quorumfence/token 2>/dev/null || true");
            String line = "admin operate sha256:" + CellKeys.digest(token.strip());
            if (host.text("tokens").lines().anyMatch(one -> one.startsWith(line))) {
                files.put("admin.token", token);
            }
        }
        files.put(
                CellKeys.RETIRED,
                state.keys().retired()
                        + state.staying().stream()
                                .map(host -> host.text(CA).strip() + "\n")
                                .distinct()
                                .collect(Collectors.joining()));
        return files;
    }
}
