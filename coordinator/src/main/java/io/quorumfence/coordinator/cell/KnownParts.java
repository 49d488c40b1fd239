package io.quorumfence.coordinator.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmList;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.quorumfence.wire.api.StatusMessage;
import io.quorumfence.wire.api.StatusParts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the {@link StatusParts} that a cell's agents have sent lately, so that a poll need not fetch unchanged
 * lists again. Belongs to one event loop.
 */
public final class KnownParts {
    /** All parts of the largest cell, and few enough for a request's header. */
    private static final int KEPT = 448;

    private static final String MISSING = "a part of the status is missing or has a malformed digest";
    private static final Pattern DIGEST = Pattern.compile("[0-9a-z]{1,13}");

    private final Map<String, Part> parts = new LinkedHashMap<>(2 * KEPT, 1, true);

    /** Only the host itself is told the digest of its own VMs, so that the header stays short. */
    private final Map<HostId, StatusParts.Own> ownVms = new HashMap<>();

    /** The digests in the latest status of each host. Others would only lengthen every request. */
    private final Map<HostId, Set<String>> inUse = new HashMap<>();

    /** One of the two is empty. */
    private record Part(List<PermitView> permits, VmList vms) {}

    /** The lists that a status has in its parts instead of in their places. */
    public record Lists(
            Optional<List<PermitView>> permits, Map<HostId, VmList> vms, Optional<List<StatusMessage.Vm>> own) {
        public static final Lists NONE = new Lists(Optional.empty(), Map.of(), Optional.empty());
    }

    Poll poll(HostId host) {
        return new Poll(host, Map.copyOf(parts));
    }

    /** One request and its answer. It keeps the parts that it named, whatever other answers push out meanwhile. */
    final class Poll {
        private final HostId host;
        private final Map<String, Part> named;
        private final Optional<StatusParts.Own> namedOwn;

        private Poll(HostId host, Map<String, Part> named) {
            this.host = host;
            namedOwn = Optional.ofNullable(ownVms.get(host));
            this.named = named;
        }

        String header() {
            StringJoiner header = new StringJoiner(",").add(StatusParts.READS_OWN);
            namedOwn.ifPresent(own -> header.add(own.digest()));
            named.keySet().forEach(header::add);
            return header.toString();
        }

        Lists lists(JsonNode status) throws InvalidMessage, UnreadableAnswer {
            if (!status.has(StatusParts.FIELD)) {
                return Lists.NONE;
            }
            StatusParts sent = Messages.readResponse(status.get(StatusParts.FIELD), StatusParts.class);
            List<PermitView> permits = new ArrayList<>();
            for (StatusParts.Permits part : sent.permits()) {
                permits.addAll(take(
                                part.digest(),
                                Optional.ofNullable(part.rows()).map(rows -> new Part(rows, VmList.UNKNOWN)))
                        .permits());
            }
            Map<HostId, VmList> vms = new HashMap<>();
            for (StatusParts.Vms part : sent.vms()) {
                Optional<Part> content =
                        Optional.ofNullable(part.ids()).map(ids -> new Part(List.of(), new VmList(ids, true)));
                vms.put(part.host(), take(part.digest(), content).vms());
            }
            inUse.put(
                    host,
                    Stream.concat(
                                    sent.permits().stream().map(StatusParts.Permits::digest),
                                    sent.vms().stream().map(StatusParts.Vms::digest))
                            .collect(Collectors.toSet()));
            parts.keySet().removeIf(digest -> inUse.values().stream().noneMatch(used -> used.contains(digest)));
            return new Lists(sent.permits().isEmpty() ? Optional.empty() : Optional.of(permits), vms, own(sent.own()));
        }

        private Optional<List<StatusMessage.Vm>> own(StatusParts.@Nullable Own sent) throws UnreadableAnswer {
            if (sent == null) {
                return Optional.empty();
            }
            StatusParts.Own whole = (sent.rows() == null ? namedOwn : Optional.of(sent))
                    .filter(own -> own.digest().equals(sent.digest())
                            && DIGEST.matcher(own.digest()).matches())
                    .orElseThrow(() -> new UnreadableAnswer(MISSING));
            ownVms.put(host, whole);
            return Optional.ofNullable(whole.rows());
        }

        private Part take(String digest, Optional<Part> sent) throws UnreadableAnswer {
            Part part = sent.orElse(named.get(digest));
            if (part == null || !DIGEST.matcher(digest).matches()) {
                throw new UnreadableAnswer(MISSING);
            }
            parts.put(digest, part);
            if (parts.size() > KEPT) {
                parts.remove(parts.keySet().iterator().next());
            }
            return part;
        }
    }
}
