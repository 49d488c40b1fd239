package io.quorumfence.model;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names one network between the hosts, such as management or storage. Settings and alerts call it a plane. */
public record PlaneId(String value) implements Comparable<PlaneId> {
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    public PlaneId {
        if (!FORM.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    "plane id '" + value + "' must be 1 to 63 letters, digits, dots, dashes or underscores");
        }
    }

    /** Does what a record's generated method does. It is written out for speed: every step looks up these ids. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof PlaneId id && value.equals(id.value));
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public int compareTo(PlaneId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
