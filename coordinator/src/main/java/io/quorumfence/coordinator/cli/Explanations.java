package io.quorumfence.coordinator.cli;

import static io.quorumfence.coordinator.cli.Screens.objects;

import io.quorumfence.coordinator.core.Reason;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The coordinator's answers as plain sentences. Pure. */
final class Explanations {
    private Explanations() {}

    static String hostState(JsonObject host) {
        String state = host.getString("state");
        String meaning = switch (state) {
            case "joined" -> "is a member of the cell";
            case "starting", "joining" -> "is joining the cell and cannot take VMs yet";
            case "latched" -> "has lost its lease and must join again before it takes VMs";
            case "silent" -> "does not answer the coordinator, and no host reports it as failed";
            case "suspected" -> "is suspected: another host no longer sees it on storage or network";
            case "claimed" -> "is being fenced; its VMs must wait for the proof";
            case "proven-gone" -> "is fenced; its protected VMs may start elsewhere";
            case "shut-down" -> "was shut down in an orderly way";
            case "expected" -> "was added to the cell and has not joined yet";
            case "leaving" -> "is being removed from the cell";
            case "removed" -> "was removed from the cell";
            default -> "is " + state;
        };
        return "Host " + host.getString("host") + " " + meaning + ".";
    }

    static List<String> host(JsonObject host) {
        List<String> lines = new ArrayList<>(List.of(hostState(host)));
        JsonObject own = host.getJsonObject("own");
        if (own == null) {
            lines.add("Its agent gives no usable answer: " + host.getString("agentDetail", "not asked yet") + ".");
        } else {
            int vms = host.getJsonArray("vms").size();
            lines.add("It has " + (host.getBoolean("vmsComplete") ? "" : "at least ") + vms
                    + (vms == 1 ? " VM." : " VMs."));
            lines.add(
                    host.getBoolean("leaseLive")
                            ? "Its lease has " + Screens.span(host.getLong("leaseRemainingMs")) + " left."
                            : "It holds no lease.");
            objects(own, "storages").stream()
                    .filter(lane -> !lane.getString("state").equals("ok"))
                    .forEach(lane -> lines.add("Its storage " + lane.getString("id") + " is in state "
                            + lane.getString("state") + Screens.text(lane, "detail", ": ") + "."));
            objects(own, "alerts")
                    .forEach(alert -> lines.add(
                            "It raises alert " + alert.getString("code") + ": " + alert.getString("text") + "."));
        }
        objects(host, "seenBy").forEach(seen -> lines.add(observer(seen)));
        outlook(host).ifPresent(lines::add);
        objects(host, "claims").forEach(claim -> lines.add(claim(claim)));
        return lines;
    }

    private static String observer(JsonObject seen) {
        return "Host " + seen.getString("who") + " " + sighting(seen.getLong("storageAgeMs"), "storage") + " and "
                + sighting(seen.getLong("networkAgeMs"), "the network")
                + (seen.getBoolean("suspected")
                        ? ", and suspects it"
                                + Screens.text(seen, "lastRefusal", "; its last fencing attempt ended with ")
                        : "")
                + ".";
    }

    private static String sighting(@Nullable Long ageMs, String where) {
        return ageMs == null ? "never saw it on " + where : "saw it on " + where + " " + Screens.span(ageMs) + " ago";
    }

    /** Whether the host's self-fencing can be relied on; empty where there is nothing left to fence. */
    static Optional<String> outlook(JsonObject host) {
        List<JsonObject> rungs = objects(host, "seenBy").stream()
                .map(seen -> seen.getJsonObject("timeRung"))
                .toList();
        if (rungs.isEmpty()
                || Set.of("proven-gone", "shut-down", "removed", "expected").contains(host.getString("state"))) {
            return Optional.empty();
        }
        String subject = "Host " + host.getString("host");
        if (Screens.isIdle(host)) {
            return Optional.of(subject + " is idle. Self-fencing arms with its first protected VM.");
        }
        return Optional.of(
                rungs.stream().anyMatch(rung -> rung.getBoolean("possible"))
                        ? subject + " fences itself if its lease expires, so a failover does not need to reach it."
                        : subject + " cannot be proven fenced by waiting ("
                                + rungs.get(0).getString("reason")
                                + "). A failover needs SSH fencing, power fencing or qf host confirm-dead.");
    }

    static String claim(JsonObject claim) {
        return "Fence claim " + claim.getValue("token") + " on host " + claim.getString("suspect") + " (incarnation "
                + claim.getValue("counter") + ") is "
                + claim.getString("stage").toLowerCase(Locale.ROOT).replace('_', ' ')
                + Screens.text(claim, "rung", " by ") + Screens.text(claim, "evidence", ": ") + ".";
    }

    static String vmClass(String vmClass) {
        return switch (vmClass) {
            case "ignore" -> "It is not protected: fencing does not stop it, and it gets no permit to start elsewhere.";
            case "leaving" -> "It is returning to protection, and gets no permit until every host knows that.";
            case "best-effort" -> "Its class is best-effort: it is protected, and restarts after the other VMs.";
            default -> "Its class is protected: it gets a permit elsewhere only once it has provably stopped.";
        };
    }

    /** The start and fence verdicts of {@code /v1/decisions}, oldest first. */
    static List<JsonObject> verdicts(JsonObject history) {
        List<JsonObject> rows = new ArrayList<>(objects(history, "decisions"));
        rows.addAll(objects(history, "fenceRequests"));
        Collections.reverse(rows);
        rows.sort(Comparator.comparing(row -> Instant.parse(row.getString("at"))));
        return rows;
    }

    static String verdict(JsonObject row) {
        String wish = row.containsKey("destination")
                ? "start VM " + row.getString("vm") + " of host " + row.getString("lastHost") + " on host "
                        + row.getString("destination")
                : "fence host " + row.getString("host");
        String outcome = switch (row.getString("verdict")) {
            case "ALLOW" -> "was allowed";
            case "REFUSE" -> "was refused";
            case "PENDING" -> "had to wait";
            default -> "was cancelled";
        };
        return "Request " + row.getString("id") + " to " + wish + " " + outcome + Screens.text(row, "at", " at ") + " ("
                + row.getString("reason") + "): " + row.getString("detail", row.getString("awaiting")) + ".";
    }

    /** The evidence behind a verdict, and for a refusal the remedy. */
    static List<String> grounds(JsonObject row) {
        List<String> lines = new ArrayList<>();
        for (JsonObject seen : objects(row, "evidence")) {
            Long ageMs = seen.getLong("ageMs");
            lines.add("Evidence from " + seen.getString("who") + " about host " + seen.getString("host") + ": "
                    + seen.getString("saw") + Screens.text(seen, "plane", " on ")
                    + (ageMs == null ? "" : ", " + Screens.span(ageMs) + " earlier") + ".");
        }
        Arrays.stream(Reason.values())
                .filter(reason -> row.getString("verdict").equals("REFUSE")
                        && reason.code().equals(row.getString("reason")))
                .forEach(reason -> lines.add("What would change the answer: " + reason.wouldChange() + "."));
        return lines;
    }
}
