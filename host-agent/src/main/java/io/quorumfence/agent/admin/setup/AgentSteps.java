package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.Finding;
import io.quorumfence.agent.admin.doctor.HostReport;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Plans each member's agent.yaml, and the restart that puts it in force. Pure. */
record AgentSteps(SurveyedCell state, ApplyOptions options) {
    static final String RESTART_NOTE =
            "Agents restart one at a time, and VMs keep running. For the seconds of a restart,"
                    + " that host starts no VM and does not vote, so a failover may wait.";

    private static final String SHADOW = "shadow";
    private static final String ENFORCE = "enforce";

    /** The agent.yaml that a host should have, apart from a change of storages or of the MAC key. */
    Settings wanted(SurveyedHost host) {
        Settings present = state.isNewcomer(host) ? state.reference().agent() : host.agent();
        // An existing cell does not begin to move VMs off lost disks unless its file says so.
        boolean movesVms = present.text("selfFence.scope").equals("lost-storage");
        Settings wanted = new GeneratedFiles(state.file())
                .agentSettings(host.host(), List.of(), movesVms)
                .withList("members", members(present));
        // A new host gets its key files at the usual paths, and those of a rotation that has begun.
        wanted = state.isNewcomer(host)
                ? wanted.taking(MacKeySteps.WRITING, present).taking(MacKeySteps.ACCEPTED, present)
                : wanted.taking("security", present);
        if (StorageSteps.differ(present, state.file())) {
            wanted = wanted.taking("storages", present);
        }
        return withModes(wanted, present, host);
    }

    /** What the cell file leaves open stays as it is, but the hook follows a change of the mode. */
    private Settings withModes(Settings wanted, Settings present, SurveyedHost host) {
        String mode = state.file().options().mode().orElse(mode(present));
        Settings given = state.file().agentOf(host.host());
        Settings next = mode.equals(mode(present)) ? wanted.taking("mode", present) : wanted.with("mode", mode);
        if (given.get("hook.mode").isPresent()) {
            return next.taking("hook.mode", given);
        }
        return mode.equals(mode(present))
                ? next.taking("hook.mode", present)
                : next.with("hook.mode", usualHookMode(next));
    }

    static String usualHookMode(Settings agent) {
        return mode(agent).equals(SHADOW) ? "off" : ENFORCE;
    }

    private static String mode(Settings agent) {
        return agent.text("mode").toLowerCase(Locale.ROOT).equals(SHADOW) ? SHADOW : ENFORCE;
    }

    /** A member's entry stays as it is, so that no pinned ssh host key is replaced unseen. */
    private List<Settings> members(Settings present) {
        return Stream.concat(
                        state.recorded().stream(), state.newcomers().stream().map(SurveyedHost::name))
                .distinct()
                .map(name -> state.hosts().stream()
                        .filter(host -> host.name().equals(name))
                        .findFirst()
                        .map(host -> entry(host, present))
                        .orElseGet(() -> entry(name, present)
                                .filter(SurveyedCell::isRemoved)
                                .orElse(Settings.NONE.with("host", name).with("removed", true))))
                .toList();
    }

    private Settings entry(SurveyedHost host, Settings present) {
        return Stream.of(present, state.reference().agent())
                .filter(any -> !state.isNewcomer(host))
                .flatMap(agent -> entry(host.name(), agent).stream())
                .filter(entry -> !SurveyedCell.isRemoved(entry))
                .findFirst()
                .orElseGet(() -> Settings.of(GeneratedFiles.member(
                        host.host(), host.survey().values("hostkey").isEmpty() ? List.of() : List.of(host.survey()))));
    }

    private static Optional<Settings> entry(String name, Settings agent) {
        return agent.list("members").stream()
                .filter(entry -> SurveyedCell.nameOf(entry).equals(name))
                .findFirst();
    }

    /** As qf cell enforce does, before the first host leaves shadow mode. */
    void checkHealth(Plan plan) {
        if (state.staying().stream().anyMatch(host -> switchesTo(ENFORCE, host))) {
            List<CellFile.Host> hosts =
                    state.staying().stream().map(SurveyedHost::host).toList();
            plan.step(
                    "run the doctor on all hosts",
                    tools -> requireHealth(
                            new CellDoctor(tools.cell(), tools.shell()).examineHosts(hosts),
                            options.ignored(),
                            tools.steps()));
            plan.note("libvirt restarts on each host where it does not call the hook yet. Migrate no VM meanwhile.");
        }
    }

    private boolean switchesTo(String mode, SurveyedHost host) {
        return !mode(host.agent()).equals(mode) && mode(wanted(host)).equals(mode);
    }

    /** @param renewed hosts whose agents must restart for new certificates */
    void configure(List<SurveyedHost> renewed, Plan plan) {
        for (SurveyedHost host : state.staying()) {
            FileChange change = new FileChange(
                    host,
                    "agent",
                    wanted(host),
                    agent -> agent.with("members", null).with("security", null));
            change.describe(options.overwrite(), plan);
            Optional<String> keeperUnit = change.isNeeded() ? checked(change, plan) : Optional.empty();
            LostProtection.ofAgent(host, change.wanted(), plan);
            Optional<String> stale = change.isNeeded() ? Optional.empty() : whyStale(host, plan);
            stale.ifPresent(why -> plan.differs(host.name(), why));
            if (change.isNeeded() || stale.isPresent() || renewed.contains(host)) {
                plan.note(RESTART_NOTE);
                Plan.Action restart = restart(state, host, plan);
                String verb = host.runs("agent") ? "restart" : "start";
                plan.step(
                        (change.isNeeded() ? "change agent.yaml and " : "") + verb + " the agent on " + host.name(),
                        tools -> {
                            keeperUnit.ifPresent(tools.agent(host)::setKeeperUnit);
                            change.make(tools);
                            restart.run(tools);
                        });
            } else if (change.isUnrecorded()) {
                plan.step("note the present agent.yaml of " + host.name() + " as applied", change::make);
            }
        }
    }

    /** Plans one edit of a host's agent.yaml, which keeps all else in that file, and the restart for it. */
    static void amend(SurveyedCell state, SurveyedHost host, String what, UnaryOperator<String> edit, Plan plan) {
        String before = host.text("agent.yaml");
        String after = edit.apply(before);
        boolean lacksHook = host.view()
                .filter(view -> view.alerts().contains(AlertCode.HOOK_NOT_IN_FORCE.code()))
                .isPresent();
        if (after.equals(before) && !lacksHook && whyStale(host, plan).isEmpty()) {
            plan.step(
                    "confirm that " + host.name() + " has joined",
                    tools -> tools.steps().say(tools.agent(host).await()));
            return;
        }
        LostProtection.ofAgent(host, Settings.parse(after).orElseThrow(), plan);
        plan.note(RESTART_NOTE);
        Plan.Action restart = restart(state, host, plan);
        plan.step(what + " on " + host.name() + ", and restart its agent", tools -> {
            tools.agent(host).file().editText(edit);
            restart.run(tools);
        });
    }

    /** Restarts an agent once that is safe, and waits until its host is back. */
    static Plan.Action restart(SurveyedCell state, SurveyedHost host, Plan plan) {
        lastingObstacle(state, host)
                .ifPresent(why -> plan.refuse("the agent of " + host.name() + " would have to restart, but " + why
                        + ". Changes that leave its agent.yaml alone can be applied now"));
        return tools -> tools.steps().say(tools.agent(host).restart());
    }

    /** A plan that starts another agent or removes a host can give this host its majority before the restart. */
    private static Optional<String> lastingObstacle(SurveyedCell state, SurveyedHost host) {
        List<SurveyedHost> others =
                state.staying().stream().filter(other -> !other.equals(host)).toList();
        boolean mayPass = others.stream()
                        .anyMatch(other -> !other.runs("agent")
                                || other.view().filter(AgentView::joined).isEmpty())
                || (!others.isEmpty() && !state.leaving().isEmpty());
        return host.view()
                .filter(view -> !mayPass && !view.hostMajority() && !view.fencing())
                .flatMap(view -> view.restartObstacle(host.name(), true));
    }

    private static Optional<String> whyStale(SurveyedHost host, Plan plan) {
        if (!host.runs("agent")) {
            return Optional.of("the agent is not running");
        }
        if (host.isRestartDue("agent")
                || host.report().filter(report -> !report.loaded()).isPresent()) {
            return Optional.of("the agent has not restarted since its files changed");
        }
        Optional<AgentReport> behind = host.report().filter(AgentReport::behind);
        if (behind.filter(AgentReport::armed).isPresent()) {
            plan.note(host.name(), afterDrain("its new deadlines, action or watchdog"));
            return Optional.empty();
        }
        return behind.map(report -> "new deadlines, action or watchdog have waited for a drain");
    }

    private static String afterDrain(String settings) {
        return "an armed host takes " + settings + " only after a drain. When it suits you, drain it and repeat this"
                + " command.";
    }

    /** Refuses what a running cell cannot take. Returns the keeper's unit if that changes. */
    private Optional<String> checked(FileChange change, Plan plan) {
        SurveyedHost host = change.host();
        AgentConfig next;
        try {
            next = parse(change.wanted());
        } catch (StartException e) {
            plan.refuse(host.name() + ": " + e.getMessage());
            return Optional.empty();
        }
        AgentConfig now;
        try {
            now = parse(change.present());
        } catch (StartException invalidEdit) {
            return Optional.empty();
        }
        if (!now.ports().equals(next.ports())
                || !now.run().equals(next.run())
                || !now.journal().equals(next.journal())
                || !now.cell().planes().equals(next.cell().planes())) {
            plan.refuse("ports, run, journal and the networks cannot change while the cell runs; put the values of "
                    + state.reference().name() + " into the cell file");
        }
        List<String> held = held(now, next);
        if (!held.isEmpty() && host.report().map(AgentReport::armed).orElse(true)) {
            plan.note(host.name(), afterDrain(Phrases.list(held)));
        }
        return Optional.of(GeneratedFiles.keeperUnit(next))
                .filter(unit -> !unit.equals(GeneratedFiles.keeperUnit(now)));
    }

    /** What an armed host has promised its peers. */
    private static List<String> held(AgentConfig now, AgentConfig next) {
        List<String> held = new ArrayList<>();
        if (!now.cell().deadlines().equals(next.cell().deadlines())) {
            held.add("the new deadlines");
        }
        if (now.cell().action() != next.cell().action()) {
            held.add("the new selfFence.action");
        }
        if (now.cell().watchdog() != next.cell().watchdog()
                || !now.watchdogPath().equals(next.watchdogPath())) {
            held.add("the new watchdog");
        }
        return held;
    }

    private static AgentConfig parse(Settings agent) {
        return GeneratedFiles.parse("agent.yaml", GeneratedFiles.dump("agent", agent.tree()));
    }

    static void requireHealth(List<HostReport> reports, Set<String> ignored, Steps steps) {
        Set<String> failed = new TreeSet<>();
        for (HostReport report : reports) {
            if (report.exitCode() > 0) {
                steps.say(report.host());
            }
            report.findings().stream()
                    .filter(finding -> finding.level().exitCode() > 0)
                    .forEach(finding -> {
                        steps.say(finding.shown());
                        if (finding.level() == Finding.Level.FAIL && !ignored.contains(finding.check())) {
                            failed.add(finding.check());
                        }
                    });
        }
        if (!failed.isEmpty()) {
            throw new StartException("nothing was changed: correct the failures above, or accept them with --ignore "
                    + String.join(",", failed));
        }
    }
}
