package io.quorumfence.agent.storage;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Asks etcd's members whether they keep their majority without those on this host. One thread uses it. */
public final class EtcdRedundancy {
    public static final String NAME = "etcd";

    /** etcd itself refuses requests to a member that has this many entries left to apply. */
    private static final long BEHIND_MAX = 5_000;

    private final List<String> endpoints;
    private final Predicate<String> isOwn;
    private final EtcdClient client;

    public EtcdRedundancy(RemoteStorage.Etcd etcd) {
        this(etcd, EtcdRedundancy::hasAddress);
    }

    EtcdRedundancy(RemoteStorage.Etcd etcd, Predicate<String> isOwn) {
        this.isOwn = isOwn;
        endpoints = etcd.endpoints();
        client = new EtcdClient(etcd);
    }

    /** Whether an endpoint has an address of this host. Blocks while names are resolved. */
    public boolean isHere() {
        return endpoints.stream().anyMatch(isOwn);
    }

    private static boolean hasAddress(String endpoint) {
        try {
            return NetworkInterface.getByInetAddress(
                            InetAddress.getByName(URI.create(endpoint).getHost()))
                    != null;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Blocks. Empty if no member on this host works, because the others then lose nothing with it. */
    public Optional<Redundancy> ask() throws IOException {
        Map<String, JsonNode> working = new HashMap<>();
        for (String endpoint : endpoints) {
            status(endpoint).ifPresent(status -> working.put(endpoint, status));
        }
        long newest = working.values().stream()
                .mapToLong(status -> status.path("raftIndex").asLong())
                .max()
                .orElseThrow(() -> new IOException(
                        "the host reaches no member that has a leader; check the members and their network"));
        working.values()
                .removeIf(status -> newest - status.path("raftAppliedIndex").asLong(newest) > BEHIND_MAX);
        List<String> own = working.keySet().stream().filter(isOwn).toList();
        if (own.isEmpty()) {
            return Optional.empty();
        }
        Set<String> voters = voters(own.get(0));
        if (voters.size() > endpoints.size()) {
            throw new IOException("it has " + voters.size() + " members, and the storage names only "
                    + Phrases.count(endpoints.size(), "endpoint") + "; list all members there");
        }
        Set<String> all = new HashSet<>();
        Set<String> here = new HashSet<>();
        List<String> missing = new ArrayList<>(endpoints);
        working.forEach((endpoint, status) -> {
            String id = status.at("/header/member_id").asText();
            if (voters.contains(id)) {
                missing.remove(endpoint);
                all.add(id);
                if (own.contains(endpoint)) {
                    here.add(id);
                }
            }
        });
        String why = missing.isEmpty()
                ? "it would lose its majority, with " + here.size() + " of " + Phrases.count(voters.size(), "member")
                        + " on one host"
                : "it would lose its majority, because " + Phrases.list(missing) + " "
                        + Phrases.agreeing(missing.size(), "does", "do") + " not take part";
        return here.isEmpty()
                ? Optional.empty()
                : Optional.of(Redundancy.of(NAME, (all.size() - (voters.size() / 2 + 1)) / here.size(), why, null));
    }

    /** Empty unless the member follows a leader. */
    private Optional<JsonNode> status(String endpoint) {
        try {
            return Optional.of(client.ask(endpoint, "maintenance/status")).filter(status -> status.has("leader"));
        } catch (IOException down) {
            return Optional.empty();
        }
    }

    private Set<String> voters(String endpoint) throws IOException {
        Set<String> ids = new HashSet<>();
        for (JsonNode member : client.ask(endpoint, "cluster/member/list").path("members")) {
            if (!member.path("isLearner").asBoolean()) {
                ids.add(member.path("ID").asText());
            }
        }
        return ids;
    }
}
