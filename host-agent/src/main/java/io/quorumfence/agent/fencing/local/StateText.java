package io.quorumfence.agent.fencing.local;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Promise;
import io.quorumfence.wire.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text forms of the state files. The incarnation and the barrier are read by the fence helper too. Reading is
 * strict: what is not exactly as it was written is refused by an {@link IllegalArgumentException}.
 */
final class StateText {
    private static final Pattern INCARNATION = Pattern.compile("boot=(\\S+)\ncounter=(\\d+)\njoined=(true|false)\n");
    private static final Pattern PROMISE =
            Pattern.compile("promise token=(\\d+) suspect=(\\S+) counter=(\\d+) record=(\\d+)");
    private static final Pattern BARRIER = Pattern.compile("(?s)token=(\\d+)\n.*");
    private static final Pattern CLEARED = Pattern.compile("counter=(\\d{1,18})\n");
    private static final String PROMISES_HEAD = "quorumfence promises v1 boot=";
    private static final String PROMISES_END = "end sha256=";

    private StateText() {}

    static String ofIncarnation(Incarnation incarnation, boolean joined) {
        return "boot=" + incarnation.bootId() + "\ncounter=" + incarnation.counter() + "\njoined=" + joined + "\n";
    }

    static StoredBootFacts.StoredIncarnation incarnation(String text) {
        Matcher matcher = INCARNATION.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not an incarnation");
        }
        Incarnation incarnation = new Incarnation(Long.parseLong(matcher.group(2)), UUID.fromString(matcher.group(1)));
        return new StoredBootFacts.StoredIncarnation(incarnation, Boolean.parseBoolean(matcher.group(3)));
    }

    static String ofCleared(long counter) {
        return "counter=" + counter + "\n";
    }

    static long cleared(String text) {
        Matcher matcher = CLEARED.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not an incarnation number");
        }
        return Long.parseLong(matcher.group(1));
    }

    /** The last line vouches for those before it: a list that was cut short must not read as a shorter one. */
    static String ofPromises(UUID bootId, List<Promise> promises) {
        StringBuilder text = new StringBuilder(PROMISES_HEAD).append(bootId).append('\n');
        for (Promise promise : promises) {
            text.append("promise token=")
                    .append(promise.token())
                    .append(" suspect=")
                    .append(promise.suspect())
                    .append(" counter=")
                    .append(promise.suspectCounter())
                    .append(" record=")
                    .append(promise.recordVersion())
                    .append('\n');
        }
        return text + PROMISES_END + Sha256.hex(text.toString()) + "\n";
    }

    static List<Promise> promises(String text, UUID bootId) {
        int end = text.lastIndexOf(PROMISES_END);
        if (end < 0 || !text.substring(end).equals(PROMISES_END + Sha256.hex(text.substring(0, end)) + "\n")) {
            throw new IllegalArgumentException("its checksum does not match");
        }
        List<String> lines = text.substring(0, end).lines().toList();
        if (lines.isEmpty() || !lines.get(0).equals(PROMISES_HEAD + bootId)) {
            throw new IllegalArgumentException("of another boot or another version");
        }
        List<Promise> promises = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            promises.add(promise(line));
        }
        return promises;
    }

    private static Promise promise(String line) {
        Matcher matcher = PROMISE.matcher(line);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not a promise: '" + line + "'");
        }
        return new Promise(
                new FenceToken(Long.parseLong(matcher.group(1))),
                new HostId(matcher.group(2)),
                Long.parseLong(matcher.group(3)),
                Long.parseLong(matcher.group(4)));
    }

    /** Token of a fence barrier; empty when the text is none that we know. */
    static OptionalLong barrierToken(String text) {
        Matcher matcher = BARRIER.matcher(text);
        try {
            return matcher.matches() ? OptionalLong.of(Long.parseLong(matcher.group(1))) : OptionalLong.empty();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}
