package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.Finding;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.recovery.GuestCpu;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Asks a coordinator for the plan of each host's drain, and names the VMs that stay because of their CPU features. */
final class CpuFindings {
    private static final String CHECK = "migration-cpu";

    /** Prints one plan on each line. Exit code 1 says that a VM would stay. */
    private static final String PLANS = """
            for host in %s; do
                plan=$(qf plan --cell %s --drain "$host" -o json) || [ $? -eq 1 ]
                printf %%s "$plan" | tr -d '\\n'
                echo
            done
            """;

    private CpuFindings() {}

    /** From the first of these hosts on which {@code qf plan} works. */
    static List<Finding> of(CellFile cell, List<CellFile.Host> coordinators, RemoteShell shell) {
        String script = PLANS.formatted(
                cell.hosts().stream()
                        .map(host -> Scripts.quoted(host.id().value()))
                        .collect(Collectors.joining(" ")),
                Scripts.quoted(cell.cell().value()));
        String failure = "no host has a coordinator";
        for (CellFile.Host coordinator : coordinators) {
            try {
                return in(shell.run(coordinator, script));
            } catch (StartException | DecodeException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        return List.of(new Finding(Finding.Level.NOTE, CHECK, "not checked: " + failure, "run qf plan --drain HOST"));
    }

    private static List<Finding> in(String plans) {
        List<Finding> findings = new ArrayList<>();
        for (String plan : plans.lines().toList()) {
            for (Object planned : new JsonObject(plan).getJsonArray("vms", new JsonArray())) {
                if (planned instanceof JsonObject vm
                        && vm.getString("detail", "").contains(GuestCpu.LACKS)) {
                    findings.add(new Finding(
                            Finding.Level.WARN,
                            CHECK,
                            vm.getString("name") + " cannot migrate from " + vm.getString("host") + ": "
                                    + vm.getString("detail").replace(" (" + GuestCpu.REMEDY + ")", ""),
                            GuestCpu.REMEDY));
                }
            }
        }
        return findings.isEmpty()
                ? List.of(new Finding(Finding.Level.OK, CHECK, "CPU features keep no VM on its host", ""))
                : findings;
    }
}
