package io.quorumfence.coordinator.cli;

import io.quorumfence.config.DurationText;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code qf host evacuate HOST}: start requests for all VMs of a lost host. */
@Command(
        name = "evacuate",
        description = "Requests a permit for every VM of a failed host. Repeat it with the same --request-id to follow"
                + " the requests. Exit code 0 all allowed, 3 one was refused, 4 one is pending."
                + " It moves no VM: to empty a running host, use qf host drain.")
final class EvacuateCommand extends Subcommand.OnHost {
    @Option(
            names = "--to",
            required = true,
            split = ",",
            paramLabel = "HOST",
            description = "destination hosts; the VMs are spread over them by their UUIDs")
    private List<String> destinations = new ArrayList<>();

    @Option(names = "--place", paramLabel = "UUID=HOST", description = "one VM goes there instead; several times")
    private Map<String, String> places = new LinkedHashMap<>();

    @Option(
            names = "--vm",
            paramLabel = "UUID",
            description = "only this VM; several times; default all that are known")
    private List<String> vms = new ArrayList<>();

    @Option(names = "--priority", paramLabel = "N", description = "-1000 to 1000, default 0; the higher starts first")
    private int priority;

    @Option(names = "--first", paramLabel = "UUID", description = "this VM before the others; several times")
    private List<String> first = new ArrayList<>();

    @Option(names = "--sibling", paramLabel = "HOST", description = "a peer that the caller trusts; several times")
    private List<String> siblings = new ArrayList<>();

    @Option(names = "--request-id", paramLabel = "ID", description = "at most 27 characters; the VM's id is added")
    private @Nullable String requestId;

    @Option(names = "--wait", paramLabel = "SPAN", description = "wait for the verdicts, at most 60s; for example 30s")
    private @Nullable String wait;

    @Override
    int run() {
        Map<String, Integer> priorities = new LinkedHashMap<>();
        first.forEach(vm -> priorities.put(vm, Math.min(priority + 1, 1_000)));
        JsonObject body = ApiJson.object(new Requests.Evacuation(
                requestId,
                destinations,
                places.isEmpty() ? null : places,
                vms.isEmpty() ? null : vms,
                priority,
                priorities.isEmpty() ? null : priorities,
                siblings.isEmpty() ? null : siblings,
                wait));
        String path = path("/evacuations");
        Duration limit = wait == null ? Duration.ZERO : DurationText.read(wait).orElse(Duration.ZERO);
        return RequestCommands.printBatch(qf, qf.client().post(path, body, limit));
    }
}
