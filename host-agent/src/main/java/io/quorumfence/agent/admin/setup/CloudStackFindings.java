package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.Finding;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Has a coordinator check its CloudStack for {@code qf doctor}, because only coordinators have the API keys. */
final class CloudStackFindings {
    private static final String CHECK = """
            grep -Eqs '^([^#]*[ {,])?"?cloudstack"? *:' %s || exit 0
            # Its own address comes first. Without the option, qf would go on to another coordinator.
            own=$(grep -hs '^http' ~/.config/quorumfence/coordinator /etc/quorumfence/coordinators | head -n 1)
            qf cloudstack -o json ${own:+--coordinator "$own"} || [ $? -eq 1 ]
            """.formatted(GeneratedFiles.COORDINATOR);

    private CloudStackFindings() {}

    /** Each finding once, with the coordinators that report it. */
    static List<Finding> of(CellFile cell, List<CellFile.Host> coordinators, RemoteShell shell) {
        Map<Finding, List<HostId>> reporters = new LinkedHashMap<>();
        for (CellFile.Host coordinator : coordinators) {
            ask(cell, coordinator, shell)
                    .forEach(found -> reporters
                            .computeIfAbsent(found, any -> new ArrayList<>())
                            .add(coordinator.id()));
        }
        List<Finding> findings = new ArrayList<>();
        reporters.forEach((found, hosts) -> findings.add(
                new Finding(found.level(), found.check(), Phrases.list(hosts) + ": " + found.text(), found.remedy())));
        return findings;
    }

    /** None if the coordinator's file has no such section. */
    private static List<Finding> ask(CellFile cell, CellFile.Host coordinator, RemoteShell shell) {
        try {
            String page = shell.run(coordinator, CHECK);
            List<Finding> findings = new ArrayList<>();
            for (Object one : page.isBlank() ? new JsonArray() : new JsonObject(page).getJsonArray("cells")) {
                if (one instanceof JsonObject checked && cell.cell().value().equals(checked.getString("cell"))) {
                    for (Object entry : checked.getJsonArray("findings")) {
                        findings.add(((JsonObject) entry).mapTo(Finding.class));
                    }
                }
            }
            return findings;
        } catch (StartException | DecodeException e) {
            return List.of(new Finding(
                    Finding.Level.WARN,
                    "cloudstack-api",
                    "not checked: " + e.getMessage(),
                    "restart the coordinator on " + coordinator.id() + ", and run qf cloudstack there"));
        }
    }
}
