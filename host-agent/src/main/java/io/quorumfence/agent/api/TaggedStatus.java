package io.quorumfence.agent.api;

import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.ShortStatus;
import io.quorumfence.wire.api.StatusMessage;
import io.quorumfence.wire.api.StatusTimes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latest status, with a tag that changes whenever more than its times does. It becomes JSON only for a caller that
 * lacks it, and once for all of them. Blocks; one thread at a time uses it.
 */
final class TaggedStatus {
    /** No tag of an earlier process may fit. */
    private final String process = Long.toHexString(UUID.randomUUID().getLeastSignificantBits());

    private final Supplier<StatusMessage> source;
    private @Nullable StatusMessage latest;
    private @Nullable StatusMessage timeless;
    private String times = "";
    private long serial;
    private @Nullable Map<String, @Nullable Object> fields;
    /** The record is most of a status, and changes less often. */
    private @Nullable RecordMessage record;

    private @Nullable Map<String, @Nullable Object> recordFields;

    TaggedStatus(Supplier<StatusMessage> source) {
        this.source = source;
    }

    /** Takes a new status, and returns its tag. */
    String take() {
        latest = source.get();
        fields = null;
        StatusTimes.Split split = StatusTimes.split(latest);
        if (!split.timeless().equals(timeless)) {
            timeless = split.timeless();
            serial++;
        }
        times = split.times();
        return process + "-" + serial;
    }

    Buffer times() {
        return Buffer.buffer(times);
    }

    /** @param parts as for {@link ShortStatus#of} */
    Buffer json(@Nullable String parts) {
        if (fields == null) {
            StatusMessage status = Objects.requireNonNull(latest, "no status was taken");
            RecordMessage now = status.record();
            if (!Objects.equals(now, record)) {
                recordFields = now == null ? null : Messages.toMap(now);
                record = now;
            }
            fields = Messages.toMap(status.with(status.vms(), null, status.alerts()));
            fields.put("record", recordFields);
        }
        return Json.encodeToBuffer(ShortStatus.of(fields, parts));
    }
}
