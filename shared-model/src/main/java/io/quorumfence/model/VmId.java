package io.quorumfence.model;

import java.util.UUID;
import java.util.regex.Pattern;

/** Names one VM by its libvirt UUID. */
public record VmId(UUID value) implements Comparable<VmId> {
    /** A regular expression for a UUID with all its digits. It has no group. */
    public static final String FORM = "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

    private static final Pattern WHOLE = Pattern.compile(FORM);

    public static boolean isUuid(String text) {
        return WHOLE.matcher(text).matches();
    }

    /** Parses a UUID; anything else is refused by an {@link IllegalArgumentException} that quotes the text. */
    public static VmId of(String text) {
        try {
            return new VmId(UUID.fromString(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("VM id '" + text + "' is not a UUID", e);
        }
    }

    /** Spelled out: the agent searches lists of thousands, and its compiler leaves the generated method slow. */
    @Override
    public boolean equals(Object other) {
        return other instanceof VmId id && value.equals(id.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public int compareTo(VmId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
