package io.quorumfence.coordinator.cloudstack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Answers as a real CloudStack 4.19.1.2 did after h1 had died. Lists that were not recorded are empty. */
public final class RealReplies implements ManagementLink {
    /** CloudStack's HA had failed to restart it. */
    public static final VmId VM = VmId.of("bd4295e4-5f1b-4b72-8c55-0d2074f28d8d");

    /** Listed after the recorded events, because that server put the newest last. */
    public final List<JsonObject> laterEvents = new CopyOnWriteArrayList<>();

    public volatile String hosts = "listHosts-degraded";

    /** Whether the VM still runs on h1, and each host has the capacity that a real 4.22.1.0 listed. */
    public volatile boolean isBeforeFailure;

    @Override
    public Future<JsonObject> send(String command, Map<String, String> query) {
        if (isBeforeFailure && List.of("listHosts", "listVirtualMachines").contains(command)) {
            return Future.succeededFuture(beforeFailure(command, query));
        }
        return Future.succeededFuture(
                switch (command) {
                    case "listHosts" -> recorded(hosts);
                    case "listAnnotations" -> recorded(command);
                    case "listVirtualMachines" ->
                        query.containsKey("id")
                                ? recorded(VM.toString().equals(query.get("id")) ? command : "unknown-vm")
                                : made(new JsonObject());
                    case "listEvents" ->
                        "Host".equals(query.get("resourcetype"))
                                ? recorded("listEvents-host")
                                : events(query.getOrDefault("type", ""));
                    case "queryAsyncJobResult" -> recorded("queryAsyncJobResult-declare");
                    case "declareHostAsDegraded" ->
                        made(JsonObject.of("jobid", "a780a933-8db5-4eca-b3ed-fc93b5891cd9"));
                    case "startVirtualMachine" -> made(JsonObject.of("errorcode", 530, "errortext", "No capacity"));
                    case "listCapabilities" ->
                        made(JsonObject.of("capability", JsonObject.of("cloudstackversion", "4.19.1.2")));
                    case "listApis" -> made(JsonObject.of("api", List.of(JsonObject.of("name", query.get("name")))));
                    default -> made(new JsonObject());
                });
    }

    @Override
    public Future<?> pause(long ms) {
        return Future.succeededFuture();
    }

    private static JsonObject beforeFailure(String command, Map<String, String> query) {
        JsonObject newer =
                recordedAt("4.22.1.0/" + command).getJsonObject(command.toLowerCase(Locale.ROOT) + "response");
        if (command.equals("listHosts")) {
            JsonObject host = ManagementApi.items(newer, "host").get(0);
            return made(JsonObject.of(
                    "host",
                    Stream.of("h1", "h2", "h3")
                            .map(name -> host.copy().put("id", name).put("name", name))
                            .toList()));
        }
        JsonObject vm = ManagementApi.items(newer, "virtualmachine").get(0);
        vm.put("id", VM.toString()).put("hostid", "h1");
        return made(JsonObject.of("virtualmachine", "h1".equals(query.get("hostid")) ? List.of(vm) : List.of()));
    }

    private JsonObject events(String type) {
        List<JsonObject> real =
                ManagementApi.items(recorded("listEvents-vm").getJsonObject("listeventsresponse"), "event");
        return made(JsonObject.of(
                "event",
                Stream.concat(real.stream(), laterEvents.stream())
                        .filter(event -> type.equals(event.getString("type")))
                        .toList()));
    }

    private static JsonObject made(JsonObject content) {
        return JsonObject.of("response", content);
    }

    private static JsonObject recorded(String name) {
        return recordedAt("4.19.1.2/" + name);
    }

    /** @param path begins with the release */
    static JsonObject recordedAt(String path) {
        try (InputStream file = RealReplies.class.getResourceAsStream("/cloudstack-" + path + ".json")) {
            return new JsonObject(new String(file.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
