package io.quorumfence.coordinator.api;

import io.quorumfence.config.DurationText;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.model.CellId;
import io.quorumfence.model.Permit;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A start request with its names resolved, and the fields that the gate's other requests share with it. */
record StartRequestBody(String requestId, StartQuestion question, long waitMs) {
    static final long WAIT_MAX_MS = 60_000;
    private static final Pattern REQUEST_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:-]{0,63}");

    static StartRequestBody of(Requests.Start body, Names known) throws Refused {
        CellId cell = cell(body.cell());
        Names names = known.in(cell);
        StartQuestion question = new StartQuestion(
                names.vm(body.vm()),
                names.host(body.lastHost()),
                names.host(body.destination()),
                names.hosts(body.siblings()),
                cell,
                Objects.requireNonNullElse(body.priority(), 0));
        if (question.siblings().contains(question.lastHost())) {
            throw new Refused("field 'siblings' names the last host itself");
        }
        return new StartRequestBody(requestId(body.requestId()), question, waitMs(body.waitFor()));
    }

    static @Nullable CellId cell(@Nullable String text) throws Refused {
        try {
            return text == null ? null : new CellId(text);
        } catch (IllegalArgumentException e) {
            throw new Refused("field 'cell' must be a cell id, not '" + shown(String.valueOf(text)) + "'");
        }
    }

    /** A random one if the caller gave none. */
    static String requestId(@Nullable String id) throws Refused {
        if (id == null) {
            return UUID.randomUUID().toString();
        }
        if (!isRequestId(id)) {
            throw new Refused("field 'requestId' must be 1 to 64 letters, digits, dots, colons, dashes or underscores");
        }
        if (Permit.isReserved(id)) {
            throw new Refused("field 'requestId' must not begin with " + Permit.START_CLAIM + ", " + Permit.RUN_CLAIM
                    + " or " + Permit.MOVE_CLAIM + ", which are for the hosts' own claims; choose another");
        }
        return id;
    }

    static boolean isRequestId(String id) {
        return REQUEST_ID.matcher(id).matches();
    }

    /** A wait such as {@code 20s}; at most one minute. */
    static long waitMs(@Nullable String text) throws Refused {
        if (text == null) {
            return 0;
        }
        long ms = DurationText.read(text).map(Duration::toMillis).orElse(-1L);
        if (ms < 0 || ms > WAIT_MAX_MS) {
            throw new Refused("wait must be a span such as 500ms or 20s, at most 60s, not '" + shown(text) + "'");
        }
        return ms;
    }

    static String shown(String text) {
        String line = text.replaceAll("\\p{Cntrl}", "?");
        return line.length() <= 60 ? line : line.substring(0, 60) + "...";
    }
}
