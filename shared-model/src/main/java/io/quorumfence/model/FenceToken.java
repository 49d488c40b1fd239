package io.quorumfence.model;

/**
 * The number of a fence claim. Mailbox entries, promises and beats name a claim by it, and hosts look it up in the cell
 * record to tell whether the claim still binds them. Within a cell it only grows and is never reused (I4), so a late
 * message about a withdrawn claim cannot pass for one about a newer claim.
 */
public record FenceToken(long value) implements Comparable<FenceToken> {
    public FenceToken {
        if (value <= 0) {
            throw new IllegalArgumentException("a fence token is positive, not " + value);
        }
    }

    @Override
    public int compareTo(FenceToken other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
