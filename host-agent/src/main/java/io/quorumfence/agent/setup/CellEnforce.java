package io.quorumfence.agent.setup;

import io.quorumfence.agent.app.StartException;
import io.quorumfence.agent.doctor.Finding;
import io.quorumfence.agent.doctor.HostReport;
import io.quorumfence.config.HookMode;
import io.quorumfence.yaml.YamlEdit;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Switches a cell from shadow mode to enforcing, one host at a time. Stops at the first host that does not return. */
public record CellEnforce(CellFile cell, RemoteShell shell, Steps steps) {
    /**
     * Checks all hosts, then switches them.
     *
     * @param ignored the checks whose failures the operator accepts
     */
    public void run(HookMode hook, Set<String> ignored) throws IOException {
        if (cell.options().mode().filter("shadow"::equals).isPresent()) {
            throw new StartException("the cell file says mode: shadow; change that, and run qf cell apply");
        }
        requireHealth(new CellDoctor(cell, shell).examine(), ignored);
        String hookMode = hook.name().toLowerCase(Locale.ROOT);
        for (CellFile.Host host : cell.hosts()) {
            RemoteAgent agent = new RemoteAgent(shell, host);
            String before = agent.config();
            String after = enforcing(host, before, hookMode);
            String what = after.equals(before) ? "confirm" : "set";
            steps.step(what + " mode: enforce and hook.mode: " + hookMode + " on " + host.id(), () -> {
                if (!after.equals(before)) {
                    agent.rewrite(after);
                }
                agent.file().editRecord(copy -> copy.with("mode", "enforce").with("hook.mode", hookMode));
                agent.apply();
                steps.say(agent.await());
            });
        }
        if (!steps.dryRun()) {
            CoordinatorSetup.awaitQuiet(ClientSetup.withExistingCoordinators(cell, shell), shell, steps);
        }
        steps.finish("Every host of " + cell.cell() + " is in mode enforce. qf status shows the cell.");
    }

    private static String enforcing(CellFile.Host host, String config, String hookMode) {
        try {
            return YamlEdit.set(YamlEdit.set(config, List.of("mode"), "enforce"), List.of("hook", "mode"), hookMode);
        } catch (IllegalArgumentException e) {
            throw new StartException(host.id() + ": agent.yaml: " + e.getMessage(), e);
        }
    }

    void requireHealth(List<HostReport> reports, Set<String> ignored) {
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
